using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Decides when the transactions of one coordinator start. Those with a key in common start in order of age, so that none prepares
/// only to give way: the next one starts when the one before is decided, or together with it in a merged round (docs/adr/0057).
/// </summary>
internal sealed class TransactionQueue
{
    /// <summary>
    /// While a home has this many transactions in flight, new ones wait for its next round. A few clients don't delay each other. Once
    /// rounds are being merged, one transaction in flight is enough.
    /// </summary>
    private const int MaxUnmerged = 4;

    /// <summary>A transaction that takes longer is probably stuck, and holds back only those that need its keys.</summary>
    private const long MaxHoldMicros = 250_000;

    /// <summary>The longest wait for the clients of a round to send their next transactions.</summary>
    private const long MaxGatherMicros = 20_000;

    private readonly Dictionary<PartitionReplica, (Transaction Round, int Missing, long UntilMicros)> _gathering = [];
    private readonly NameLocks _names = new();
    private readonly List<Transaction> _queued = [];
    private readonly HashSet<TransactionId> _stalled = [];

    // The transactions before this index can't start unless another leaves or time passes.
    private int _checked;
    private bool _waitsForTime;
    private long _mergingUntilMicros;

    /// <summary>Whether <see cref="TakeReady"/> may find something.</summary>
    public bool HasUnchecked => _checked < _queued.Count;

    /// <summary>Whether a transaction of this age claims its keys, or is stalled.</summary>
    public bool Has(TransactionAge age) => _names.IsHolder(Transaction.TicketOf(age)) || _stalled.Contains(Transaction.TicketOf(age));

    /// <summary>Adds a new transaction, which claims its keys until it leaves.</summary>
    public void Add(Transaction transaction)
    {
        Claim(transaction);
        _stalled.Remove(transaction.Ticket);

        // A transaction joins a round only after the older ones on its keys, so a stalled one returns to its place.
        int place = transaction.IsStalled ? CountOlder(transaction.Age) : _queued.Count;
        (transaction.IsQueued, transaction.IsStalled, _checked) = (true, false, Math.Min(_checked, place));
        _queued.Insert(place, transaction);
        Wait(transaction);
        if (transaction.Cohort is not null && _gathering.TryGetValue(transaction.Home, out var gathering))
        {
            _gathering[transaction.Home] = gathering with { Missing = gathering.Missing - 1 };
            if (gathering.Missing == 1)
            {
                EndGathering(gathering.Round);
            }
        }
    }

    /// <summary>
    /// A round is decided and its clients have their replies. The next round waits for as many new transactions, or until this one is
    /// finished. Otherwise busy clients would split into two groups that take turns, and each round would be half as large.
    /// </summary>
    public void BeginGathering(Transaction round, long nowMicros)
    {
        if (round.Clients.Count(static member => member.IsAnswered) is > 1 and var answered)
        {
            _gathering[round.Home] = (round, answered, nowMicros + MaxGatherMicros);
        }
    }

    /// <summary>Lets the next round start, if it waits for the clients of this one.</summary>
    public void EndGathering(Transaction round)
    {
        if (_gathering.TryGetValue(round.Home, out var gathering) && gathering.Round == round)
        {
            _gathering.Remove(round.Home);
            _checked = 0;
        }
    }

    /// <summary>Lets a member of a failed round wait again, in its old place.</summary>
    public void Return(Transaction transaction)
    {
        Wait(transaction);
        _checked = 0;
    }

    /// <summary>A transaction is decided or over, so those behind it may start.</summary>
    public void Leave(Transaction transaction)
    {
        _stalled.Remove(transaction.Ticket);
        if (transaction.IsQueued)
        {
            transaction.IsQueued = false;
            _names.Release(transaction.Ticket);
            _checked = 0;
        }
    }

    /// <summary>Lets a transaction wait without claiming its keys, until it is added again.</summary>
    public void Stall(Transaction transaction)
    {
        Leave(transaction);
        Wait(transaction);
        transaction.IsStalled = true;
        _stalled.Add(transaction.Ticket);
    }

    /// <summary>Time has passed.</summary>
    public void Tick() => _checked = _waitsForTime ? 0 : _checked;

