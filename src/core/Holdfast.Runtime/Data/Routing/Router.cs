using System.Buffers;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Ordering;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// Brings each request to the leader of its partition: here, or on another node. A request that can't proceed waits in
/// <see cref="PartitionQueues"/>.
/// </summary>
internal sealed class Router : IRequestRouter
{
    public const string TooManyBytesWaiting = "too much request data is queued on this node; retry later";

    private readonly EngineOptions _options;
    private readonly RoutingTable _table;
    private readonly Admission _admission;
    private readonly ISystemGroup _systemGroup;
    private readonly SystemRequests _systemRequests;
    private readonly MessageHub _messages;
    private readonly CommitPublisher _publisher;
    private readonly RequestMetrics _metrics;
    private readonly RequestTimeouts _timeouts;
    private readonly ReplicaReadServer _replicaReads;
    private readonly EngineDispatcher? _otherEngines;
    private readonly BatchDispatcher _batches;
    private readonly ReadOnlyTransactions _spreadReads;
    private readonly PartitionAvailability _availability;
    private readonly ClientSessions _clients;
    private readonly List<EngineSession> _withReplies = [];
    private readonly List<EngineSession> _delivering = [];
    private readonly ReadPath _reads;
    private readonly WritePath _writes;
    private readonly Placeholders _placeholders;
    private SessionOpener? _sessionOpener;
    private long _nowMicros;
    private bool _wasUsed;

    /// <summary>Creates the router together with the components that submit requests of their own to it.</summary>
    public Router(RequestPathSetup setup, MessageHub messages, SystemRequests systemRequests)
    {
        (_options, _table, _admission, Counts) = (setup.Options, setup.Table, setup.Admission, setup.Counts);
        (_systemGroup, _systemRequests, _messages) = (setup.SystemGroup, systemRequests, messages);
        Queues = new PartitionQueues(_options, _table, Again);
        _clients = new ClientSessions(_table);
        Replies = new ConnectionQueues(_options.Budget.Replies, _options.Engines);
        _metrics = new RequestMetrics(_options, Counts, setup.LogTimes, setup.Clock);
        _timeouts = new RequestTimeouts(_options.Self, _table, Queues, Replies, ServerOf);
        _replicaReads = new ReplicaReadServer(_options, _table, this, setup.Clock);
        _otherEngines = setup.Outbox is { } outbox
            ? new EngineDispatcher(_options, _table, systemRequests, outbox, this, setup.Clock)
            : null;
        Forwarder = new Forwarder(_options, setup.Peers, _table, setup.Random, this, setup.Outbox, setup.Clock);
        _publisher = new CommitPublisher(this);
        _availability = new PartitionAvailability(_options.Self, _table, setup.Peers, setup.Clock, this);
        var services = ScriptServices.Of(setup, this, _publisher, _availability);
        Waiters = new ReplicaWaiters(_options, _table, Queues, _availability, Replies, Again, Release);
        Scripts = new ScriptRunner(services, Again);
        Transactions = new Coordinator(setup, this, Scripts, Again, _publisher);
        _spreadReads = new ReadOnlyTransactions(_options, _table, this, () => _nowMicros, Again);
        _batches = new BatchDispatcher(
            _options, _table, Counts, _spreadReads, Scripts, partition => _otherEngines?.Owns(partition) ?? true, Again);
        var room = new WriteRoom(setup, Queues);
        var proposer = new WriteProposer(setup, room, _publisher, Replies);
        _reads = new ReadPath(_table, Queues, _availability);
        _placeholders = new Placeholders(setup, Queues, proposer, Transactions, Scripts);
        _writes = new WritePath(setup, Queues, room, _availability, _placeholders, proposer, Transactions, Scripts);
    }

    /// <inheritdoc/>
    public RequestCounts Counts { get; }

    /// <summary>Sends requests to leaders on other nodes.</summary>
    public Forwarder Forwarder { get; }

    /// <summary>Coordinates the transactions whose home partition is led here.</summary>
    public Coordinator Transactions { get; }

    /// <summary>Runs scripts, or forwards them to the leader of their keys.</summary>
    public ScriptRunner Scripts { get; }

