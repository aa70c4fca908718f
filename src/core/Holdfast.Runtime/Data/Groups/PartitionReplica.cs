using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Runtime.Durability.Space;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>This node's replica of a partition.</summary>
internal sealed partial class PartitionReplica : Replica, IReadSource
{
    private const int LargeReplyBytes = 16 * 1024;
    private const string ReplacedDetail =
        "the replica was replaced by a snapshot before the result was known; the write may have been applied";

    private readonly List<PendingWrite> _taken = [];
    private readonly List<PendingRequest> _ready = new(KeyPrefetch.Capacity);
    private readonly NodeId _self;
    private readonly ClusterClock _clock;

    public PartitionReplica(GroupId group, RaftNode raft, KeyspaceState state, SlotSet firstSlots, ClusterClock clock)
        : base(group, raft)
    {
        _self = raft.Id.Node;
        Machine = new PartitionMachine(state, group.Partition, firstSlots, _self, clock);
        ReplyEstimates = new ReplyEstimates(Machine);
        Retries = new WriteRetries(Writes, Reads);
        Locks = new LockTable(this, clock);
        Cuts = new HeldCuts(Machine);
        LongWork = new ReplicaWork(this);
        Blocked = new BlockedClients(this, _self, clock);
        Expiry = new ExpiryOnAccess(this, clock);
        SpaceReads = new SpaceReads(this);
        _clock = clock;
    }

    /// <summary>The keys and values.</summary>
    public PartitionMachine Machine { get; }

    /// <summary>Whether its group goes on without it: nobody there speaks to it any more, so it doesn't know who leads.</summary>
    public bool IsLeftOut { get; set; }

    /// <summary>Whether the engine has the memory to put a command of this size together while its pieces arrive.</summary>
    public Func<int, bool>? HasRoomForPieces { get; init; }

    /// <inheritdoc cref="EngineOptions.OnDamagedEntry"/>
    public Action<PartitionId, LogIndex>? OnDamagedEntry { get; init; }

    /// <summary>Proposals that wait for their commit.</summary>
    public WriteQueue Writes { get; } = new();

    /// <summary>The proposals of local clients that a later leader has dropped.</summary>
    public WriteRetries Retries { get; }

    /// <summary>Keeps replies behind the messages of earlier entries; null until a write with messages is proposed here.</summary>
    public MessageBarrier? Messages { get; set; }

    /// <summary>The names that transactions over several partitions hold, and who waits for them.</summary>
    public LockTable Locks { get; }

    /// <summary>The earlier moments that can be read here.</summary>
    public HeldCuts Cuts { get; }

    /// <summary>
    /// By how much the group's time is ahead of the cluster's, in ms: it never goes back, and may have been stamped while most clocks were wrong. What is given in the
    /// cluster's time holds so much longer here.
    /// </summary>
    public ulong AheadMs => Math.Max(Machine.State.TimeMs, _clock.UnixMs) - _clock.UnixMs;

    /// <summary>The cluster's time when this replica last proposed a write with that time as its stamp.</summary>
    public ulong LastStampMs { get; set; }

    /// <summary>Decides its share of the memory for histories.</summary>
    public HistorySlots HistorySlots { get; } = new();

    /// <summary>The commands that take too long for one turn of the engine.</summary>
    public ReplicaWork LongWork { get; }

    /// <summary>The bytes that applying short entries such as a BITOP will copy. Below 64 KiB, they take as long as any other.</summary>
    public EntryBytes Copying { get; } = new(minBytes: 64 << 10);

    /// <summary>The bytes that the writes of other nodes take in the log until they are applied.</summary>
    public EntryBytes Forwarded { get; } = new();

    /// <summary>The expected replies of the proposals.</summary>
    public ReplyEstimates ReplyEstimates { get; }

    /// <summary>The keys that are about to be evicted.</summary>
    public PendingEvictions Evictions { get; } = new();

    /// <summary>The last entry proposed to move group time; another follows once it is applied, or lost with its term.</summary>
    public EntryId LastAdvance { get; set; }

    /// <summary>The same for spaces, and when this replica was last seen unable to renew their leases.</summary>
    public (EntryId LastAdvance, long BlockedMicros) Spaces { get; set; }

