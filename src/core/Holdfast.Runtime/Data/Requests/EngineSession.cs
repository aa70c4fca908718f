using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// One caller's way into the engine: a connection, a front end's call, or another node that forwards. Gathers replies, which
/// go out together when the engine is done with what it was given, in pieces of a bounded size: a longer reply is a piece of its own.
/// </summary>
internal sealed class EngineSession(IRequestRouter router, IReplySink sink, bool isForwarder) : IRequestSession
{
    private const int PieceBytes = 1 << 20;

    // Each may end in the longest reply, whether or not the caller takes it.
    private const int MaxLongReads = 2;

    private readonly ConnectionQueues _queues = router.Replies;
    private Queue<(PooledBuffer? Buffer, ReadOnlyMemory<byte> Shared)>? _whole;
    private PooledBuffer _replies = NewPiece();
    private PooledBuffer? _spare;
    private bool _hasReplies;
    private ReplyPacer? _pacer;
    private EntryId[] _lastProposed = [];
    private ForwarderOrder[] _orders = [];
    private ClientLine?[] _lines = [];
    private OpenRequests? _open;
    private OpenIds? _openOfNode;
    private ReplyOrder? _order;
    private Dictionary<ulong, SlowRequest>? _slow;

    /// <inheritdoc cref="IRequestRouter.Buffers"/>
    public RequestBuffers Buffers { get; } = router.Buffers;

    /// <summary>Whether this is another node that forwards: what it sends is not forwarded again.</summary>
    public bool IsForwarder => isForwarder;

    /// <summary>Whether this node counts what is asked: it does for clients and proxies, while other nodes count what they forward.</summary>
    public bool IsCounted { get; init; } = !isForwarder;

    /// <inheritdoc cref="IReplySink.IsDirected"/>
    public bool IsDirected { get; init; } = sink.IsDirected;

    /// <summary>Whether the cluster itself uses it: another node, a proxy or a part of the engine, and no client.</summary>
    public bool IsOfCluster => isForwarder || !IsCounted;

    /// <summary>Whether it publishes the messages of commits.</summary>
    public bool PublishesCommits { get; init; }

    /// <summary>Whether it asks for the steps of transactions that are led on this node.</summary>
    public bool IsOfTransactions { get; init; }

    /// <summary>Whether it is a client, whose requests to a partition take effect in the order sent.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>Identifies the client in the ids of its forwarded requests (<see cref="ClientKey"/>); zero until it has one.</summary>
    public ushort Tag { get; set; }

    /// <summary>Tracks its proxy sessions at other engines; null until it has one.</summary>
    public ProxySessions.Origin? Origin { get; set; }

    /// <summary>Whether it has replies that its caller was not given yet.</summary>
    public bool HasUndelivered => _hasReplies;

    /// <summary>When the request that is answered next left this node's queues, as far as that is known.</summary>
    public Handover Handover { get; set; }

    /// <summary>How many reads of this session wait for a proposal of it: a later read must not be answered before them.</summary>
    public int OrderedReads { get; set; }

    /// <summary>The reads that wait for room for their replies; null as long as none ever did.</summary>
    public ConnectionQueue? WaitingReads { get; set; }

    /// <summary>How many of its reads are running in slices.</summary>
    public int LongReads { get; set; }

    /// <summary>Whether its caller takes back the requests that wait for room, because slots are about to move.</summary>
    public bool IsWithdrawing
    {
        get;
        set
        {
            field = value;
            Origin?.NoteWithdrawing();
        }
    }

    /// <summary>Whether all its requests are waiting reads, apart from long polls. No later request can then overtake those.</summary>
    public bool HasOnlyWaitingReads => _open?.Count(IsNoPoll) == WaitingReads?.CountOf(IsNoPoll);

    /// <summary>Whether there is room for what another read shows. A caller that is gone takes none, and must not be asked.</summary>
    public bool HasRoom => IsClosed || (_whole is null or { Count: 0 } && HasRoomForLongRead && _queues.HasRoom(sink));

    /// <summary>Whether the caller has taken enough of the replies before.</summary>
    public bool TakesReplies => IsClosed || sink.HasRoom;

    /// <summary>Whether a read may be answered now: none waits before it, and there is room.</summary>
    public bool MayAnswer => WaitingReads is null or { Count: 0 } && HasRoom;