    /// <summary>Takes the transactions that can start now. Each list is one round, and must be started.</summary>
    public List<NextRound> TakeReady(long nowMicros, Predicate<Transaction> isLate)
    {
        if (_checked == 0)
        {
            _queued.RemoveAll(static transaction => !transaction.IsQueued);
            _waitsForTime = false;
        }

        List<NextRound> ready = [];
        Dictionary<(PartitionReplica Home, long Cohort), NextRound>? open = null;
        for (; _checked < _queued.Count; _checked++)
        {
            Transaction next = _queued[_checked];
            if (next.Phase != TransactionPhase.Queued)
            {
                continue;
            }

            if (next.NotBeforeMicros > nowMicros || isLate(next) || !next.Home.Serves)
            {
                _waitsForTime = true;
                continue;
            }

            NextRound? round = next.Cohort is { } cohort ? open?.GetValueOrDefault((next.Home, cohort)) : null;
            if (round is null ? next.Cohort == Transaction.Newcomers && IsBusy(next.Home, nowMicros) : !round.HasRoomFor(next))
            {
                _waitsForTime = true;
                continue;
            }

            if (IsBlocked(next, round))
            {
                continue;
            }

            if (round is null)
            {
                ready.Add(round = new NextRound());
                if (next.Cohort is { } key)
                {
                    (open ??= [])[(next.Home, key)] = round;
                }
            }

            round.Add(next);
            _mergingUntilMicros = round.Members.Count > 1 ? nowMicros + MaxHoldMicros : _mergingUntilMicros;
            (next.Phase, next.StartedMicros) = (TransactionPhase.Merged, nowMicros);
        }

        return ready;
    }

    private static void Wait(Transaction transaction)
    {
        transaction.Phase = TransactionPhase.Queued;
        transaction.NextMicros = Math.Min(transaction.Request.DeadlineMicros, transaction.LatestMicros);
    }

    private void Claim(Transaction transaction)
    {
        var claimer = new RequestNameHolder(_names, transaction.Ticket, transaction.Age);
        RequestNames.Visit(transaction.Request.Decode(), ref claimer);
    }

    private int CountOlder(TransactionAge age) => _queued.TakeWhile(other => other.Age < age).Count();

    private bool IsBusy(PartitionReplica home, long nowMicros)
    {
        if (_gathering.TryGetValue(home, out var gathering) && nowMicros < gathering.UntilMicros)
        {
            return true;
        }

        int inFlight = 0;
        int limit = nowMicros < _mergingUntilMicros ? 1 : MaxUnmerged;
        for (int i = 0; i < _queued.Count && inFlight < limit; i++)
        {
            Transaction other = _queued[i];
            bool isRunning = other.Phase is TransactionPhase.Preparing or TransactionPhase.Deciding or TransactionPhase.Merged;
            bool isRecent = nowMicros - other.StartedMicros < MaxHoldMicros;
            inFlight += isRunning && isRecent && other.Cohort is not null && other.Home == home ? 1 : 0;
        }

        return inFlight == limit;
    }

    private bool IsBlocked(Transaction transaction, NextRound? round)
    {
        if (!_names.HasOlderHolder(transaction.Age) || _names.IsAlone(transaction.Ticket))
        {
            return false;
        }

        Request request = transaction.Request.Decode();
        var search = new Search(_names, transaction.Age, round?.Tickets, onlyWriters: false);
        RequestNames.Visit(request, ref search);
        if (search.HasOlder || round is null)
        {
            return search.HasOlder;
        }

        var guards = new Search(_names, transaction.Age, except: null, onlyWriters: true);
        MergeRules.VisitGuards(request, ref guards);
        return guards.HasOlder;
    }

    private struct Search(NameLocks names, TransactionAge age, HashSet<TransactionId>? except, bool onlyWriters) : INameVisitor
    {
        public bool HasOlder { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) =>
            HasOlder = HasOlder || names.HasOlderConflict(name, isWritten && !onlyWriters, age, except);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            HasOlder = HasOlder || names.HasOlderConflict(start, end, isWritten, age);
    }
}