    /// <summary>The last tick that was proposed for a <see cref="LeaseClock"/>, and its time.</summary>
    public (EntryId Entry, long TimeMs) LastLeaseTick { get; set; }

    /// <summary>The stale reads of spaces that wait for entries.</summary>
    public SpaceReads SpaceReads { get; }

    /// <summary>The settings of its spaces, and the memory that they are about to take or free.</summary>
    public SpaceMemory SpaceMemory { get; } = new();

    /// <summary>Since when a raise of the feature level has waited for prepared transactions; null if none waits.</summary>
    public long? RaiseWaitsSinceMicros { get; set; }

    /// <summary>The last entry proposed to raise the limit for values.</summary>
    public EntryId LastValueLimit { get; set; }

    /// <summary>Whether new prepares are refused, so that the feature level can be raised.</summary>
    public bool RefusesPrepares { get; set; }

    /// <summary>Advances group time for requests that would otherwise see an expired key.</summary>
    public ExpiryOnAccess Expiry { get; }

    /// <summary>Reads that wait for their confirmation or turn.</summary>
    public ReadQueue Reads { get; } = new();

    /// <summary>Whether requests were queued here while it led, and were not routed again since.</summary>
    public bool HasLeaderRequests { get; set; }

    /// <summary>Whether stranded reads have delayed the routing of those requests. It stays set after the reads are answered.</summary>
    public bool HasDelayedLeftovers { get; set; }

    /// <summary>Whether requests from a past leadership wait here. New ones must not pass them, even if it leads again.</summary>
    public bool HasLeftovers => Reads.HasStranded || HasDelayedLeftovers || (HasLeaderRequests && !IsLeader);

    /// <summary>How many entries have changed its keys since it caught up after the start.</summary>
    public long AppliedWrites { get; private set; }

    /// <summary>The term of the last entry that was applied.</summary>
    public Term AppliedTerm { get; private set; }

    /// <summary>Called before a write in a session is applied. Set only while reads that this node forwarded depend on it.</summary>
    public Action<PartitionReplica, SessionNumber>? BeforeSessionWrite { get; set; }

    /// <summary>Reads that are answered here whoever leads.</summary>
    public ReplicaReads ReplicaReads { get; } = new();

    /// <inheritdoc/>
    public override long StateBytes => Machine.State.LogicalBytes;

    /// <summary>A dropped state counts until its successor is loaded, so that writes to other partitions don't take its room.</summary>
    public override long MemoryBytes => Machine.State.UsedBytes + _droppedBytes;

    /// <inheritdoc/>
    public override long SnapshotBytes => _load?.Bytes ?? Machine.State.SnapshotBytes;

    /// <inheritdoc/>
    public override ProposeResult Propose(ReadOnlySpan<byte> command, out EntryId entry)
    {
        CommandCodec.RequireValid(command);
        return base.Propose(command, out entry);
    }

    /// <inheritdoc/>
    public override void Apply(ReadOnlySpan<Entry> committed)
    {
        Machine.State.OnProgress = LongWork.Scheduler.KeepHeartbeats;
        for (int first = 0; first < committed.Length; first += KeyPrefetch.Capacity)
        {
            ReadOnlySpan<Entry> next = committed[first..Math.Min(first + KeyPrefetch.Capacity, committed.Length)];
            Machine.State.Prefetch(next);
            for (int i = 0; i < next.Length; i++)
            {
                bool isCommand = next[i].Kind == EntryKind.Command;
                Entry entry = Machine.State.Resolve(next[i]);
                bool isAssembled = entry.Kind != next[i].Kind;
                if (!LongWork.MayApply(entry, isAssembled))
                {
                    return;
                }

                (long steps, Revision revision) = (Machine.State.Steps, Machine.State.Revision);
                if (!isCommand)
                {
                    Machine.State.Pieces.Update(next[i], HasRoomForPieces);
                }

                if (next[i].WasRepaired(entry))
                {
                    OnDamagedEntry?.Invoke(Group.Partition, entry.Id.Index);
                }

                base.Apply(new ReadOnlySpan<Entry>(in entry));
                if (isAssembled)
                {
                    PieceEntries.Recycle(entry.Data);
                }

                Locks.Logged.OnReached(entry.Id.Index);
                Machine.State.Indexes.KeepUp();
                AppliedWrites += IsCurrent && Machine.State.Revision != revision ? 1 : 0;
                LongWork.Scheduler.Count(Machine.State.Steps - steps);
            }
        }
    }