    /// <summary>Takes the messages of the caller's channels; null if it can't listen to any.</summary>
    public IMessageSink? Subscriber { get; init; } = sink as IMessageSink;

    /// <summary>Whether the caller can listen to channels.</summary>
    public bool TakesMessages => Subscriber is not null;

    /// <summary>Where an exception that fails one of its requests is reported.</summary>
    public Incidents Incidents => router.Counts.Incidents;

    /// <summary>Whether the caller is gone: its replies are dropped.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Returns the bytes that wait in the sink, if the sink counts them nowhere else.</summary>
    public Func<long>? QueuedBytes { get; init; }

    /// <summary>Whether a large read must fail if it can't wait, because a later write forces it to run now.</summary>
    public bool IsSaturated => !IsClosed && _queues.IsSaturated(QueuedBytes?.Invoke() ?? 0);

    /// <summary>When the forwarding node or proxy was last found to be silent; negative if never. Its earlier waits are dropped.</summary>
    public long SilentAtMicros { get; private set; } = -1;

    private bool HasRoomForLongRead => LongReads < (isForwarder ? _queues.MaxForwardedLongReads : MaxLongReads);

    private ReplyPacer? Pacer => _pacer ??= sink is IBudgetedSink budgeted ? new ReplyPacer(this, sink, budgeted, router) : null;

    /// <summary>Whether a request is this engine's own, such as a step or a script's commit. A script belongs to its client.</summary>
    public bool IsInternal(Operation operation) => !IsCounted && !isForwarder && operation != Operation.Script;

    /// <summary>Records that the forwarding node or proxy is silent, here and at the other engines that have its requests.</summary>
    public void NoteSilent(long nowMicros)
    {
        SilentAtMicros = nowMicros;
        Origin?.NoteSilent();
    }

    /// <inheritdoc/>
    /// <exception cref="EngineFailedException">Routing threw an exception. It can reach the log, so no caller may continue.</exception>
    public void Submit(ReadOnlySpan<byte> requests)
    {
        try
        {
            if (Pacer?.Admit(requests) != false)
            {
                router.Route(this, requests);
            }
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            throw new EngineFailedException(failure);
        }
    }

    /// <summary>Submits the requests in a buffer. A huge one that has to wait keeps the buffer's array instead of a copy.</summary>
    public void SubmitAndClear(PooledBuffer requests)
    {
        Submit(requests.HandOver());
        requests.Clear();
    }

    /// <inheritdoc/>
    public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
    {
        Pacer?.ScriptStarted();
        router.Run(this, id, program, keys, timeoutMs);
        return true;
    }

    /// <inheritdoc/>
    public SlowRequest? FindSlow(ulong id) => _slow is not null && _slow.TryGetValue(id, out SlowRequest slow) ? slow : null;

    /// <inheritdoc/>
    public void Dispose()
    {
        _pacer?.Dispose();
        IsClosed = true;
        Origin?.Close();
        Origin = null;
    }

    /// <summary>
    /// The last entry that this session proposed to a partition in that term, if any: a later read of the session must see it.
    /// </summary>
    public LogIndex LastProposed(PartitionId partition, Term term)
    {
        if (partition.Value >= (uint)_lastProposed.Length)
        {
            return LogIndex.Zero;
        }

        EntryId last = _lastProposed[partition.Value];
        return last.Term == term ? last.Index : LogIndex.Zero;
    }

    /// <summary>Whether this session has proposed an entry to a partition, in any term, at a position after this one.</summary>
    public bool HasProposedAfter(PartitionId partition, LogIndex index) =>
        partition.Value < (uint)_lastProposed.Length && _lastProposed[partition.Value].Index > index;

    /// <summary>The client's forwarded requests to a partition.</summary>
    public ClientLine LineOf(PartitionId partition, int partitions)
    {
        if (_lines.Length < partitions)
        {
            Array.Resize(ref _lines, partitions);
        }

        return _lines[partition.Value] ??= new ClientLine();
    }

    /// <summary>The same if there are any; else null.</summary>
    public ClientLine? OpenLineOf(PartitionId partition) =>
        partition.Value < (uint)_lines.Length && _lines[partition.Value] is { First: not null } line ? line : null;

