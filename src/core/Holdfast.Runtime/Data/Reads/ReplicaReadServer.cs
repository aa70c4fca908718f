using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// Serves the reads that don't need the leader: at this node's replica or, if it has none, at the others in rotation (docs/adr/0026).
/// </summary>
internal sealed class ReplicaReadServer(EngineOptions options, RoutingTable table, Router router, RaftClock clock) : IReplySink
{
    private const uint ReadIndexTimeoutMs = 1_000;

    private readonly List<PartitionReplica> _reading = [];
    private readonly List<PartitionReplica> _behind = [];
    private readonly List<PendingRequest> _ready = [];
    private readonly List<PendingRequest> _late = [];
    private readonly ArrayBufferWriter<byte> _request = new(Request.HeaderBytes);
    private EngineSession? _session;
    private ulong _lastRequestId;

    /// <summary>Whether leaders have replied since the last <see cref="ServeWaiting"/>.</summary>
    public bool HasReplies { get; private set; }

    /// <summary>False for a request that only the leader may answer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool MayServe(in Request request) =>
        request.MaxStalenessMs is not null || (request.Flags & RequestFlags.Stale) != RequestFlags.None;

    /// <summary>
    /// Whether a request polls any replica for changes. It may wait for seconds and needs no order: if no replica is reachable it is
    /// refused, and the watcher polls again.
    /// </summary>
    public static bool IsPoll(in Request request) => ReadsChanges(request) && IsStale(request);

    /// <summary>Has a replica serve a read, here or at another node. Returns false if the leader has to.</summary>
    public bool TryRead(
        EngineSession session,
        PartitionReplica? replica,
        ReadOnlySpan<byte> encoded,
        in Request request,
        PartitionId partition,
        Slot slot,
        long deadlineMicros)
    {
        bool isBounded = HasStalenessBound(request);
        if (!isBounded && !IsStale(request))
        {
            return false;
        }

        if (replica is not { IsOpen: true } || (replica.IsFilling && !IsPoll(request)))
        {
            return !session.IsForwarder && !IsPoll(request) && TryForward(partition, session, encoded, request, deadlineMicros);
        }

        // After a move, the target's followers get the slots later than its leader.
        if (!replica.IsLeader && !replica.Machine.Serves(request, slot))
        {
            return false;
        }

        if (IsPoll(request))
        {
            bool serves = ServesChanges(replica, request);
            if (serves)
            {
                replica.TellChanges(session, encoded, request, clock.Micros, deadlineMicros);
            }

            return serves;
        }

        if (isBounded && !options.Bugs.SkipsReadIndex)
        {
            if (replica.ReplicaReads.IsIdle && !_reading.Contains(replica))
            {
                _reading.Add(replica);
            }

            replica.ReplicaReads.Add(PendingRequest.Keep(session, encoded, request, deadlineMicros));
        }
        else if (replica.SpaceReads.IsBehind && ReadsSpaceKeys(request))
        {
            if (!_behind.Contains(replica))
            {
                _behind.Add(replica);
            }

            replica.SpaceReads.Add(PendingRequest.Keep(session, encoded, request, deadlineMicros), clock.Micros);
        }
        else if (session.MayAnswer)
        {
            replica.Answer(session, request, slot);
        }
        else
        {
            session.Answer(replica, PendingRequest.Keep(session, encoded, request, deadlineMicros));
        }

        return true;
    }

    /// <summary>
    /// Serves the bounded reads whose replicas are fresh enough, and requests a read index for the others. Call it after an
    /// iteration's inputs, with a time that was read after them, so that a pause in between makes no replica look fresher than it is.
    /// </summary>
    public void ServeWaiting()
    {
        HasReplies = false;
        ServeSpaceReads();
        for (int i = _reading.Count - 1; i >= 0; i--)
        {
            PartitionReplica replica = _reading[i];
            replica.ReplicaReads.Look(replica.StateIndex, clock.Micros, _ready, _late);
            foreach (PendingRequest read in _ready)
            {
                read.Session.Answer(replica, read);
            }

            _ready.Clear();
            if (replica.ReplicaReads.WantsQuestion)
            {
                replica.ReplicaReads.Ask(++_lastRequestId, clock.Timing);
                RequestReadIndex(replica.Group.Partition, _lastRequestId);
            }

            if (replica.ReplicaReads.IsIdle)
            {
                _reading.RemoveAt(i);
            }

            foreach (PendingRequest read in _late)
            {
                FallBack(replica, read);
            }

            _late.Clear();
        }
    }