    /// <inheritdoc/>
    protected override void Apply(in Entry entry)
    {
        Machine.Bugs.FailurePoint?.Invoke();
        AppliedTerm = entry.Id.Term;
        ReadOnlySpan<byte> data = entry.Data.Span;
        PendingWrite write = default;
        bool mine = Writes.Count > 0 && Writes.TryTake(entry.Id, _taken, out write);
        if (mine)
        {
            write.Retry?.Release();
            write.Session.AnswerBeforeWrite(write.Id, this);
        }

        if (Reads.Count > 0)
        {
            AnswerReadsBefore(entry.Id, mine ? write.Session : null, write.Id);
        }

        if (entry.Kind == EntryKind.Command)
        {
            if (BeforeSessionWrite is not null && IsSound)
            {
                NotifySessionWrite(data);
            }

            bool isDone = false;
            Cuts.Expect(mine);
            if (mine)
            {
                isDone = ApplyAndReply(entry, write);
            }
            else
            {
                Machine.Apply(data);
            }

            Compare(entry.Id.Index, data);
            if (StoredNames.IsStep(data))
            {
                OnStepApplied(data, isDone);
            }
        }

        if (!ReplyEstimates.IsEmpty)
        {
            // Also for a write that has timed out.
            ReplyEstimates.Applied(entry.Id, replyBytes: null);
        }

        Messages?.OnApplied(entry.Id);
        if (_taken.Count > 0)
        {
            RetryDropped();
        }
    }

    private void AnswerReadsBefore(EntryId entry, EngineSession? writer, ulong writeId)
    {
        while (Reads.TryTakeBefore(entry, out PendingRequest read))
        {
            if (read.Session == writer && ClientKey.TagOf(writer, read.Id) == ClientKey.TagOf(writer, writeId))
            {
                Answer(read);
            }
            else
            {
                read.Session.Answer(this, read);
            }
        }
    }

    private void NotifySessionWrite(ReadOnlySpan<byte> data)
    {
        if (SessionNumberOf(data) is { IsNone: false } number)
        {
            BeforeSessionWrite!(this, number);
        }
    }

    private static SessionNumber SessionNumberOf(ReadOnlySpan<byte> data) =>
        CommandCodec.TryDecodeOuter(data, out Command command) && command.Origin.Kind == CommandOriginKind.Session
            ? new SessionNumber(command.Origin.SessionId, command.Origin.Sequence, command.Origin.LowestOpen)
            : default;

    /// <summary>Applies a write that was proposed here. Returns whether it succeeded.</summary>
    private bool ApplyAndReply(in Entry entry, in PendingWrite write)
    {
        Reply reply = Machine.Apply(entry.Data.Span, write.Operation, write.Flags);
        reply.Id = write.Id;
        if (write.IsOnSpace)
        {
            SpaceReads.Stamp(ref reply, entry.Id);
        }

        if (Machine.WasRepeated && write.Session.IsForwarder && !write.Operation.Row().IsStep)
        {
            reply.Flags |= ReplyFlags.Repeated;
        }

        bool isDone = reply.Fault == FaultCode.None;
        ReplyEstimates.Applied(entry.Id, isDone ? reply.Payload.Length : null);
        write.Session.Handover = new Handover(write.ProposedMicros, write.Operation);
        ReplyToWrite(entry, write, reply);
        return isDone;
    }

    private void OnStepApplied(ReadOnlySpan<byte> data, bool isDone)
    {
        if (StoredNames.TryFindStep(data, out CommandKind kind, out TransactionBody step))
        {
            Locks.Logged.OnApplied(step.Id);
            if (step.Is(TransactionFlags.Cuts) && isDone && kind is CommandKind.Prepare or CommandKind.Decide)
            {
                Cuts.Begin(step.Id);
            }
            else if (kind == CommandKind.Finish && !step.Is(TransactionFlags.Commits))
            {
                Cuts.End(step.Id);
            }
        }
    }

