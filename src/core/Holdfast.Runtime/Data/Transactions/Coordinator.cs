using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions.Merging;
using Holdfast.Runtime.Data.Transactions.Plans;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Carries out batches over several partitions whose home partition is led here (docs/adr/0033): the others prepare, the home partition decides, the others finish.
/// Nothing here outlives the process: what has to is in the partitions' logs.
/// </summary>
internal sealed partial class Coordinator : IReplySink
{
    /// <summary>How long partitions may take to prepare before the transaction begins anew; twice as long each time.</summary>
    private const long FirstPatienceMicros = 500_000;

    /// <summary>What an attempt may outlive its request by: so long its traces are kept, and no longer.</summary>
    private const ulong GraceMs = 10_000;

    private const uint StepTimeoutMs = 1_000;
    private const long AskAgainMicros = 100_000;
    private const int MostRestMicros = 20_000;

    private readonly List<Transaction> _all = [];
    private readonly Dictionary<ulong, Asked> _asked = [];

    // Those who were told to drop what they had prepared, and were not reached: their names stay locked until they hear of it.
    private readonly List<(long AtMicros, Asked Abort)> _untold = [];
    private readonly Queue<PooledBuffer> _hugeSteps = new();
    private PooledBuffer _steps = NewSteps();
    private PooledBuffer? _spareSteps;
    private ulong _lastNumber;
    private long _lastCohort;
    private readonly TransactionQueue _queue = new();
    private readonly SnapshotPacer _snapshots = new();
    private readonly TransactionReplies _replies;
    private readonly EngineOptions _options;
    private readonly RoutingTable _table;
    private readonly ClusterClock _clock;
    private readonly RaftClock _raftClock;
    private readonly SeededRandom _random;
    private readonly ScriptRunner _drafts;
    private readonly Action<PendingRequest> _routeAgain;
    private Predicate<Transaction>? _isLate;
    private Transaction? _overdrawn;
    private long _nowMicros;

    /// <summary>A coordinator without transactions.</summary>
    /// <param name="setup">The engine's components.</param>
    /// <param name="router">Brings steps to their partitions.</param>
    /// <param name="drafts">Runs the batches with data flow across partitions.</param>
    /// <param name="routeAgain">Brings a request to another node, since its home partition is not led here any more.</param>
    /// <param name="publisher">Publishes the messages of commits.</param>
    public Coordinator(
        RequestPathSetup setup, IRequestRouter router, ScriptRunner drafts, Action<PendingRequest> routeAgain, CommitPublisher publisher)
    {
        (_options, _table, _clock, _raftClock, _random) = (setup.Options, setup.Table, setup.WallClock, setup.Clock, setup.Random);
        (_drafts, _routeAgain) = (drafts, routeAgain);
        _replies = new TransactionReplies(_options.Self, publisher);
        Recovery = new TransactionRecovery(_options.Bugs, _table, _clock, router, id => _all.Exists(transaction => transaction.Id == id));
        Session = new EngineSession(router, this, isForwarder: false) { IsCounted = false, IsOfTransactions = true };
    }

    /// <summary>Finishes what other coordinators have left behind.</summary>
    public TransactionRecovery Recovery { get; }

    /// <summary>The session that sends the steps.</summary>
    public EngineSession Session { get; }

    /// <inheritdoc cref="TransactionQueue.Claims"/>
    public NameLocks Claims => _queue.Claims;

    /// <summary>How many are not answered yet.</summary>
    public int Count => _replies.Unanswered;

    /// <summary>The size of the large transactions that other nodes have forwarded, and that have no reply yet.</summary>
    public long ForwardedBytes => _all
        .Where(static other => !other.IsAnswered && other.Request.Session.IsForwarder)
        .Sum(other => other.Request.Bytes.Length > _options.Budget.Requests.UncountedBytes ? other.Request.Bytes.Length : 0L);

    /// <summary>Whether one rests, so that the next tick matters.</summary>
    public bool IsBusy => _all.Count + _untold.Count + _carriedOut.Count > 0;

