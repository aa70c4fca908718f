using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Peers.Liveness;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Peers;

/// <summary>Another node of the cluster: what is on its way to it, and what was last heard from it.</summary>
internal sealed class Peer
{
    private const long RepliesBytes = 4L << 20;
    private const long RequestsBytes = 16L << 20;

    /// <summary>A peer may fall as far behind as a subscriber may. This is half of the lane, which leaves room for snapshots.</summary>
    private const long MessagesBytes = 32L << 20;

    /// <summary>A connection with less output delays nothing.</summary>
    private const long IdleBytes = 64 << 10;

    private readonly FrameBuilder _liveness;
    private readonly FrameBuilder _entries;
    private readonly FrameBuilder _bulk;
    private readonly FrameBuilder _messageReplies;
    private readonly ITransport _transport;
    private readonly Action<GroupId, Message> _sendSingle;
    private long _excessReplyBytes;
    private bool _isClosed;
    private MessageReserve? _reserve;

    public Peer(ITransport transport, PeerHandle handle, Member member, Func<FrameKind, PeerFrame> header)
    {
        _transport = transport;
        _sendSingle = SendSingle;
        Handle = handle;
        Member = member;
        Id = new NodeId(member.Id);
        _liveness = new FrameBuilder(transport, handle, TransportLane.Liveness, header(FrameKind.Consensus));
        _entries = new FrameBuilder(transport, handle, TransportLane.Entries, header(FrameKind.Consensus));
        _bulk = new FrameBuilder(transport, handle, TransportLane.Bulk, header(FrameKind.Consensus));
        Requests = new FrameBuilder(transport, handle, TransportLane.Requests, header(FrameKind.Requests));
        Messages = new FrameBuilder(transport, handle, TransportLane.Bulk, header(FrameKind.Messages));

        // A request may come before the connection back is up. Its sender would not learn that the reply was dropped, and would wait in vain.
        Replies = new FrameBuilder(transport, handle, TransportLane.Requests, header(FrameKind.Replies), RepliesBytes);
        _messageReplies = new FrameBuilder(transport, handle, TransportLane.Requests, header(FrameKind.MessageReplies), RepliesBytes);

        Heartbeats = new HeartbeatSender(transport, handle, header(FrameKind.Heartbeats));
        Answers = new HeartbeatReceiver(transport, handle, header(FrameKind.HeartbeatAnswer));
        RoundTrip = new RoundTripProbe(transport, handle, header(FrameKind.Heartbeats));
    }

    /// <summary>The node as it is on record.</summary>
    public Member Member { get; }

    /// <summary>The node.</summary>
    public NodeId Id { get; }

    /// <summary>The incarnation on record: what another one says is not heard.</summary>
    public Incarnation Incarnation => new(Member.Incarnation);

    /// <summary>Its address.</summary>
    public string Address => Member.Address;

    /// <summary>Its connections.</summary>
    public PeerHandle Handle { get; }

    /// <summary>When a frame last came from it, in the engine's time; negative when never.</summary>
    public long LastHeardMicros { get; set; } = -1;

    /// <summary>What it last told of itself.</summary>
    public NodeReport? Report { get; set; }

    /// <summary>The newest move of slots for which this node or proxy has reported that its earlier requests are finished.</summary>
    public uint DrainedMove { get; set; }

    /// <summary>Whether its last report lacked <see cref="FeatureLevels.Oldest"/>. It then counts as down, and gets no entries.</summary>
    public bool IsOutdated { get; set; }

    /// <summary>The <see cref="NodeReport.WorkCount"/> that <see cref="Data.Routing.Deadlines"/> last heard from it.</summary>
    public ulong? WorkCount { get; set; }

    /// <summary>When <see cref="Report"/> arrived.</summary>
    public long LastReportMicros { get; set; }

    /// <summary>What its replicas had confirmed to leaders here when the connection to it ended last: it may come back with less.</summary>
    public IReadOnlyList<GroupReport> Confirmed { get; set; } = [];

    /// <summary>Whether requests may be forwarded to it. A node that was just started does not know the proxies, and would not hear them.</summary>
    public bool TakesRequests { get; set; } = true;

    /// <summary>Requests forwarded to it.</summary>
    public FrameBuilder Requests { get; }

    /// <summary>Replies to what it forwarded.</summary>
    public FrameBuilder Replies { get; }

    /// <summary>Whether it has introduced itself, and so replies to messages and broadcasts.</summary>
    public bool TakesMessages { get; set; }

    /// <summary>What is said in channels: beside snapshots, where it delays no write.</summary>
    public FrameBuilder Messages { get; }

    /// <summary>Its progress with <see cref="Messages"/>.</summary>
    public MessageAcks MessageAcks { get; } = new();

    /// <summary>The messages to it; null until the first tick, and at a proxy.</summary>
    public OutgoingMessages? Outgoing { get; set; }

    /// <summary>The messages from it.</summary>
    public IncomingMessages Incoming { get; } = new();

    /// <summary>The heartbeats of the groups led here.</summary>
    public HeartbeatSender Heartbeats { get; }

    /// <summary>The heartbeats of the groups led there.</summary>
    public HeartbeatReceiver Answers { get; }

    public RoundTripProbe RoundTrip { get; }

    /// <summary>When an election timeout expired for lack of its messages; null once it is heard again, or is gone.</summary>
    public long? SuspectedMicros { get; set; }