    private void ReplyToWrite(in Entry entry, in PendingWrite write, in Reply reply)
    {
        if (write.Messages is { } messages && reply.Fault == FaultCode.None)
        {
            // A decision that finds its transaction ended has no effect.
            bool hasEnded = write.Operation == Operation.Decide && (reply.Flags & ReplyFlags.Found) != ReplyFlags.None;
            var origin = new MessageOrigin(Group.Partition, entry.Id.Term);
            if (Machine.WasRepeated || hasEnded)
            {
                Messages!.Skip(messages, write.Session, reply, Machine.WasRepeated ? SessionNumberOf(entry.Data.Span) : default, origin);
            }
            else
            {
                Messages!.Publish(messages, write.Session, reply, SessionNumberOf(entry.Data.Span), origin);
            }
        }
        else if (Messages?.TryDelay(write.Session, reply) != true)
        {
            write.Session.Reply(reply);
        }
    }

    private void RetryDropped()
    {
        if (!IsLeader)
        {
            // A confirmed read that waits for a dropped write would otherwise run before the retry.
            Reads.Strand();
        }

        foreach (PendingWrite lost in _taken)
        {
            if (lost.Retry is { } request)
            {
                Retries.AddDropped(lost.Entry.Index, request);
                continue;
            }

            lost.Session.RefuseNotLeader(
                _self, lost.Id, Raft.Leader?.Node, "the leader changed before the write was replicated, so the write was dropped");
        }

        _taken.Clear();
    }

    /// <summary>Answers all reads that may be answered from the state as it is now, as far as there is room for what they show.</summary>
    public void AnswerReads()
    {
        while (TakeReady())
        {
            Prefetch(_ready);
            foreach (PendingRequest read in _ready)
            {
                read.Session.Answer(this, read);
            }

            _ready.Clear();
        }
    }

    /// <inheritdoc/>
    public void Answer(in PendingRequest read)
    {
        Invariant.Require(IsSound, "a state that differs from the other replicas' is not read");
        read.Decode(out Request request);
        if (Machine.IsReadable(request))
        {
            Answer(read.Session, request, read.Slot ?? SlotOf(request));
            read.Release();
        }
        else if (IsBlocked(read))
        {
            // Only a later write of its client forces a blocked read to be answered.
            FailOvertaken(read);
        }
        else
        {
            Locks.Queue(read, QueuesBehind.Conflicting);
        }
    }

    /// <inheritdoc/>
    public bool IsBlocked(in PendingRequest read) => !Machine.State.Locks.IsEmpty && read.Session.IsOrdered && WaitsForLock(read);

    private bool WaitsForLock(in PendingRequest read) =>
        read.Decode() is var request && ClientKey.IsOrdered(request) && !Machine.IsReadable(request);

    /// <summary>Fails a read whose place before a later write is lost. A node that forwarded it may still have a way to answer it.</summary>
    public void FailOvertaken(in PendingRequest read)
    {
        if (read.Session.IsForwarder)
        {
            read.Session.RefuseNotLeader(_self, read.Id, Raft.Leader?.Node, "this node does not lead the partition");
        }
        else
        {
            read.Session.RefuseOvertaken(_self, read.Id, read.Operation);
        }

        read.Release();
    }

    /// <summary>Answers a read from the state as it is now.</summary>
    public void Answer(EngineSession session, in Request request, Slot slot)
    {
        ISlicedRead? rest = null;
        Machine.State.Uses.IsPaused = (request.Flags & UseMeasures.NoTouch) != RequestFlags.None;
        Reply reply = request.Operation == Operation.ReadIndex
            ? new Reply
            {
                Id = request.Id,
                ServedBy = _self,
                Partition = Group.Partition,
                Number = (long)StateIndex.Value,
                Revision = new Revision(Raft.TermAt(StateIndex).Value),
                Payload = request.Argument == FollowerProgress.Requested ? FollowerProgress.Encode(DescribeFollowers()) : default,
            }
            : GuardedRead.Run(Machine, request, slot, session.Incidents, out rest, notesUses: true);
        Machine.NoteUses(request, ref reply);
        Machine.State.Uses.IsPaused = false;
        if (request.IsOnSpace())
        {
            SpaceReads.Stamp(ref reply, new EntryId(AppliedTerm, StateIndex));
        }
        else if (request.Operation == Operation.EndCut)
        {
            Cuts.End(request.Cut);
            LongWork.Indexes.Stop(request.Argument);
        }
        else if (!request.Cut.IsNone)
        {
            bool isPage = request.Operation is not (Operation.Count or Operation.Search);
            Cuts.Read(request.Cut, isDone: isPage && (reply.Flags & ReplyFlags.More) == ReplyFlags.None);
        }

        reply.StalenessMs = request.MaxStalenessMs is null ? null : ReplicaReads.StalenessOf(request);
        if (reply.Payload.Length > LargeReplyBytes && request.Cut.IsNone && session.IsSaturated)
        {
            rest?.Dispose();
            session.RefuseLargeRead(_self, request.Id);
            return;
        }

        if (rest is not null)
        {
            session.ReplyWillBeLate(request);
            LongWork.Add(new LongRead(session, rest, reply));
            return;
        }

        if (Messages?.TryDelay(session, reply) != true)
        {
            session.Reply(reply);
        }

        session.CountWork(request.Operation switch
        {
            Operation.Query or Operation.CountRange or Operation.ReadBatch => Machine.State.Calls.Work,
            Operation.List or Operation.Scan => Machine.PageWork,
            Operation.Search => Machine.State.Indexes.LastReadWork,
            _ => 0,
        });
    }

