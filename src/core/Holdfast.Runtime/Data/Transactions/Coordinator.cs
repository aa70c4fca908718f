using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Takes the batches across partitions whose home partition is led here (docs/adr/0033). It queues them, merges those that wait into
/// rounds, and passes replies and time to <see cref="TwoPhaseCommit"/>, which has the protocol. It keeps nothing that must survive a crash.
/// </summary>
internal sealed class Coordinator : IReplySink
{
    private readonly List<Transaction> _all = [];
    private readonly TransactionQueue _queue = new();
    private readonly SnapshotPacer _snapshots = new();
    private readonly EngineOptions _options;
    private readonly RoutingTable _table;
    private readonly ScriptServices _services;
    private readonly AttemptTimers _timers;
    private readonly Predicate<Transaction> _isLate;
    private readonly StepSender _steps;
    private readonly TransactionReplies _replies;
    private readonly TransactionDrafts _drafts;
    private readonly ResultMemory _memory;
    private readonly TwoPhaseCommit _commit;

    /// <summary>A coordinator without transactions.</summary>
    /// <param name="setup">The engine's components.</param>
    /// <param name="router">Brings steps to their partitions.</param>
    /// <param name="scripts">Runs the drafts of batches with data flow across partitions.</param>
    /// <param name="reroute">Routes a request again whose home partition is no longer led here.</param>
    /// <param name="publisher">Publishes the messages of commits.</param>
    public Coordinator(
        RequestPathSetup setup, IRequestRouter router, ScriptRunner scripts, Action<PendingRequest> reroute, CommitPublisher publisher)
    {
        (_options, _table, _services) = (setup.Options, setup.Table, scripts.Services);
        _timers = new AttemptTimers(setup);
        _isLate = _timers.IsLate;
        _steps = new StepSender(router, this, _timers);
        _replies = new TransactionReplies(_options.Self, publisher);
        _drafts = new TransactionDrafts(scripts, Flush);
        _memory = new ResultMemory(_options, _all);
        _commit = new TwoPhaseCommit(setup, _timers, _queue, _drafts, _steps, _memory, _replies, reroute);
        Recovery = new TransactionRecovery(_options.Bugs, _table, setup.WallClock, router, id => _all.Exists(other => other.Id == id));
    }

    /// <summary>Finishes what other coordinators have left behind.</summary>
    public TransactionRecovery Recovery { get; }

    /// <summary>How many transactions have no reply yet.</summary>
    public int Count => _replies.Unanswered;

    /// <summary>The size of the large transactions that other nodes have forwarded, and that have no reply yet.</summary>
    public long ForwardedBytes => _all
        .Where(static other => !other.IsAnswered && other.Request.Session.IsForwarder)
        .Sum(other => other.Request.Bytes.Length > _options.Budget.Requests.UncountedBytes ? other.Request.Bytes.Length : 0L);

    /// <summary>Whether the next tick matters.</summary>
    public bool IsBusy => _all.Count > 0 || _steps.HasDelayed;

    /// <summary>Takes a transaction. The request was validated, and its home partition is led here.</summary>
    /// <param name="request">The request.</param>
    /// <param name="home">The replica that leads its home partition.</param>
    /// <param name="batch">Its operations by partition; null if it must run on a draft.</param>
    public void Begin(in PendingRequest request, PartitionReplica home, SpreadBatch? batch)
    {
        // A script's commit is as old as the script, unless it was resent and its first copy is still here.
        TransactionAge age = RequestAges.Of(request.Decode()) is { } carried && !_queue.Has(carried)
            ? carried
            : BlockedClients.RankOf(request.Decode()) != 0 ? _services.Ages.NextOfWoken()
            : _services.Ages.Next();
        var transaction = new Transaction(request, home, batch, age) { Layout = _table.Layout! };
        if (transaction.TimeMs == 0 && MergeRules.CanMerge(request.Decode()))
        {
            transaction.Cohort = transaction.Rank == 0 ? Transaction.Newcomers : Transaction.Woken;
            transaction.DraftPartitions = batch is null ? _drafts.PartitionsOf(RequestNames.KeysOf(request.Decode())) : [];
        }

        _all.Add(transaction);
        _replies.Expect();
        if (transaction.NeedsOnlyStoredReply)
        {
            _commit.BeginAttempt(transaction);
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

        Flush();
    }

    /// <summary>
    /// Whether a partition that requests a transaction's outcome must wait. A reply would abort a transaction that is only slow, or
    /// make all partitions apply a large one at the same time.
    /// </summary>
    public bool WithholdsOutcome(TransactionId id) => _all.Exists(transaction => transaction.Id == id
        && (transaction.Phase is TransactionPhase.Preparing or TransactionPhase.Deciding || transaction.HasUnsentSteps));

    /// <summary>The engine's time, for the deadlines of what comes next.</summary>
    public void SetTime(long nowMicros) => _timers.NowMicros = nowMicros;

    /// <summary>Time has passed: retries and times out transactions and steps.</summary>
    public void Tick()
    {
        for (int i = _all.Count - 1; i >= 0; i--)
        {
            FollowAvailability(_all[i]);
            _commit.Tick(_all[i]);
        }

        _all.RemoveAll(static transaction => transaction.Phase == TransactionPhase.Ended);
        _memory.Tick();
        _queue.Tick();
        _steps.Tick();
        Flush();
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            if (_steps.TakePending(reply) is { } step)
            {
                _commit.OnReply(step, reply);
            }
        }

        Flush();
    }

