using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// Requests on their way to the leader on another node, under numbers of this node's own. A batch of them goes in one frame, as
/// the native protocol's bytes. Writes go in a session of this node, so that they can be sent again until their deadline: when the
/// connection breaks or another node leads, their clients wait, and are not told that the outcome is unknown (docs/adr/0009).
/// </summary>
/// <param name="options">What the node was started with.</param>
/// <param name="peers">The other nodes.</param>
/// <param name="table">Learns who does not lead.</param>
/// <param name="random">
/// Gives the first number, and the sessions: an answer to what the process before forwarded must not be taken for an answer to this one's.
/// </param>
/// <param name="router">Routes the requests held back behind forwarded ones, and those that this node now leads.</param>
/// <param name="outbox">Takes the replies that are for another engine; null if the node has no others.</param>
/// <param name="clock">Has the round-trip time.</param>
internal sealed partial class Forwarder(
    EngineOptions options, PeerTable peers, RoutingTable table, SeededRandom random, Router router, EngineOutbox? outbox, RaftClock clock)
    : IReplySink, IForwardedRequests
{
    private const int LargeBytes = 64 * 1024;
    private const int ReplyIdOffset = 8;

    /// <summary>A number names the engine in its highest bits: other nodes may send their replies to any.</summary>
    private const int EngineShift = 59;

    /// <summary>How many unused <see cref="Forwarded"/> objects are kept, so that forwarding allocates nothing.</summary>
    private const int MaxSpare = 8192;

    private readonly bool _limitsReplies = options.ResultLimit > 0;
    private readonly Dictionary<ulong, Forwarded> _inFlight = [];
    private ArrayBufferWriter<byte> _own = new(256);
    private readonly List<Forwarded> _taken = [];
    private readonly List<ForwardLane> _readyLanes = [];
    private readonly Stack<Forwarded> _spare = new();
    private readonly ResultReleaser _results = new(router);
    private ForwardLane?[] _lanes = [];
    private PipelineGuard? _guard;
    private ushort _lastTag;
    private int _returnedCount;
    private ulong _lastNumber = random.NextUInt64() >> (65 - ClientKey.TagShift);
    private long _nowMicros;

    // When this engine last resumed after a stall that outlasts a blocked client's turn.
    private long _resumedMicros;

    /// <summary>How many wait for an answer, or to be sent again.</summary>
    public int Count => _inFlight.Count + _returnedCount + (_guard?.ParkedCount ?? 0);

    /// <summary>How many of them are polls for changes, which wait by intent.</summary>
    public int AsideCount { get; private set; }

    /// <summary>
    /// The session by which this node asks itself: where it has become the leader of what it had forwarded, that is carried out under the
    /// numbers it was forwarded with.
    /// </summary>
    private EngineSession OwnSession => field ??= new EngineSession(router, this, isForwarder: true);

    private PipelineGuard Guard => _guard ??= new PipelineGuard(options, table, this);

    /// <summary>The engine's time.</summary>
    public void SetTime(long nowMicros)
    {
        _resumedMicros = nowMicros - _nowMicros >= BlockedClients.TurnMicros ? nowMicros : _resumedMicros;
        _nowMicros = nowMicros;
    }

    /// <summary>The resources that a client's request of this size needs to be forwarded.</summary>
    public static Resource NeedsOf(long bytes) =>
        Resource.Leader | Resource.Window | (bytes >= LargeBytes ? Resource.Connection : Resource.None);

    /// <summary>The resource that a request must wait for, if <paramref name="leader"/> would execute it now.</summary>
    public Resource FindMissing(PartitionId partition, NodeId? leader, long bytes, bool isInternal)
    {
        ForwardLane? lane = partition.Value < (uint)_lanes.Length ? _lanes[partition.Value] : null;
        Resource missing = lane?.FindMissing(leader, isInternal) ?? Resource.None;
        return missing == Resource.None && bytes >= LargeBytes && leader is { } node && peers.Find(node) is { HasRoomForRequests: false }
            ? Resource.Connection
            : missing;
    }

    /// <summary>Sends a request to a node; false when it has to wait, or the node is unknown.</summary>
    public bool TryForward(NodeId to, PartitionId partition, in PendingRequest request, ForwardKind kind, bool isOrdered) =>
        TrySend(Track(request, kind, partition), to, isOrdered);

    /// <summary>
    /// This node now leads a partition to which it may have forwarded requests of a client. False if they may be among the retries that it
    /// is executing: the client's next request must then wait for their replies. Other clients don't.
    /// </summary>
    public bool TryEndForwarding(EngineSession client, PartitionId partition)
    {
        if (client.OpenLineOf(partition) is not { } line)
        {
            return true;
        }

        if (LaneOf(partition) is { InFlight: > 0 } lane)
        {
            lane.ResumeWhenDrained();
            return false;
        }

        Guard.BeforeLocal(line);
        return true;
    }

    /// <summary>Takes replies from a node, or from this one.</summary>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        while (Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            if (_inFlight.Remove(reply.Id, out Forwarded? forwarded))
            {
                ForwardLane lane = forwarded.Lane;
                Left(forwarded);
                if (consumed >= SharedArrays.MinBytes)
                {
                    // The client's reply can then get its header in the same place.
                    SharedArrays.ReleaseHeader(reply.Payload, Reply.HeaderBytes);
                }

                Receive(forwarded, ref reply);
                List(lane);
            }
            else if (reply.Id == ProbeId)
            {
                OnProbeReply(reply);
            }
            else
            {
                outbox?.AddForwardedReply((int)(reply.Id >> EngineShift), replies[..consumed]);
            }

            replies = replies[consumed..];
        }

        if (replies.Length >= Reply.HeaderBytes)
        {
            OnTruncatedReply(replies);
        }

        LetGoOn();
    }

    /// <summary>The partitions in which something is in flight or came back are given to <paramref name="look"/>: the leader may have changed.</summary>
    public void LookAgain(Action<PartitionId> look)
    {
        ReturnFromSilent();
        foreach (ForwardLane? lane in _lanes)
        {
            if (lane is { InFlight: > 0 } or { ReturnedCount: > 0 } or { Asides: > 0 })
            {
                look(lane.Partition);
            }

            if (lane is not null)
            {
                _results.SendIfNeeded(lane, _nowMicros);
            }
        }
    }

    /// <inheritdoc/>
    public ForwardLane LaneOf(PartitionId partition)
    {
        if (partition.Value >= (uint)_lanes.Length)
        {
            Array.Resize(ref _lanes, Math.Max((int)partition.Value + 1, table.Layout?.Partitions ?? 0));
        }

        return _lanes[partition.Value] ??= new ForwardLane(partition, new(random, options.ReleaseBytes), clock);
    }

    /// <inheritdoc/>
    public void Answer(Forwarded request, ref Reply reply)
    {
        Withdraw(request);
        WriteEffect effect = WriteEffect.None;
        reply.Id = request.Request.Id;
        request.Request.Session.Handover = new Handover(request.SentMicros, request.Request.Operation);
        if (reply.SpaceTerm() != 0 && request.Request.Decode().IsOnSpace()
            && table.LocalReplica(request.Lane.Partition) is { } replica && replica.SpaceReads.Observe(reply))
        {
            table.MarkDirty(replica);
        }

        if (request.IsWrite)
        {
            effect = reply.Outcome == Outcome.Unknown || (reply.Flags & ReplyFlags.Repeated) != ReplyFlags.None ? WriteEffect.AppliedEarlier
                : ForwardLane.IsResult(reply) ? WriteEffect.Applied
                : WriteEffect.None;
            reply.Flags &= ~ReplyFlags.Repeated;
        }
        else if (request.SentMicros < _resumedMicros && request.Request.Operation is Operation.Await or Operation.AwaitAbsence)
        {
            // The turn may have expired, and the client may have left without this node noticing yet. It must queue again before it pops.
            reply.Flags &= ~(ReplyFlags.Found | ReplyFlags.More);
        }

        request.Request.Session.Reply(reply);

        // Batches and functions may make several changes, and report only the revision of the last.
        bool isOneChange = request.Request.Operation is Operation.Put or Operation.Append or Operation.Increment;
        Complete(request, effect, isOneChange ? reply.Revision : default);
    }

    /// <inheritdoc/>
    public void Drop(Forwarded read)
    {
        Withdraw(read);
        Complete(read, WriteEffect.None);
    }

    /// <inheritdoc/>
    public void Retry(Forwarded request) => Return(request, atOnce: false);

    /// <inheritdoc/>
    public void Fail(Forwarded write, string detail)
    {
        Withdraw(write);
        write.Lane.Close(write, wasApplied: false);
        AnswerUnknown(write, detail);
    }

    /// <inheritdoc/>
    public void FailOvertaken(Forwarded request)
    {
        if (request.MayBeApplied)
        {
            Fail(request, "the reply to the write was lost; "
                + "the write was not retried, because a retry could run after a later write from this connection");
            return;
        }

        Withdraw(request);
        request.Lane.Close(request, wasApplied: false);
        request.Request.Session.RefuseOvertaken(options.Self, request.Request.Id, request.Request.Operation);
        Complete(request, WriteEffect.None);
    }

    /// <summary>
    /// The transport had no memory for a reply. A read fails, and so does a prepare, which aborts its transaction. Other writes carry
    /// <see cref="ReplyLimits"/>, so theirs is the stored result of an attempt through a larger node, and they must not report a failure.
    /// </summary>
    private void OnTruncatedReply(ReadOnlySpan<byte> head)
    {
        ulong id = BinaryPrimitives.ReadUInt64LittleEndian(head[ReplyIdOffset..]);
        if (!_inFlight.TryGetValue(id, out Forwarded? forwarded))
        {
            outbox?.AddForwardedReply((int)(id >> EngineShift), head);
        }
        else if (!forwarded.Request.Operation.IsWrite() || forwarded.Request.Operation == Operation.Prepare)
        {
            var refusal = new ArrayBufferWriter<byte>();
            new Reply
            {
                Id = id,
                Fault = FaultCode.ValueTooLarge,
                Outcome = Outcome.NotApplied,
                Flags = ReplyFlags.AsWhole,
                ServedBy = options.Self,
                Payload = Encoding.UTF8.GetBytes(BufferBudget.DescribeTooLarge("the reply", options.Budget.MaxAssembledBytes)),
            }.Write(refusal);
            OnReplies(refusal.WrittenSpan);
        }
    }

    private void Receive(Forwarded forwarded, ref Reply reply)
    {
        ForwardLane lane = forwarded.Lane;
        if (reply.Fault is FaultCode.NoLeader or FaultCode.Starting && reply.Outcome == Outcome.NotApplied)
        {
            // A node that starts doesn't know yet who leads. A leader that names itself can't take the request yet.
            NodeId? leader = reply.Number > 0 ? new NodeId((uint)(reply.Number - 1)) : null;
            bool atOnce = leader != forwarded.To && table.Refused(lane.Partition, forwarded.To, leader);
            Return(forwarded, atOnce);
            return;
        }

        if (forwarded is { Line: not null, Refusal: null } && ForwardLane.IsResult(reply) && !Guard.Accepts(forwarded, reply, _nowMicros))
        {
            return;
        }

        ForwardVerdict verdict = lane.Judge(forwarded, reply, _nowMicros);
        switch (verdict)
        {
            case ForwardVerdict.Answer:
                Answer(forwarded, ref reply);
                break;
            case ForwardVerdict.AnswerRefusal:
                Reply.TryRead(forwarded.Refusal, out Reply refusal, out _);
                Answer(forwarded, ref refusal);
                break;
            case ForwardVerdict.AnswerUnknown:
                AnswerUnknown(forwarded, "the reply to an earlier attempt was lost; the write may have been applied");
                break;
            default:
                Return(forwarded, verdict == ForwardVerdict.AgainAtOnce);
                break;
        }
    }

    private void AnswerUnknown(Forwarded forwarded, string detail)
    {
        forwarded.Request.Session.Refuse(options.Self, forwarded.Request.Id, FaultCode.Timeout, Outcome.Unknown, detail);
        Complete(forwarded, WriteEffect.AppliedEarlier);
    }

    private Forwarded Track(in PendingRequest request, ForwardKind kind, PartitionId partition)
    {
        // The other node's map may differ from this one's.
        if (request.Operation.HasKey() && Request.BindingOf(request.Bytes) == Binding.None)
        {
            Request.Bind(request.Bytes, partition, Binding.Home);
        }

        return (_spare.TryPop(out Forwarded? spare) ? spare : new Forwarded()).Reset(request, kind, LaneOf(partition));
    }

    /// <summary>The client has the request's final reply. The object must not be used afterwards.</summary>
    private void Complete(Forwarded forwarded, WriteEffect effect, Revision revision = default)
    {
        if (forwarded.Line is not null)
        {
            if (forwarded is { IsWrite: true, Earlier: not null })
            {
                Guard.Settle(forwarded, effect, revision);
            }

            Guard.Forget(forwarded);
        }

        if (!forwarded.IsLargeStep)
        {
            forwarded.Request.Release();
        }

        if (_spare.Count < MaxSpare)
        {
            forwarded.Clear();
            _spare.Push(forwarded);
        }
    }

    /// <summary>Stops waiting for a request's reply or its next attempt.</summary>
    private void Withdraw(Forwarded forwarded)
    {
        if (forwarded.IsInFlight)
        {
            _inFlight.Remove(forwarded.AttemptId);
            Left(forwarded);
        }
        else if (forwarded.Lane.TryWithdraw(forwarded))
        {
            _returnedCount--;
        }
    }

    private bool TrySend(Forwarded forwarded, NodeId to, bool isOrdered = false)
    {
        Peer? peer = peers.Find(to);
        if (peer is { TakesRequests: false } || (peer is null && to != options.Self) || !forwarded.Lane.TryNumber(forwarded, _nowMicros))
        {
            return false;
        }

        // A request joins the queue of pieces while that has any, or it would pass the earlier ones there.
        bool isInPieces = peer is not null
            && (forwarded.IsLargeStep || forwarded.Request.Length > options.MaxWholeBytes || peer.UnsentPieces > 0);
        if (isInPieces || forwarded.Request.Length >= LargeBytes)
        {
            // It gets a frame of its own.
            peer?.Requests.Flush();
        }

        EngineSession client = forwarded.Request.Session;
        if (isOrdered)
        {
            client.Tag = client.Tag != 0 ? client.Tag : _lastTag = (ushort)((_lastTag % ushort.MaxValue) + 1);
            client.LineOf(forwarded.Lane.Partition, _lanes.Length).Append(forwarded);
        }

        if (forwarded.Earlier is not null)
        {
            Guard.BeforeSend(forwarded, to);
        }

        ulong tag = forwarded.Line is null ? 0UL : client.Tag;
        ulong number = forwarded.AttemptId = ((ulong)peers.EngineIndex.Number << EngineShift) | (tag << ClientKey.TagShift) | ++_lastNumber;
        forwarded.Order = forwarded.Order == 0 ? _lastNumber : forwarded.Order;
        forwarded.SentMicros = forwarded.SentMicros == 0 ? _nowMicros : forwarded.SentMicros;
        forwarded.To = to;
        Entered(forwarded);
        if (peer is null)
        {
            _inFlight.Add(number, forwarded);
            _own.ResetWrittenCount();
            Encode(forwarded, number, _own, mayShare: false);
            OwnSession.Submit(_own.WrittenSpan);
            Scratch.ReleaseIfLarge(ref _own);
            return true;
        }

        if (peer.Requests.Dropped is null)
        {
            TakeBackFrom(peer);
        }

        forwarded.Frame = peer.Requests.Frame;
        _inFlight.Add(number, forwarded);
        ReadOnlyMemory<byte> rest = Encode(forwarded, number, peer.Requests.BeginItem(), mayShare: isInPieces);
        if (isInPieces)
        {
            peer.Requests.EndItemInPieces(rest);
        }
        else
        {
            peer.Requests.EndItem();
        }

        return true;
    }

    // The lowest open number is that of this moment: what the answers that came meanwhile closed can be forgotten.
    // Returns the shared bytes that it has left out at the end.
    private ReadOnlyMemory<byte> Encode(Forwarded forwarded, ulong number, IBufferWriter<byte> output, bool mayShare)
    {
        PendingRequest request = forwarded.Request;
        uint timeoutMs = (uint)Math.Max(1, (DeadlineOf(forwarded) - _nowMicros) / 1000);
        if (forwarded.Kind == ForwardKind.Read && ReadWitness.Fits(request.Bytes)
            && table.WitnessFor(forwarded.Lane.Partition, forwarded.To) is { } witness)
        {
            witness.Forward(request.Bytes, number, timeoutMs, output);
            return default;
        }

        SessionNumber session = forwarded.Kind == ForwardKind.InSession
            ? forwarded.Lane.Session.NumberOf(forwarded.Session, forwarded.Sequence)
            : default;
        if (forwarded.MayBeApplied)
        {
            MarkAsRetry(request);
        }

        ulong? follows = forwarded.Lane.NumberToFollow(forwarded);
        if (forwarded.Refusal is not null)
        {
            Request fence = WriteFence.For(request.Operation, session, table.KeyIn(forwarded.Lane.Partition));
            (fence.Id, fence.TimeoutMs, fence.Follows) = (number, timeoutMs, follows);
            (fence.Partition, fence.Binding) = (forwarded.Lane.Partition, Binding.Partition);
            fence.Write(output);
            return default;
        }

        if (_limitsReplies && ReplyLimits.Of(options, request) is > 0 and int limit)
        {
            Request write = request.Decode();
            (write.Id, write.TimeoutMs, write.ReplyLimit) = (number, timeoutMs, ReplyLimits.Lower(limit, write.ReplyLimit));
            (write.Session, write.IsInOrder, write.Follows) = (session.IsNone ? write.Session : session, !session.IsNone, follows);
            write.Write(output);
            return default;
        }

        if (mayShare && (request.IsShared || forwarded.IsLargeStep))
        {
            Request.Forward(request.Bytes[..Request.HeaderBytes], number, timeoutMs, session, follows, output);
            return request.Memory[Request.HeaderBytes..];
        }

        Request.Forward(request.Bytes, number, timeoutMs, session, follows, output);
        return default;
    }

    private static void MarkAsRetry(in PendingRequest write)
    {
        if (write.Operation == Operation.Script)
        {
            Request.SetArgument(write.Bytes, 1);
        }
        else if (GuardedPop.IsGuarded(write.Decode()))
        {
            // Only the log can tell whether an earlier attempt has taken an element.
            Request.SetArgument(write.Bytes, 0);
        }
    }

    private void Entered(Forwarded forwarded)
    {
        if (forwarded.Kind == ForwardKind.Aside)
        {
            forwarded.Lane.AsideTarget = forwarded.To;
            forwarded.Lane.Asides++;
            AsideCount++;
        }
        else if (forwarded.Kind == ForwardKind.Spread)
        {
            _spreadCount++;
        }
        else
        {
            forwarded.Lane.Enter(forwarded);
        }
    }

    private void Left(Forwarded forwarded)
    {
        forwarded.AttemptId = 0;
        if (forwarded.Kind == ForwardKind.Aside)
        {
            forwarded.Lane.Asides--;
            AsideCount--;
        }
        else if (forwarded.Kind == ForwardKind.Spread)
        {
            _spreadCount--;
        }
        else
        {
            forwarded.Lane.Leave(forwarded);
        }
    }

    private void List(ForwardLane lane)
    {
        if (!lane.IsListed && (lane.CanResume || lane.Session.NeedsRelease))
        {
            lane.IsListed = true;
            _readyLanes.Add(lane);
        }
    }

    private void LetGoOn()
    {
        for (int i = 0; i < _readyLanes.Count; i++)
        {
            _readyLanes[i].IsListed = false;
            _results.SendIfNeeded(_readyLanes[i], _nowMicros);
            if (_readyLanes[i].CanResume)
            {
                router.Release(_readyLanes[i].Partition);
            }
        }

        _readyLanes.Clear();
    }
}