    /// <summary>The requests that wait for a leader, or for room.</summary>
    public PartitionQueues Queues { get; }

    /// <summary>Resumes the requests that wait at this engine's replicas.</summary>
    public ReplicaWaiters Waiters { get; }

    /// <summary>Null if the node has no other engines.</summary>
    public ProxySessions? ProxySessions => _otherEngines?.Sessions;

    /// <summary>How many requests are under way: here as of the last count, and to other nodes.</summary>
    public int RequestCount => _table.PendingCount + Queues.Count + Forwarder.Count + Replies.Count + Transactions.Count
        + Scripts.Count + _spreadReads.Count + _publisher.Count;

    /// <summary>Whether sessions have replies that <see cref="Deliver"/> has not given out, or reads that wait for the next turn alone.</summary>
    public bool HasUndelivered => _withReplies.Count > 0 || Replies.HasWork || _replicaReads.HasReplies || Scripts.HasWork
        || Scripts.IsPostponed || _spreadReads.HasWork || _clients.HasWork || Waiters.HasWork;

    /// <inheritdoc/>
    public ConnectionQueues Replies { get; }

    /// <inheritdoc/>
    public RequestBuffers Buffers { get; } = new();

    /// <summary>Opens a session for a client.</summary>
    public IRequestSession Open(IReplySink sink)
    {
        return new PipelinedSession(
            sink,
            ordered => new RoutedTarget(OpenFor(ordered), sink, _options, _table, _availability, _systemGroup, () => _nowMicros),
            _clients);

        EngineSession OpenFor(IReplySink replies) =>
            new(this, replies, isForwarder: false) { IsOrdered = true, Subscriber = sink as IMessageSink };
    }

    /// <inheritdoc/>
    public void Route(EngineSession session, ReadOnlySpan<byte> requests)
    {
        _wasUsed |= !requests.IsEmpty;
        var call = new LeaderRequest(session);
        ref readonly Request request = ref call.Request;
        while (Request.TryRead(requests, out call.Request, out int consumed) == OperationStatus.Done)
        {
            call.Encoded = requests[..consumed];
            (call.IsChecked, call.IsSpread) = (false, false);
            if (_admission.Buffers.MayExceedOthers(request) && RefuseForSmallerNode(session, request) is { } tooLarge)
            {
                session.Asked(request, _nowMicros);
                session.Refuse(_options.Self, request.Id, tooLarge.Code, tooLarge.Outcome, tooLarge.Detail);
            }
            else if (_otherEngines is null || !_otherEngines.TryDispatch(session, call.Encoded, request))
            {
                session.Asked(request, _nowMicros);
                uint timeout = request.TimeoutMs == 0 ? Limits.DefaultTimeoutMs : request.TimeoutMs;
                call.DeadlineMicros = _nowMicros + (timeout * 1000L);
                if (request.Operation is not (Operation.Batch or Operation.ReadBatch) || !_batches.TryTake(ref call))
                {
                    RouteOne(ref call);
                }
            }

            requests = requests[consumed..];
        }
    }