    /// <summary>Starts the transactions whose turn has come, and submits the steps that were written since the last call.</summary>
    private void Flush()
    {
        _snapshots.Advance(_queue, _timers.NowMicros);
        while (_queue.HasUnchecked)
        {
            _queue.TakeReady(_timers.NowMicros, _isLate).ForEach(round => Start(round.Members));
        }

        _steps.Submit();
    }

    /// <summary>Starts a transaction by itself, or a merged round as a transaction that has no client.</summary>
    private void Start(List<Transaction> members)
    {
        if (members is [{ IsPack: false } or { Cohort: null }])
        {
            _commit.BeginAttempt(members[0]);
            return;
        }

        if (members.FindAll(static member => member.NeedsOnlyStoredReply) is { Count: > 0 } retries)
        {
            retries.ForEach(_commit.BeginAttempt);
            members.RemoveAll(retries.Contains);
            if (members.Count > 0)
            {
                Start(members);
            }

            return;
        }

        // A new round is as young as its start, so the plain requests that waited for the last round go first.
        TransactionAge age = members[0] is { FailedRounds: 0, Rank: 0 } ? _services.Ages.Next() : members[0].Age;
        var round = new MergedRound(members, _options.Bugs);
        long deadlineMicros = members.Max(static member => member.Request.DeadlineMicros);
        int replyLimit = members.Aggregate(0, static (limit, member) => ReplyLimits.Lower(limit, member.ReplyLimit));
        var empty = new Request { Operation = Operation.Batch, ReplyLimit = replyLimit, Revision = new Revision(members[0].Rank) };
        var none = PendingRequest.Of(_steps.Session, empty, deadlineMicros);
        _all.Add(new Transaction(none, members[0].Home, round.Batch, age) { Layout = _table.Layout!, Round = round, IsAnswered = true });
        _commit.BeginAttempt(_all[^1]);
    }

    /// <summary>
    /// A transaction that needs an unavailable partition, or a key that one has left locked, waits outside the queue, so that it delays no
    /// other. A pack and a commit of scripts hold several requests, of which some may not need to wait, so they are refused.
    /// </summary>
    private void FollowAvailability(Transaction transaction)
    {
        if (transaction is { IsStalled: true, Phase: TransactionPhase.Queued } && !NeedsUnavailable(transaction))
        {
            _queue.Add(transaction);
        }

        // A pack is refused after its failed rounds.
        if (transaction is not { IsQueued: true, IsPack: false, Phase: <= TransactionPhase.Preparing } || !NeedsUnavailable(transaction))
        {
            return;
        }

        if (RequestAges.Of(transaction.Request.Decode()) is null)
        {
            _commit.Abort(transaction);
            _queue.Stall(transaction);
        }
        else if (transaction.Batch.OperationBytes < RoundLimits.MaxSharedCommitBytes)
        {
            _commit.RefuseAsConflict(transaction);
        }
    }

    private bool NeedsUnavailable(Transaction transaction) =>
        transaction.NeedsUnavailablePartition(_services.Availability) && !transaction.NeedsOnlyStoredReply;
}