    /// <summary>Remembers a proposal.</summary>
    public void Proposed(PartitionId partition, EntryId id, int partitions)
    {
        if (_lastProposed.Length < partitions)
        {
            Array.Resize(ref _lastProposed, partitions);
        }

        _lastProposed[partition.Value] = id;
    }

    /// <summary>Of another node that forwards: which of its writes to a partition were taken.</summary>
    public ref ForwarderOrder OrderOf(PartitionId partition, int partitions)
    {
        if (_orders.Length < partitions)
        {
            Array.Resize(ref _orders, partitions);
        }

        return ref _orders[partition.Value];
    }

    /// <summary>A request came, and will be replied to.</summary>
    public void Asked(in Request request, long nowMicros)
    {
        if (IsCounted)
        {
            (_open ??= new(Buffers.SpareTables)).Add(request.Id, request.Operation, nowMicros);
        }
        else if (isForwarder)
        {
            (_openOfNode ??= new()).Add(request.Id);
        }
    }

    /// <summary>False if a request never arrived, or if its reply goes out before any that is added now.</summary>
    public bool MayOweReply(ulong id) => _open?.Contains(id) == true || _openOfNode?.MayContain(id) == true || _order?.Holds(id) == true;

    /// <summary>A counted request is carried out over several partitions from now on.</summary>
    public void BeginSteps(ulong id, long nowMicros) => _open?.BeginSteps(id, nowMicros);

    /// <summary>Gives the caller a message that it listens for.</summary>
    public void Tell(in PublishedMessage message)
    {
        if (!IsClosed)
        {
            Subscriber!.OnMessage(message);
        }
    }

    /// <inheritdoc cref="IMessageSink.OnMessageLost"/>
    public void OnMessageLost(bool isChannelKnown)
    {
        if (!IsClosed)
        {
            Subscriber!.OnMessageLost(isChannelKnown);
        }
    }

    /// <summary>Tells a caller that listens that the users have changed.</summary>
    public void TellOfUsers()
    {
        if (!IsClosed)
        {
            Subscriber!.OnUsersChanged();
        }
    }

    /// <summary>Adds a reply.</summary>
    public void Reply(in Reply reply)
    {
        Handover handover = Handover;
        Handover = default;
        if (_open is not null && _open.TryTake(reply.Id, out OpenRequest request))
        {
            router.Answered(this, request, handover, reply);
        }
        else
        {
            _openOfNode?.Remove(reply.Id);
            router.AnsweredNode(this, handover, reply);
        }

        if (IsClosed || _order?.TryTake(reply) == true)
        {
            return;
        }

        if (reply.Payload.Length < SharedArrays.MinBytes)
        {
            reply.Write(RoomFor(Api.Reply.HeaderBytes + reply.Payload.Length));
        }
        else
        {
            Pass(Replies.Encode(reply).Span);
        }
    }

    /// <summary>Hands a waiting read back. It is counted when it is sent again.</summary>
    public void Return(NodeId self, in PendingRequest read)
    {
        _ = _open!.TryTake(read.Id, out _);
        Pass(Replies.Encode(ReturnedRead.Of(self, read)).Span);
        read.Release();
    }

    /// <inheritdoc cref="ReplyPacer.TakeWaiting"/>
    public byte[][] TakeDelayed() => _pacer?.TakeWaiting() ?? [];

    /// <summary>Keeps the stages of a slow request until its reply is delivered.</summary>
    public void NoteSlow(ulong id, in SlowRequest slow)
    {
        if (!IsClosed && !isForwarder)
        {
            (_slow ??= []).TryAdd(id, slow);
        }
    }

    /// <summary>A read has seen its state, but its reply comes later. If another node forwarded it, its client's next replies wait.</summary>
    public void ReplyWillBeLate(in Request read)
    {
        if (ClientKey.Of(this, read) is { Tag: not 0 })
        {
            (_order ??= new ReplyOrder(this)).Reserve(read.Id);
        }
    }

    /// <summary>Adds encoded replies.</summary>
    public void Pass(ReadOnlySpan<byte> replies)
    {
        PooledBuffer room = RoomFor(replies.Length);
        if (replies.Length < SharedArrays.MinBytes)
        {
            room.Append(replies);
        }
        else
        {
            (_whole ??= new()).Enqueue((null, SharedArrays.Keep(replies)));
        }
    }