    private bool TakeReady()
    {
        while (_ready.Count < KeyPrefetch.Capacity && Reads.TryTakeReady(Raft.Applied, out PendingRequest read))
        {
            _ready.Add(read);
        }

        return _ready.Count > 0;
    }

    private void Prefetch(List<PendingRequest> reads)
    {
        if (reads.Count > 1)
        {
            var keys = new KeyPrefetch(Machine.State);
            foreach (PendingRequest read in reads)
            {
                if (read.Operation.HasKey())
                {
                    keys.Add(read.Slot.GetValueOrDefault(), Request.KeyOf(read.Bytes));
                }
                else if (read.Operation == Operation.ReadBatch
                    && Request.TryRead(read.Decode().Value, out Request first, out _) == OperationStatus.Done
                    && (first.Operation != Operation.Query || CallBody.KeyCountOf(first.Value) == 1))
                {
                    // A part of a transaction across partitions often has only one key. A call on several keys prefetches them itself.
                    keys.Add(SlotHash.Of(first.Key, PartitionBy), first.Key);
                }
            }

            keys.Run();
        }
    }

    /// <summary>The slot that a request's key is in; of a request without a key, any.</summary>
    public Slot SlotOf(in Request request) => request.Operation.HasKey() ? SlotHash.Of(request.Key, PartitionBy) : default;

    /// <summary>What decides a key's slot.</summary>
    public PartitionBy PartitionBy
    {
        get => Machine.PartitionBy;
        init => Machine.PartitionBy = value;
    }

    /// <summary>Settles the writes that were proposed here, as far as a snapshot that is about to replace the state decides them.</summary>
    public void SettleWrites(SnapshotMeta meta)
    {
        FailReadsBeforeWrites();
        RefuseThrough(meta.Id.Index, ReplacedDetail);

        // The snapshot's term may show that the writes after it were dropped, and an idle partition has no further entry that would.
        Writes.TryTake(meta.Id, _taken, out _);
        RetryDropped();
        Locks.Logged.OnReached(meta.Id.Index);
    }

    private void FailReadsBeforeWrites()
    {
        var reads = new List<PendingRequest>();
        Reads.Strand();
        Reads.TakeFollowedByWrites(Group.Partition, reads);
        reads.ForEach(read => FailOvertaken(read));
    }

    private void RefuseThrough(LogIndex index, string why)
    {
        Writes.TakeThrough(index, _taken);
        foreach (PendingWrite write in _taken)
        {
            write.Retry?.Release();
            write.Session.AnswerBeforeWrite(write.Id, this);
            write.Session.Refuse(_self, write.Id, FaultCode.Timeout, Outcome.Unknown, why);
            Messages?.Abandon(write);
        }

        _taken.Clear();
        Messages?.ReportAbandoned(index);
    }

    /// <inheritdoc/>
    public override OutgoingState BeginSnapshot() => new OutgoingKeyspace(Machine.State.BeginSnapshot());

    private FollowerProgress[] DescribeFollowers() =>
    [
        .. from peer in Raft.Progress
           where peer.Replica.Node != _self
           select new FollowerProgress(peer.Replica.Node.Value, peer.Match.Value),
    ];
}