    /// <summary>Whether it is reached: there is a connection to it.</summary>
    public bool IsConnected => _transport.Unsent(Handle, TransportLane.Liveness) < long.MaxValue;

    /// <summary>
    /// Whether little waits to be sent on the connection of requests and replies. More is not read from the state while there is much: so a node
    /// that reads slowly, or not at all, costs the memory of that and one reply, and its requests wait for their turn.
    /// </summary>
    public bool HasRoomForReplies => _transport.Unsent(Handle, TransportLane.Requests) < Math.Min(RepliesBytes, _transport.PeerBytes / 2)
        && UnsentPieces < _transport.PeerBytes;

    /// <inheritdoc cref="ITransport.UnsentPieces"/>
    public long UnsentPieces => _transport.UnsentPieces(Handle);

    /// <summary>The bytes that wait on the connection of requests and replies; zero if there is none.</summary>
    public long QueuedBytes => _transport.Unsent(Handle, TransportLane.Requests) is not long.MaxValue and var unsent ? unsent : 0;

    /// <summary>The bytes that waited to be sent to it when <see cref="Data.Routing.Deadlines"/> last looked.</summary>
    public long LastBacklog { get; set; }

    /// <summary>Whether a large request may be added to what waits to be sent. Where there is no connection, it is known at once that it wasn't.</summary>
    public bool HasRoomForRequests => QueuedBytes < Math.Min(RequestsBytes, _transport.PeerBytes) && UnsentPieces < _transport.PeerBytes;

    /// <summary>The bytes that wait on the connection of messages and snapshots; the largest number if there is none.</summary>
    public long UnsentBulkBytes => _isClosed ? long.MaxValue : _transport.Unsent(Handle, TransportLane.Bulk);

    private long MaxQueuedMessageBytes => Math.Min(MessagesBytes, _transport.PeerBytes);

    // On the connection of messages, acknowledgments share a write with them, and don't wait behind large entries.
    private TransportLane MessageReplyLane => UnsentBulkBytes < IdleBytes ? TransportLane.Bulk : TransportLane.Requests;

    /// <summary>Whether there is a connection for messages, with room for so many bytes.</summary>
    /// <remarks>A large message needs only half of the queue, or else a few waiting bytes would make it get lost.</remarks>
    public bool HasRoomForMessage(int bytes) => UnsentBulkBytes <= MaxQueuedMessageBytes - Math.Min(bytes, MaxQueuedMessageBytes / 2);

    /// <summary>Whether a message fits into the queue, or into its reserve.</summary>
    public bool TryTakeRoom(in Request message)
    {
        if (HasRoomForMessage(message.EncodedBytes))
        {
            _reserve = null;
            return true;
        }

        return UnsentBulkBytes < long.MaxValue && (_reserve ??= new MessageReserve(MaxQueuedMessageBytes / 8)).TryTake(message);
    }

    /// <summary>Queues a reply to its <see cref="Messages"/>. A peer that reads nothing costs only a few MiB of them.</summary>
    public void ReplyToMessage(in Reply reply)
    {
        int bytes = Reply.HeaderBytes + reply.Payload.Length;
        TransportLane lane = MessageReplyLane;
        bool hasRoom = (reply.Payload.IsEmpty && lane == TransportLane.Bulk) || HasRoomForReplies;
        _excessReplyBytes = hasRoom ? 0 : _excessReplyBytes + bytes;
        if (_excessReplyBytes <= RepliesBytes)
        {
            reply.Write(_messageReplies.BeginItem(bytes));
            _messageReplies.EndItem(lane);
        }
    }

    /// <summary>Queues a consensus message on the lane that its kind belongs to.</summary>
    public void Send(GroupId group, in Message message)
    {
        if (IsOutdated)
        {
            return;
        }

        if (message.Kind == MessageKind.Heartbeat)
        {
            Heartbeats.Add(new GroupHeartbeat(group, message.From, message.To, message.Term, message.Round));
            return;
        }

        if (message.Kind == MessageKind.HeartbeatResponse)
        {
            Answers.Add(group, message);
            return;
        }

        SendSingle(group, message);
    }

    /// <summary>Sends a report at once: a whole frame.</summary>
    public void SendReport(ReadOnlySpan<byte> frame) => _transport.Send(Handle, TransportLane.Liveness, frame);

    /// <summary>Sends everything that was queued.</summary>
    public void Flush()
    {
        Heartbeats.Flush();
        Answers.Flush(_sendSingle);
        _liveness.Flush();
        _entries.Flush();
        Requests.Flush();
        Replies.Flush();
        _messageReplies.Flush(_messageReplies.IsEmpty ? TransportLane.Requests : MessageReplyLane);
        _bulk.Flush();
        Messages.Flush();
    }

    /// <summary>Closes its connections. A message that still waits for its reply then finds it disconnected.</summary>
    public void Close()
    {
        _isClosed = true;
        _transport.Close(Handle);
    }

    private void SendSingle(GroupId group, Message message)
    {
        FrameBuilder lane = message.Kind switch
        {
            MessageKind.Append or MessageKind.AppendResponse => _entries,
            MessageKind.SnapshotChunk or MessageKind.SnapshotChunkResponse => _bulk,
            _ => _liveness,
        };
        MessageWriter.Write(lane.BeginItem(), group, message);
        lane.EndItem();
    }
}