    /// <summary>A read took work besides copying its reply, in bytes that it went through.</summary>
    public void CountWork(long bytes) => _queues.CountWork(bytes);

    /// <summary>Answers a read that may be answered, or lets it wait until there is room: then it is answered by <paramref name="source"/> too.</summary>
    public void Answer(IReadSource source, in PendingRequest read)
    {
        if (!source.IsBlocked(read) && MayAnswer)
        {
            source.Answer(read);
        }
        else
        {
            _queues.Add(source, read);
        }
    }

    /// <summary>Whether the client of a write has a read that waits to be answered from a source.</summary>
    public bool HasReadsBefore(ulong writeId, IReadSource source) =>
        WaitingReads is { Count: > 0 } reads && reads.Has(ClientKey.TagOf(this, writeId), source);

    /// <summary>
    /// A write of this session is about to be applied: answers its client's earlier reads, whether there is room or not.
    /// </summary>
    public void AnswerBeforeWrite(ulong writeId, IReadSource source)
    {
        if (HasReadsBefore(writeId, source))
        {
            _queues.AnswerBeforeWrite(WaitingReads!, ClientKey.TagOf(this, writeId), source);
        }
    }

    /// <summary>Passes the gathered replies to the sink, piece by piece.</summary>
    public void Deliver()
    {
        while (_whole is { Count: > 0 })
        {
            (PooledBuffer? buffer, ReadOnlyMemory<byte> shared) = _whole.Dequeue();
            Deliver(buffer is null ? shared.Span : buffer.Written);
            buffer?.Clear();
        }

        // The sink may submit requests that are answered at once: those replies gather in another buffer, for the next delivery.
        PooledBuffer delivered = _replies;
        _replies = _spare ?? NewPiece();
        _spare = null;
        _hasReplies = false;
        Deliver(delivered.Written);
        delivered.Clear();
        _slow = null;
        _spare = delivered;
    }

    private static bool IsNoPoll(Operation operation) => operation is not (Operation.Await or Operation.AwaitAbsence or Operation.Changes);

    // Every connection has a session, so an idle one must keep little.
    private static PooledBuffer NewPiece() => new(leastBytes: 256, keptBytes: 512);

    private PooledBuffer RoomFor(int size)
    {
        if (!_hasReplies)
        {
            _hasReplies = true;
            router.HasReplies(this);
        }
        else if (_replies.Written.Length > 0 && _replies.Written.Length + size > PieceBytes)
        {
            (_whole ??= new()).Enqueue((_replies, default));
            _replies = NewPiece();
        }

        _queues.CountWork(size);
        _queues.UndeliveredBytes += size;
        return _replies;
    }

    private void Deliver(ReadOnlySpan<byte> replies)
    {
        _queues.UndeliveredBytes -= replies.Length;
        if (replies.Length > 0 && !IsClosed)
        {
            if (_pacer is { } pacer)
            {
                pacer.Deliver(replies);
            }
            else
            {
                sink.OnReplies(replies);
            }
        }
    }
}

/// <summary>Where sessions bring their requests.</summary>
internal interface IRequestRouter
{
    /// <summary>The reads of all sessions that wait for room for their replies.</summary>
    ConnectionQueues Replies { get; }

    /// <summary>The arrays that hold waiting requests.</summary>
    RequestBuffers Buffers { get; }

    /// <summary>The node's counters of requests and incidents.</summary>
    RequestCounts Counts { get; }

    /// <summary>Carries out or hands on each request of a sequence of encoded ones.</summary>
    void Route(EngineSession session, ReadOnlySpan<byte> requests);

    /// <summary>The partition that serves a read; null if it may use several.</summary>
    PartitionId? PartitionOfRead(in Request read);

    /// <summary>Runs a program on keys.</summary>
    void Run(EngineSession session, ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs);

    /// <summary>A session has its first undelivered reply.</summary>
    void HasReplies(EngineSession session);

    /// <summary>A session that is counted replies to a request. If it was slow, the session is notified.</summary>
    void Answered(EngineSession session, in OpenRequest request, in Handover handover, in Reply reply);

    /// <summary>A session replies to another node, or to a step of a transaction. If it was slow, the session is notified.</summary>
    void AnsweredNode(EngineSession session, in Handover handover, in Reply reply);
}