    /// <inheritdoc/>
    public void Run(EngineSession session, ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
    {
        _wasUsed = true;
        session.Asked(new Request { Id = id, Operation = Operation.Batch }, _nowMicros);
        if (_table.Layout is null)
        {
            RefuseUnformed(session, id);
            return;
        }

        Counts.Add(RequestStrategy.Computed);
        Scripts.SetTime(_nowMicros);
        long deadlineMicros = _nowMicros + ((timeoutMs == 0 ? Limits.DefaultTimeoutMs : timeoutMs) * 1000L);
        Scripts.Begin(new ScriptCall(session, id, program, keys, deadlineMicros));
    }

    /// <inheritdoc/>
    public PartitionId? PartitionOfRead(in Request read) =>
        read.Operation == Operation.Batch ? null
        : read.Operation.HasKey() ? _table.Layout?.PartitionOf(SlotHash.Of(read.Key, _table.PartitionBy))
        : read.Partition;

    /// <summary>Stops publishing messages, and tells the other nodes and the proxies that they have them all.</summary>
    public void CloseMessages()
    {
        _publisher.IsClosed = true;
        _messages.Announce(LinkState.Closed);
    }

    /// <summary>Whether a request was routed since the last call.</summary>
    public bool TakeWasUsed()
    {
        bool wasUsed = _wasUsed;
        _wasUsed = false;
        return wasUsed;
    }

    /// <inheritdoc/>
    public void HasReplies(EngineSession session) => _withReplies.Add(session);

    /// <inheritdoc/>
    public void Answered(EngineSession session, in OpenRequest request, in Handover handover, in Reply reply) =>
        _metrics.CountReply(session, request, handover, reply);

    /// <inheritdoc/>
    public void AnsweredNode(EngineSession session, in Handover handover, in Reply reply) =>
        _metrics.TimeReplyToNode(session, handover, reply);

    /// <summary>The engine's time, for the deadlines of what comes next.</summary>
    public void SetTime(long nowMicros)
    {
        _nowMicros = nowMicros;
        _table.Deadlines.Progress.SetTime(nowMicros);
        Replies.NowMicros = nowMicros;
        Forwarder.SetTime(nowMicros);
        Transactions.SetTime(nowMicros);
        Scripts.SetTime(nowMicros);
    }

    /// <summary>A turn of the engine begins: reads and replies that waited for it have room.</summary>
    public void BeginTurn()
    {
        Replies.BeginTurn();
        Replies.ReturnWithdrawn(_options.Self);
        Scripts.BeginTurn();
        _spreadReads.BeginTurn();
        Queues.ResumeAll(Resource.EarlierReads);
    }

    /// <summary>Passes the gathered replies to their sinks. Returns how many sessions got some.</summary>
    public int Deliver()
    {
        _replicaReads.ServeWaiting();

        // A sink may submit again, which may gather more replies: those go out with the next call.
        _delivering.AddRange(_withReplies);
        _withReplies.Clear();
        _delivering.ForEach(static session => session.Deliver());
        int answered = _delivering.Count;

        // Scripts run last, so that those which the replies have released share a round.
        _delivering.Clear();
        _clients.Update(_nowMicros, Scripts);
        answered += Scripts.Run() ? 1 : 0;
        Waiters.ResumeChanged();
        return answered;
    }

    /// <summary>Routes again what waits for a partition's leader: what was forwarded before goes first.</summary>
    public void Release(PartitionId partition)
    {
        Forwarder.SendAgain(partition, ServerOf(partition));
        Queues.Resume(partition);
    }

    /// <summary>Routes again all that waits for any leader: a hint may have changed.</summary>
    public void ReleaseAll()
    {
        _table.AllowRedirects();
        Waiters.ResumeAll();
        Forwarder.LookAgain(Release);
        Array.ForEach(Queues.Partitions, Release);
    }

    /// <summary>Fails every request whose deadline has passed.</summary>
    public void ExpireLate()
    {
        _timeouts.Expire(_nowMicros);
        _clients.ExpireLate();
    }

    /// <inheritdoc cref="PartitionAvailability.Update"/>
    public void UpdateAvailability() => _availability.Update();

    /// <summary>Routes a request again that another node, or a former leader here, did not carry out, or that waited.</summary>
    private void Again(PendingRequest pending)
    {
        if (pending.Awaits != Resource.None)
        {
            _placeholders.Resume(pending, _nowMicros);
            return;
        }

        pending.OfferBytes();
        RouteOne(pending.Session, pending.Bytes, pending.Decode(), pending.DeadlineMicros);
        pending.Release();
    }

    /// <summary>Routes a request that belongs to this engine.</summary>
    public void RouteOne(EngineSession session, ReadOnlySpan<byte> encoded, in Request request, long deadlineMicros)
    {
        var call = new LeaderRequest(session) { Request = request, Encoded = encoded, DeadlineMicros = deadlineMicros };
        RouteOne(ref call);
    }

    private void RouteOne(ref LeaderRequest call)
    {
        ref readonly Request request = ref call.Request;
        ReadOnlySpan<byte> encoded = call.Encoded;
        (EngineSession session, long deadlineMicros) = (call.Session, call.DeadlineMicros);
        if (request.Operation is (>= Operation.Publish and <= Operation.Listeners) or Operation.Broadcast)
        {
            // Also before the cluster is known: who listens then hears what is said later.
            _messages.Ask(session, request);
            return;
        }

        if (request.Operation == Operation.Probe)
        {
            Probes.Answer(_options.Self, session, request);
            return;
        }

        if (!TryLocate(call, out PartitionId partition, out Slot slot, out bool isSpread))
        {
            return;
        }

        if (_systemRequests.QueueFor(request.Operation) is { } queue)
        {
            queue.Add(PendingRequest.Keep(session, encoded, request, deadlineMicros));
            return;
        }

        PartitionReplica? replica = _table.LocalReplica(partition);
        replica?.HasLeaderRequests |= replica.IsLeader;
        bool isForAnyReplica = ReplicaReadServer.MayServe(request);
        if (isForAnyReplica && _replicaReads.TryRead(session, replica, encoded, request, partition, slot, deadlineMicros))
        {
            return;
        }

        // What a transaction asks for must not wait behind others: they may wait for the transaction.
        bool isOfTransaction = request.Operation.Row() is { IsStep: true } or { IsHandOver: true } || session.IsOfTransactions;
        bool waitsForKey = request.Operation is Operation.Await or Operation.AwaitAbsence;
        NodeId? server = session.IsForwarder ? null : ServerOf(partition);
        if (waitsForKey && replica is { Serves: true })
        {
            AwaitKey(call, replica, slot);
        }
        else if (isOfTransaction && replica is { Leads: true }
            && (replica.IsOpen || request.Operation is Operation.Finish or Operation.Resolve))
        {
            Execute(ref call, replica, slot, isSpread);
        }
        else if ((waitsForKey || (isForAnyReplica && ReplicaReadServer.IsPoll(request)) || isOfTransaction) && !session.IsForwarder)
        {
            // It may wait for seconds, so nothing else must wait behind it.
            var pending = PendingRequest.Keep(session, encoded, request, deadlineMicros);
            Forwarder.ForwardAside(server, partition, pending, StepRequest.IsLarge(request));
        }
        else if (FindMissing(call, partition, replica, server) is not Resource.None and Resource missing)
        {
            Queues.TryAdd(call, partition, missing);
        }
        else if (replica is not null && replica.Retries.Holds(session))
        {
            replica.Retries.AddLater(call.Keep());
        }
        else if (replica is { Serves: true } && Forwarder.TryEndForwarding(session, partition))
        {
            Execute(ref call, replica, slot, isSpread);
        }
        else if (replica is { Serves: true })
        {
            Queues.TryAdd(call, partition, Resource.Retries);
        }
        else if (server is { } leader)
        {
            // Reads that wait here for room must not see what the leader does next.
            if (replica is not null)
            {
                session.AnswerBeforeWrite(request.Id, replica);
            }

            Forward(PendingRequest.Keep(session, encoded, request, deadlineMicros), request, partition, leader, isSpread);
        }
        else
        {
            Queues.TryAdd(call, partition, Resource.Leader);
        }
    }

    private void AwaitKey(in LeaderRequest call, PartitionReplica replica, Slot slot)
    {
        // A new leader may be about to apply the hand-over that brings the key.
        if (replica.Machine.Slots.Contains(slot) || replica.AppliedTerm != replica.Raft.Term)
        {
            replica.Blocked.Await(call.Session, call.Encoded, call.Request, slot, _nowMicros, call.DeadlineMicros);
            if (replica.Locks.HasReleased)
            {
                Waiters.ResumeLater(replica);
            }
        }
        else
        {
            call.Session.RefuseMoved(_options.Self, call.Request.Id);
        }
    }

    /// <summary>The resource that a request must wait for before it is executed here, or forwarded.</summary>
    private Resource FindMissing(in LeaderRequest call, PartitionId partition, PartitionReplica? replica, NodeId? server)
    {
        EngineSession session = call.Session;
        if (replica is { HasLeftovers: true })
        {
            return Resource.Leader;
        }

        // A new leader holds its clients' requests until it has retried those that it had forwarded. Those may be waiting for a commit.
        if (session.IsForwarder || (session.IsOfCluster && replica is { Serves: true }))
        {
            return Resource.None;
        }

        if (Queues.HasClient(partition, session, call.Request))
        {
            return Resource.Turn;
        }

        // The requests in flight may be waiting for a woken client.
        bool isInternal = session.IsInternal(call.Request.Operation) || BlockedClients.RankOf(call.Request) != 0;
        Resource missing = Forwarder.FindMissing(partition, server, call.Encoded.Length, isInternal);
        return missing != Resource.None || isInternal ? missing : Queues.FindAwaited(partition, Forwarder.NeedsOf(call.Encoded.Length));
    }

    private void Execute(ref LeaderRequest call, PartitionReplica replica, Slot slot, bool isSpread)
    {
        (call.Replica, call.Slot, call.IsSpread) = (replica, slot, isSpread);
        if (call.Request.Operation.IsWrite())
        {
            _writes.Execute(call, _nowMicros);
        }
        else if (call.Request.Operation == Operation.Draft)
        {
            Scripts.Serve(call.Session, call.Replica, call.Request, call.DeadlineMicros);
        }
        else if (call.Request.Operation == Operation.LockKeys)
        {
            replica.Locks.Drafts.Accept(call.Session, call.Request, _nowMicros);
            Waiters.ResumeLater(replica);
        }
        else
        {
            _reads.Execute(call, _nowMicros);
        }
    }

    /// <summary>A request that is too large for a smaller node is refused where it enters, so that node never has to receive it.</summary>
    private Fault? RefuseForSmallerNode(EngineSession session, in Request request)
    {
        if (_table.Layout is not { } ranges || session.IsForwarder)
        {
            return null;
        }

        Operation operation = request.Operation;
        PartitionId partition = _table.PartitionOf(request);
        if (partition.Value >= ranges.Partitions)
        {
            return null;
        }

        if (operation == Operation.Script || (operation.IsWrite() && !session.IsOfCluster))
        {
            return _admission.Buffers.RefuseAtEntry(partition, request);
        }

        // A leader drops a frame that it has no memory for, and the request would time out.
        bool isForOneLeader = operation is Operation.Batch or Operation.Prepare or Operation.Query or Operation.ReadBatch
            or Operation.Draft;
        return isForOneLeader && ServerOf(partition) is { } leader
            ? _admission.Buffers.RefuseToSend(leader, request)
            : null;
    }

    private void Forward(in PendingRequest pending, in Request request, PartitionId partition, NodeId leader, bool isSpread)
    {
        ForwardKind kind = !request.Operation.IsWrite() ? ForwardKind.Read
            : _options.ForwardsInSessions && request.Session.IsNone && request.Token.IsEmpty ? ForwardKind.InSession
            : ForwardKind.Plain;
        if (kind == ForwardKind.InSession && Forwarder.LaneOf(partition) is var lane && lane.StartsSession(_nowMicros))
        {
            _sessionOpener ??= new SessionOpener(this, _table, _availability);
            _sessionOpener.OpenIfLong(pending, request, isSpread, lane, leader, _nowMicros);
        }

        _options.Bugs.FailurePoint?.Invoke();
        if (!Forwarder.TryForward(leader, partition, pending, kind, pending.Session.IsOrdered && !isSpread && ClientKey.IsOrdered(request)))
        {
            Queues.Add(partition, pending, Resource.Leader);
        }
    }

    private bool TryLocate(in LeaderRequest call, out PartitionId partition, out Slot slot, out bool isSpread)
    {
        ref readonly Request request = ref call.Request;
        EngineSession session = call.Session;
        (partition, slot, isSpread) = (request.Partition, default, call.IsSpread);
        if (_table.Layout is not { } ranges)
        {
            RefuseUnformed(session, request.Id);
            return false;
        }

        if ((request.IsInOrder || request.Follows is not null || request.Operation == Operation.ReleaseResults)
            && !session.IsForwarder)
        {
            session.Refuse(_options.Self, request.Id, FaultCode.BadRequest, Outcome.NotApplied,
                "only cluster nodes can set the in-order flag on a request, or release results");
            return false;
        }

        if (request.Operation.Row().IsStep && !session.IsForwarder && !session.IsOfTransactions)
        {
            session.Refuse(
                _options.Self, request.Id, FaultCode.BadRequest, Outcome.NotApplied, "only nodes can send two-phase commit requests");
            return false;
        }

        if (RefusesPartition(session, request, ranges))
        {
            return false;
        }

        if (request.Operation.Row().IsHandOver && !session.IsOfCluster)
        {
            session.Refuse(_options.Self, request.Id, FaultCode.BadRequest, Outcome.NotApplied, "only nodes can hand over slots");
            return false;
        }

        // This node makes a ReadBatch only from a batch that it has checked, and refuses a client's (see BatchDispatcher).
        bool isChecked = call.IsChecked || (request.Operation == Operation.ReadBatch && !session.IsForwarder);
        if (!isChecked
            && RequestCheck.Refuse(request, ranges, _table.PartitionBy, _table.MaxValueBytesFor(request), out isSpread) is { } fault)
        {
            session.Refuse(_options.Self, request.Id, fault.Code, Outcome.NotApplied, fault.Detail);
            return false;
        }

        if (!session.IsOfCluster && RequestCheck.IsScriptRequest(request))
        {
            // They name the user that they are for, and nobody has checked their keys against the sender's rights.
            session.Refuse(_options.Self, request.Id, FaultCode.BadRequest, Outcome.NotApplied, "only nodes can forward scripts");
            return false;
        }

        if (RequestCount >= _options.MaxPendingRequests)
        {
            RefuseOverloaded(session, request.Id, "too many requests are queued on this node; retry later", 100);
            return false;
        }

        if (request.Operation.HasKey())
        {
            slot = SlotHash.Of(request.Key, _table.PartitionBy);
            partition = request.Binding == Binding.None ? ranges.PartitionOf(slot) : request.Partition;
#if !SHIPPING
            if (isSpread && _options.Bugs.ChangesHomes && _table.LocalReplicas.FirstOrDefault(static led => led.Serves) is { } home)
            {
                partition = home.Group.Partition;
            }
#endif
        }

        return true;
    }

    private bool RefusesPartition(EngineSession session, in Request request, SlotLayout layout)
    {
        bool isBound = request.Binding != Binding.None;
        if (request.Partition.Value >= layout.Partitions && (isBound || request.SlotVersion is not null || session.IsForwarder))
        {
            // The sender has a newer map.
            FaultCode fault = session.IsForwarder ? FaultCode.NoLeader : FaultCode.Moved;
            session.Refuse(_options.Self, request.Id, fault, Outcome.NotApplied, "there is no such partition on this node yet", 20);
            return true;
        }

        if (!isBound && !request.Session.IsNone && layout.Version > 0 && request.Operation.HasKey() && !session.IsOfCluster)
        {
            const string Detail = "the cluster was resized; update the client to version 0.5 or later";
            session.Refuse(_options.Self, request.Id, FaultCode.Unsupported, Outcome.NotApplied, Detail);
            return true;
        }

        return false;
    }

    /// <summary>Who would carry a request out now, as far as is known.</summary>
    public NodeId? ServerOf(PartitionId partition) =>
        _table.LocalReplica(partition) is { Serves: true } ? _options.Self
        : _table.NodeToAsk(partition) is { } leader && leader != _options.Self ? leader
        : null;

    private void RefuseOverloaded(EngineSession session, ulong id, string detail, uint retryAfterMs) =>
        session.Refuse(_options.Self, id, FaultCode.Overloaded, Outcome.NotApplied, detail, retryAfterMs);

    private void RefuseUnformed(EngineSession session, ulong id) =>
        session.Refuse(_options.Self, id, FaultCode.Starting, Outcome.NotApplied, "the node has not joined its cluster yet", 200);
}