    /// <summary>Begins one. The request was checked, and its home partition is led here.</summary>
    /// <param name="request">The request.</param>
    /// <param name="home">The replica that leads its home partition.</param>
    /// <param name="batch">Its operations; null where one has keys in several partitions.</param>
    public void Begin(in PendingRequest request, PartitionReplica home, SpreadBatch? batch)
    {
        // A script's commit is as old as the script, unless it was resent and its first copy is still here.
        TransactionAge age = RequestAges.Of(request.Decode()) is { } carried && !_queue.Has(carried)
            ? carried
            : NewAge(isLarge: request.Bytes.Length >= WorkProgress.LargeBytes);
        var transaction = new Transaction(request, home, batch, age) { Layout = _table.Layout! };
        if (batch is null)
        {
            transaction.Plan = BatchPlan.TryCreate(request.Decode(), _drafts.Services);
        }
        else if (transaction.TimeMs == 0 && MergeRules.CanMerge(request.Decode()))
        {
            transaction.Cohort = Transaction.Newcomers;
        }

        _all.Add(transaction);
        _replies.Expect();
        if (NeedsOnlyStoredReply(transaction))
        {
            BeginAttempt(transaction);
        }
        else if (DatabaseProbes.IsPacedSnapshot(request.Decode()))
        {
            _snapshots.Add(transaction);
        }
        else
        {
            _queue.Add(transaction);
            FollowAvailability(transaction);
        }

        Send();
    }

    /// <summary>
    /// Whether a partition that requests a transaction's outcome must wait. An answer would abort a transaction that is only slow, or
    /// make all partitions apply a large one at the same time.
    /// </summary>
    public bool WithholdsOutcome(TransactionId id) => _all.Exists(transaction =>
        transaction.Id == id && (transaction.Phase is TransactionPhase.Prepares or TransactionPhase.Decides || transaction.HasUnsentSteps));

    /// <summary>The engine's time, for the deadlines of what comes next.</summary>
    public void SetTime(long nowMicros) => _nowMicros = nowMicros;

    /// <summary>Time has passed: begins those anew that rest, and asks again for what is not answered.</summary>
    public void Tick()
    {
        for (int i = _all.Count - 1; i >= 0; i--)
        {
            Transaction transaction = _all[i];
            FollowAvailability(transaction);
            if (transaction.Phase <= TransactionPhase.Prepares && !transaction.Home.Serves)
            {
                GiveBack(transaction);
            }
            else if (_nowMicros >= transaction.NextMicros || (transaction.AwaitsLayout && transaction.Layout != _table.Layout))
            {
                GoOn(transaction);
            }

            if (transaction.Phase == TransactionPhase.Computes && _nowMicros - transaction.StartedMicros >= SlowHolders.MinAgeMs * 1_000)
            {
                _queue.MarkLarge(transaction);
            }

            if (transaction.HasUnsentSteps && transaction.Pacer!.TakeDue(_nowMicros) is { Count: > 0 } wave)
            {
                SendNextWave(transaction, wave);
            }
        }

        _all.RemoveAll(transaction => transaction.Phase == TransactionPhase.Over);
        _overdrawn = _overdrawn is { IsRunning: true } ? _overdrawn : null;
        _queue.Tick();
        AbortAgain();
        CloseCarriedOut();
        Send();
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        while (Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            replies = replies[consumed..];
            if (!_asked.Remove(reply.Id, out Asked asked))
            {
                continue;
            }

            if (asked is { Transaction: null, Part: not null } && reply.Fault != FaultCode.None && asked.EndMs > _clock.UnixMs)
            {
                _untold.Add((_nowMicros + AskAgainMicros, asked));
            }
            else if (asked.Transaction is not null && asked.Id == asked.Transaction.Id)
            {
                Take(asked.Transaction, asked, reply);
            }
        }

        Send();
    }

    private static PooledBuffer NewSteps() => new(leastBytes: 4 << 10, keptBytes: 64 << 10);

    private TransactionAge NewAge(bool isLarge = false) => _drafts.Services.Ages.Next(isLarge);