    /// <summary>Takes the leaders' replies to <see cref="Operation.ReadIndex"/>.</summary>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        while (Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            replies = replies[consumed..];
            foreach (PartitionReplica replica in _reading)
            {
                if (replica.ReplicaReads.Question == reply.Id)
                {
                    ApplyReadIndex(replica, reply);
                }
            }
        }

        HasReplies = true;
    }

    /// <summary>Whether any replica that is not too stale may serve a request.</summary>
    private static bool HasStalenessBound(in Request request) =>
        request.MaxStalenessMs is not null && !request.Operation.IsWrite() && !ReadsChanges(request);

    private static bool ReadsChanges(in Request request) => request.Operation == Operation.Changes
        || (request.Operation == Operation.Query && CallBody.FunctionOf(request.Value) == Function.SpaceChanges);

    private static bool ReadsSpaceKeys(in Request request) =>
        request.Operation == Operation.Query && CallBody.FunctionOf(request.Value) == Function.SpaceRead;

    /// <summary>Whether any replica may serve a request from what it has.</summary>
    private static bool IsStale(in Request request) =>
        (request.Flags & RequestFlags.Stale) != RequestFlags.None && !request.Operation.IsWrite();

    /// <summary>
    /// A replica serves changes only while it receives them: one that lost its group would leave a watch waiting forever. It reports
    /// its position as soon as it is up to date, even without a leader.
    /// </summary>
    private static bool ServesChanges(PartitionReplica replica, in Request request) =>
        replica.FollowsItsGroup || (replica.IsCurrent && (request.Flags & RequestFlags.FromNow) != RequestFlags.None);

    private bool TryForward(
        PartitionId partition, EngineSession session, ReadOnlySpan<byte> encoded, in Request request, long deadlineMicros)
    {
        if (!ReadsSpaceKeys(request) || request.MaxStalenessMs is not null)
        {
            return router.Forwarder.TryForwardToReplica(partition, session, encoded, request, deadlineMicros);
        }

        // The other replica doesn't know what this node's clients have seen, so it catches up with the leader if there is one.
        Request fresh = request with { MaxStalenessMs = 0 };
        var bytes = new ArrayBufferWriter<byte>(fresh.EncodedBytes);
        fresh.Write(bytes);
        return router.Forwarder.TryForwardToReplica(partition, session, bytes.WrittenSpan, fresh, deadlineMicros);
    }

    private void ServeSpaceReads()
    {
        for (int i = _behind.Count - 1; i >= 0; i--)
        {
            PartitionReplica replica = _behind[i];
            if (!replica.IsGone && replica.SpaceReads.Commit())
            {
                table.MarkDirty(replica);
                HasReplies = true;
            }

            replica.SpaceReads.Take(clock.Micros, _ready, _late);
            if (replica.SpaceReads.Count == 0)
            {
                _behind.RemoveAt(i);
            }

            foreach (PendingRequest read in _ready)
            {
                read.Session.Answer(replica, read);
            }

            foreach (PendingRequest read in _late)
            {
                StopWaiting(replica, read);
            }

            _ready.Clear();
            _late.Clear();
        }
    }

    /// <summary>The leader reads for a replica that lags. Without a leader, what the replica has is all that can be read.</summary>
    private void StopWaiting(PartitionReplica replica, in PendingRequest read)
    {
        if (clock.Micros >= read.DeadlineMicros)
        {
            read.Session.Refuse(options.Self, read.Id, FaultCode.Timeout, Outcome.NotApplied, "the replica did not catch up in time");
            read.Release();
        }
        else if (replica.Raft.Leader is null)
        {
            read.Session.Answer(replica, read);
        }
        else
        {
            var forLeader = PendingRequest.Of(read.Session, read.Decode() with { Flags = RequestFlags.None }, read.DeadlineMicros);
            router.RouteOne(read.Session, forLeader.Bytes, forLeader.Decode(), read.DeadlineMicros);
            forLeader.Release();
            read.Release();
        }
    }

    private void ApplyReadIndex(PartitionReplica replica, in Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            replica.ReplicaReads.Answered(null);
            return;
        }

        var applied = new EntryId(new Term(reply.Revision.Value), new LogIndex((ulong)reply.Number));
        replica.Raft.LearnApplied(applied);
        replica.ReplicaReads.Answered(applied.Index);
        table.MarkDirty(replica);
    }

    private void RequestReadIndex(PartitionId partition, ulong id)
    {
        _request.ResetWrittenCount();
        new Request { Operation = Operation.ReadIndex, Partition = partition, Id = id, TimeoutMs = ReadIndexTimeoutMs }.Write(_request);
        _session ??= new EngineSession(router, this, isForwarder: false);
        _session.Submit(_request.WrittenSpan);
    }

    /// <summary>The replica didn't get fresh in time. Reads that accept stale data get it; the rest go to the leader.</summary>
    private void FallBack(PartitionReplica replica, in PendingRequest read)
    {
        Request request = read.Decode();
        if (IsStale(request))
        {
            read.Session.Answer(replica, read);
            return;
        }

        request.MaxStalenessMs = null;
        router.RouteOne(read.Session, read.Bytes, request, read.DeadlineMicros);
        read.Release();
    }
}