    /// <summary>Starts a transaction by itself, or a merged round as a transaction that has no client.</summary>
    private void Start(List<Transaction> members)
    {
        if (members is [{ IsPack: false } or { Cohort: null }])
        {
            BeginAttempt(members[0]);
            return;
        }

        if (members.FindAll(NeedsOnlyStoredReply) is { Count: > 0 } retries)
        {
            retries.ForEach(BeginAttempt);
            members.RemoveAll(retries.Contains);
            if (members.Count > 0)
            {
                Start(members);
            }

            return;
        }

        // A new round is as young as its start, so the plain requests that waited for the last round go first.
        TransactionAge age = members[0].FailedRounds == 0 ? NewAge() : members[0].Age;
        var round = new MergedRound(members, _options.Bugs);
        long deadlineMicros = members.Max(static member => member.Request.DeadlineMicros);
        int replyLimit = members.Aggregate(0, static (limit, member) => ReplyLimits.Lower(limit, member.ReplyLimit));
        var none = PendingRequest.Of(Session, new Request { Operation = Operation.Batch, ReplyLimit = replyLimit }, deadlineMicros);
        _all.Add(new Transaction(none, members[0].Home, round.Batch, age) { Layout = _table.Layout!, Round = round, IsAnswered = true });
        BeginAttempt(_all[^1]);
    }

    /// <summary>Aborts a merged round, and lets its members wait for another or run alone (<see cref="MergedRound.Split"/>).</summary>
    private void Dissolve(Transaction transaction, HashSet<Transaction> suspects, long? retryMicros, bool isTooLarge = false)
    {
        Abort(transaction);
        transaction.Round!.Split(suspects, retryMicros, isTooLarge, ref _lastCohort);
        foreach (Transaction member in transaction.Round.Members)
        {
            if (member.IsAnswered)
            {
                End(member);
            }
            else
            {
                _queue.Return(member);
            }
        }

        transaction.Phase = TransactionPhase.Over;
        transaction.Request.Release();
    }

    private void Take(Transaction transaction, in Asked asked, in Reply reply)
    {
        switch (asked.Operation)
        {
            case Operation.ReadIndex when transaction.Phase == TransactionPhase.Prepares && reply.Fault == FaultCode.None:
                transaction.AwaitsQuorum = false;
                DecideIfPrepared(transaction);
                break;
            case Operation.Prepare or Operation.ReadIndex when transaction.Phase == TransactionPhase.Prepares:
                Prepared(transaction, asked.Part!, reply);
                break;
            case Operation.Decide when transaction.Phase == TransactionPhase.Decides:
                Decided(transaction, DecisionMessages.TakeReceivers(transaction, reply));
                break;
            case Operation.Finish when transaction.Phase == TransactionPhase.Finishes:
                Finished(transaction, asked.Part, reply);
                break;
            default:
                break;
        }
    }

    private void GoOn(Transaction transaction)
    {
        switch (transaction.Phase)
        {
            case TransactionPhase.Merged when IsLate(transaction):
            case TransactionPhase.Finishes when transaction is { IsPack: true, IsAnswered: false } && IsLate(transaction):
                _replies.SendLate(transaction, mayBeApplied: true);
                break;
            case TransactionPhase.Prepares when transaction.Round is { } round:
                // If only the home's confirmation is late, no member is the cause, and they stay together.
                HashSet<Transaction> slow = round.MembersIn(transaction.Others.Where(static part => !part.IsDone));
                Dissolve(transaction, slow, retryMicros: slow.Count == 0 ? _nowMicros : null);
                break;
            case <= TransactionPhase.Prepares when IsLate(transaction):
                TimeOut(transaction);
                break;
            case TransactionPhase.Waits or TransactionPhase.Computes:
            case TransactionPhase.Prepares when IsSlowedByLargeWork(transaction):
            case TransactionPhase.Rests when transaction.NeedsOverdraft && !TryOverdraw(transaction):
                break;
            case <= TransactionPhase.Prepares:
                Abort(transaction);
                BeginAttempt(transaction);
                break;
            case TransactionPhase.Finishes:
                Finish(transaction, transaction.Pacer?.Sent ?? transaction.Others);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// A transaction that needs an unavailable partition or a blocked key waits without locks or claims, so that it delays no other. A pack
    /// and a commit of scripts hold several requests, of which some may not need to wait, so they are refused instead.
    /// </summary>
    private void FollowAvailability(Transaction transaction)
    {
        if (transaction is { IsStalled: true, Phase: TransactionPhase.Waits } && !NeedsUnavailable(transaction))
        {
            _queue.Add(transaction);
        }

        // A pack is refused after its failed rounds.
        if (transaction is not { IsQueued: true, IsPack: false, Phase: <= TransactionPhase.Prepares } || !NeedsUnavailable(transaction))
        {
            return;
        }

        if (RequestAges.Of(transaction.Request.Decode()) is not { } age || (RequestAges.IsLarge(age) && !LacksPartition(transaction)))
        {
            Abort(transaction);
            _queue.Stall(transaction);
        }
        else if (transaction.Batch.OperationBytes < RoundLimits.MaxSharedCommitBytes)
        {
            // A conflict is stored as the result, so it is final even if the commit was resent. The scripts then run again.
            Abort(transaction);
            NameAttempt(transaction);
            RefuseUnprepared(transaction, new Reply { Fault = FaultCode.ConditionFailed, Outcome = Outcome.NotApplied, Number = -1 });
        }
    }

    private bool NeedsUnavailable(Transaction transaction) =>
        (LacksPartition(transaction) || transaction.NeedsBlockedKey(_drafts.Services.Blocked, Claims, _nowMicros))
        && !NeedsOnlyStoredReply(transaction);

    private bool LacksPartition(Transaction transaction) =>
        _drafts.Services.Availability is { HasDoubts: true } availability && transaction.Partitions.Any(availability.IsUnavailable);

    private long DeadlineOf(Transaction transaction) => Math.Min(
        transaction.LatestMicros,
        _table.Deadlines.MayExtend(transaction.Request.DeadlineMicros)
            ? _table.Deadlines.Extend(transaction.Request.DeadlineMicros, transaction.Partitions)
            : transaction.Request.DeadlineMicros);

    private bool IsLate(Transaction transaction) => DeadlineOf(transaction) <= _nowMicros;

    // Another attempt would only repeat the work. A small one is retried anyway, because its step may be lost or stuck.
    private bool IsSlowedByLargeWork(Transaction transaction) => _nowMicros < transaction.PreparesUntilMicros
        && _table.Deadlines.MayExtend(_nowMicros) && !_table.Deadlines.Leaderless.Intersect(transaction.Partitions).Any();

    private void TimeOut(Transaction transaction)
    {
        Abort(transaction);
        _replies.SendLate(transaction, mayBeApplied: false);
        End(transaction);
    }

    /// <summary>Drops what was prepared, and begins anew in a moment: an older transaction is in the way, or a partition can't go on now.</summary>
    private void Rest(Transaction transaction, in Reply refusal)
    {
        Abort(transaction);
        transaction.Phase = TransactionPhase.Rests;

        // The layout need not change if it was the partition's leader that was behind, so that wait has an end too.
        transaction.AwaitsLayout = refusal.Fault == FaultCode.Moved;
        transaction.NextMicros = transaction.AwaitsLayout ? _nowMicros + AskAgainMicros : EndOfRest(refusal.RetryAfterMs);
    }

    private long EndOfRest(uint atLeastMs) => _nowMicros + (atLeastMs * 1_000L) + (long)(_random.NextUInt64() % MostRestMicros);

    /// <summary>Whoever has prepared drops it. One that doesn't hear of it asks home.</summary>
    private void Abort(Transaction transaction)
    {
        transaction.Schedule?.EndAttempt();
        if (transaction is { Phase: TransactionPhase.Prepares or TransactionPhase.Decides, SkipsPrepares: false })
        {
            foreach (SpreadBatch.Part part in transaction.Preparing)
            {
                Ask(Operation.Finish, null, part, part.Partition, transaction.Describe(), StepTimeoutMs);
            }
        }
    }

    private void AbortAgain()
    {
        if (_untold.Count == 0)
        {
            return;
        }

        foreach ((_, Asked abort) in _untold.Where(untold => untold.AtMicros <= _nowMicros).ToArray())
        {
            Ask(Operation.Finish, null, abort.Part, abort.Part!.Partition, new TransactionBody { Id = abort.Id, EndMs = abort.EndMs }, StepTimeoutMs);
        }

        _untold.RemoveAll(untold => untold.AtMicros <= _nowMicros);
    }

    private void GiveBack(Transaction transaction)
    {
        Abort(transaction);
        foreach (Transaction client in transaction.Clients)
        {
            client.Phase = TransactionPhase.Over;
            _queue.Leave(client);
            if (_replies.TryClose(client))
            {
                _routeAgain(client.Request);
            }
        }

        transaction.Phase = TransactionPhase.Over;
    }

    private void End(Transaction transaction)
    {
        transaction.Round?.Members.ForEach(End);
        transaction.Phase = TransactionPhase.Over;
        _queue.Leave(transaction);
        transaction.Request.Release();
    }

    private void Ask(
        Operation operation,
        Transaction? transaction,
        SpreadBatch.Part? part,
        PartitionId partition,
        in TransactionBody body,
        uint timeoutMs,
        ChunkedBuffer? operations = null)
    {
        ulong number = ++_lastNumber;
        _asked.Add(number, new Asked(operation, transaction, part, body.Id) { EndMs = body.EndMs });
        Request asked = operation == Operation.Decide ? transaction!.Request.Decode() : default;
        asked.Flags = operation == Operation.Finish && transaction is { HasAllResults: true } ? RequestFlags.WithoutRevisions : default;
        asked.Argument = operation is Operation.Prepare or Operation.Decide ? transaction!.Claim.Argument : 0;
        asked.Revision = new Revision(operation is Operation.Prepare or Operation.Decide ? transaction!.Rank : 0);
        asked.TimeMs = operation == Operation.Prepare ? transaction!.TimeMs : 0;
        asked.SlotVersion = operation == Operation.Prepare ? part!.SlotVersion
            : operation == Operation.Decide && (body.IsAboutAll || operations is not null) ? transaction!.Batch.Parts[0].SlotVersion
            : null;
        asked.Messages = operation == Operation.Decide ? DecisionMessages.Of(transaction!) : default;

        // A computed reply was checked already, and is not made of the decision's results.
        asked.ReplyLimit = transaction is { IsComputed: true } ? 0 : asked.ReplyLimit;

        // A huge step has a buffer of its own, which would otherwise be copied when the next step is added.
        bool isHuge = operations?.Length >= SharedArrays.MinBytes;
        PooledBuffer output = isHuge ? NewSteps() : _steps;
        StepRequest.Write(operation, partition, number, timeoutMs, body, asked, output, operations);
        if (isHuge)
        {
            _hugeSteps.Enqueue(output);
        }
    }

    private void Send()
    {
        _snapshots.Advance(_queue, _nowMicros);
        while (_queue.HasUnchecked)
        {
            _queue.TakeReady(_nowMicros, _isLate ??= IsLate).ForEach(draft => Start(draft.Members));
        }

        if (_steps.Written.Length > 0)
        {
            // An immediate reply may cause further steps.
            PooledBuffer steps = _steps;
            (_steps, _spareSteps) = (_spareSteps ?? NewSteps(), null);
            Session.SubmitAndClear(steps);
            _spareSteps = steps;
        }

        while (_hugeSteps.TryDequeue(out PooledBuffer? step))
        {
            Session.SubmitAndClear(step);
        }
    }

    /// <summary>A step that was asked for.</summary>
    private readonly record struct Asked(Operation Operation, Transaction? Transaction, SpreadBatch.Part? Part, TransactionId Id)
    {
        /// <summary>When the attempt ends, in ms since the Unix epoch.</summary>
        public ulong EndMs { get; init; }
    }
}
