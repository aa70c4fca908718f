using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// One queue per partition, for the requests that lack a <see cref="Resource"/> (docs/adr/0072). The life of such a request:
/// <list type="number">
/// <item>The <see cref="Router"/> or the <see cref="WritePath"/> finds that a resource is used up, that others already wait for it
/// (<see cref="FindAwaited"/>), or that an earlier request of the client waits (<see cref="HasClient"/>).</item>
/// <item><see cref="TryAdd"/> queues the request and names the resource. If too many bytes wait, it refuses the request, or sends it back
/// to the node that forwarded it.</item>
/// <item><see cref="Resume"/> routes it again from the start: after entries were applied, when a leader or a window is available, and
/// every 50 ms. It is skipped while an earlier request of its client, or for its resource, has to wait again.</item>
/// <item>At its deadline, <see cref="TakeLate"/> hands it out to be failed.</item>
/// </list>
/// Invariants:
/// <list type="bullet">
/// <item>A client's requests leave in the order of their arrival. Those that wait at the replica, for a lock or a retry, are older than
/// those here, and come back through <see cref="RouteAhead"/>.</item>
/// <item>A request never waits behind one of another client that needs something else. So a deletion passes the writes that wait for
/// evictions, and a script's commit passes the scripts that wait for it.</item>
/// <item>A request waits for a leader only on the node of its client.</item>
/// </list>
/// </summary>
/// <param name="options">Has the limits.</param>
/// <param name="table">Knows the leaders.</param>
/// <param name="route">Routes a request again.</param>
internal sealed class PartitionQueues(EngineOptions options, RoutingTable table, Action<PendingRequest> route)
{
    /// <summary>All partitions of the engine compete for these.</summary>
    private const Resource OfEngine = Resource.LogMemory | Resource.ReplyMemory;

    /// <summary>If one request lacks one of these, so do the later ones.</summary>
    private const Resource Shared = OfEngine | ForForwarding | Resource.Space | Resource.LocalLog | Resource.ForwardedLog;

    private const Resource ForForwarding = Resource.Leader | Resource.Window | Resource.Connection;

    private readonly Dictionary<PartitionId, PartitionQueue> _queues = [];

    // While a partition's requests are routed again, its queue has only those that are older than the current one.
    private (PartitionId Partition, PartitionQueue? Later)? _resuming;
    private PartitionQueue? _spare;
    private long _localBytes;
    private long _forwardedBytes;
    private long _lastTicket;
    private bool _hasApplied;

    /// <summary>How many requests wait.</summary>
    public int Count { get; private set; }

    /// <summary>A copy of the partitions that have waiting requests.</summary>
    public PartitionId[] Partitions => [.. _queues.Keys];

    // The senders' windows don't bound the sum.
    private long MaxForwardedBytes => options.Budget.Bytes / 32 / options.PartitionEngines;

    /// <summary>Whether a request must wait because an earlier one of its client does.</summary>
    public bool HasClient(PartitionId partition, EngineSession session, in Request request) =>
        Count > 0 && _queues.TryGetValue(partition, out PartitionQueue? queue) && queue.Has(ClientOf(session, request));

    /// <summary>Those of some resources that earlier requests wait for.</summary>
    public Resource FindAwaited(PartitionId partition, Resource needed) => Count == 0 ? Resource.None : AwaitedBefore(partition, needed);

    /// <summary>Whether any request of a partition waits for a resource, even a later one.</summary>
    public bool IsContended(PartitionId partition, Resource resource) => FindAwaited(partition, resource) != Resource.None
        || (IsResuming(partition) && _resuming!.Value.Later?.Awaited.HasFlag(resource) == true);

    /// <summary>Whether the request that is being routed has waited before, here or at the replica.</summary>
    public bool IsResuming(PartitionId partition) => _resuming?.Partition == partition;

    /// <summary>Queues a request. False if it was refused or sent back instead.</summary>
    public bool TryAdd(in LeaderRequest call, PartitionId partition, Resource awaits, bool hasPriority = false)
    {
        EngineSession session = call.Session;
        bool isFull = session.IsForwarder ? _forwardedBytes >= MaxForwardedBytes : _localBytes >= options.MaxHeldBytes;
        bool isRefused = isFull && !IsResuming(partition) && MayRefuse(call, awaits);
        if (session.IsForwarder && (awaits == Resource.Leader || (isRefused && call.Request.IsInOrder)))
        {
            SendBack(session, call.Request, partition);
            return false;
        }

        if (isRefused)
        {
            session.Refuse(options.Self, call.Request.Id, FaultCode.Overloaded, Outcome.NotApplied, Router.TooManyBytesWaiting, 100);
            return false;
        }

        Add(partition, call.Keep(), awaits, hasPriority);
        return true;
    }

    /// <summary>Queues a request, however many wait. The engine's own requests have priority, as others wait for them.</summary>
    public void Add(PartitionId partition, in PendingRequest request, Resource awaits, bool hasPriority = false)
    {
        EngineSession session = request.Session;
        Invariant.Require(awaits != Resource.None, "a waiting request names what it waits for");
        Invariant.Require(!session.IsForwarder || (awaits & ForForwarding) == Resource.None, "a request is forwarded only once");
        hasPriority |= session.IsInternal(request.Operation);
        QueueOf(partition).Add(new QueuedRequest(request, ClientOf(session, request.Decode()), awaits, hasPriority));
        AddToTotals(request, 1);
    }

    /// <summary>Makes the forwarding node send a request again, to the leader as this node knows it.</summary>
    public void SendBack(EngineSession session, in Request request, PartitionId partition)
    {
        if (request.IsInOrder && IsResuming(partition))
        {
            // It was accepted when it began to wait. The writes that follow it must now be sent back too.
            session.OrderOf(partition, table.Layout!.Partitions).RewindTo(request.Session);
        }

        // A leader that is transferring its leadership knows its successor first.
        NodeId? leader = table.LocalReplica(partition)?.Raft.TransferTarget?.Node ?? table.LeaderOf(partition);
        session.RefuseNotLeader(options.Self, request.Id, leader, "this node does not lead the partition");
    }

    /// <summary>Routes the requests of a partition again, except those behind one that still has to wait.</summary>
    public void Resume(PartitionId partition)
    {
        if (_queues.ContainsKey(partition))
        {
            Rebuild(partition, older: [], route, static (earlier, entry) =>
                earlier is null || !(earlier.Has(entry.Client) || (earlier.Awaited & entry.Awaits & Shared) != Resource.None));
        }
    }

    /// <summary>Resumes the partitions that wait for a resource.</summary>
    public void ResumeAll(Resource freed)
    {
        if (Count > 0)
        {
            ResumeInTurns(freed, freedByOwnEntries: Resource.None);
        }
    }

    /// <summary>A partition has applied entries, which frees room.</summary>
    public void OnApplied(PartitionId partition)
    {
        if (Count > 0)
        {
            _hasApplied = true;
            _queues.GetValueOrDefault(partition)?.HasApplied = true;
        }
    }

    /// <summary>Resumes the partitions that may have room since <see cref="OnApplied"/>.</summary>
    public void ResumeAfterApply()
    {
        if (_hasApplied)
        {
            _hasApplied = false;
            ResumeInTurns(OfEngine | Resource.PieceMemory | Resource.CoordinationMemory, ~(ForForwarding | Resource.Turn));
        }
    }

    /// <summary>Routes requests that are older than the waiting ones. If they have to wait, they do so at the front.</summary>
    public void RouteAhead(PartitionId partition, IReadOnlyList<PendingRequest> older, Action<PendingRequest> routeOlder) =>
        Rebuild(partition, older, routeOlder, leaves: null);

    /// <summary>Removes the requests of a partition whose deadline has passed, and calls <paramref name="fail"/> for each.</summary>
    public void TakeLate(PartitionId partition, long nowMicros, Action<PendingRequest> fail) =>
        Rebuild(partition, older: [], fail, (_, entry) => entry.Request.DeadlineMicros <= nowMicros);

    // The engine's own sessions are shared by many clients. A forwarding node tags the requests that have an order.
    private static ClientKey? ClientOf(EngineSession session, in Request request) =>
        session.IsOfCluster ? ClientKey.Of(session, request) : new ClientKey(session, Tag: 0);

    /// <summary>
    /// Some forwarded requests must wait here. Later requests could overtake the retry of a read, or of a write without a number. A write
    /// behind reads would come back behind their copies, again and again. And the last step of a transaction frees locks.
    /// </summary>
    private static bool MayRefuse(in LeaderRequest call, Resource awaits) => call.Session.IsForwarder
        ? call.Request.Operation.IsWrite() && !call.CannotBeSentBack && awaits != Resource.EarlierReads
            && call.Request.Operation is not (Operation.Finish or Operation.Resolve)
        : !call.Session.IsInternal(call.Request.Operation);

    private Resource AwaitedBefore(PartitionId partition, Resource needed)
    {
        Resource awaited = _queues.GetValueOrDefault(partition)?.Awaited ?? Resource.None;
        if ((needed & OfEngine) != Resource.None && !IsResuming(partition))
        {
            foreach (PartitionQueue other in _queues.Values)
            {
                awaited |= other.Awaited & OfEngine;
            }
        }

        return awaited & needed;
    }

    /// <summary>The partition that has waited longest since it last made progress goes first.</summary>
    private void ResumeInTurns(Resource freed, Resource freedByOwnEntries)
    {
        PartitionId[] partitions =
        [
            .. from pair in _queues
               where (pair.Value.Awaited & (pair.Value.HasApplied ? freed | freedByOwnEntries : freed)) != Resource.None
               orderby pair.Value.Ticket
               select pair.Key,
        ];
        Array.ForEach(partitions, Resume);
    }

    /// <summary>
    /// Sets a partition's queue aside, and builds a new one in order: from the older requests, and then from the entries of the old queue.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="older">Requests that go to <paramref name="take"/> first.</param>
    /// <param name="take">Takes a request, and may queue it again.</param>
    /// <param name="leaves">Whether an entry goes to <paramref name="take"/>, given the new queue so far. If null, none does.</param>
    private void Rebuild(
        PartitionId partition,
        IReadOnlyList<PendingRequest> older,
        Action<PendingRequest> take,
        Func<PartitionQueue?, QueuedRequest, bool>? leaves)
    {
        (PartitionId, PartitionQueue?)? outer = _resuming;
        _queues.Remove(partition, out PartitionQueue? later);
        _resuming = (partition, later);
        foreach (PendingRequest request in older)
        {
            take(request);
        }

        if (later is not null && (leaves is not null || !_queues.TryAdd(partition, later)))
        {
            int before = later.Count;
            while (later.TryTake(out QueuedRequest entry))
            {
                if (leaves?.Invoke(_queues.GetValueOrDefault(partition), entry) == true)
                {
                    AddToTotals(entry.Request, -1);
                    take(entry.Request);
                }
                else
                {
                    QueueOf(partition).Add(entry);
                }
            }

            if (_queues.TryGetValue(partition, out PartitionQueue? rebuilt) && rebuilt.Count >= before)
            {
                rebuilt.Ticket = later.Ticket;
            }

            later.Clear();
            _spare = Count > 0 ? later : null;
        }

        _resuming = outer;
        Invariant.Require(outer is not null || (Count == 0) == (_queues.Count == 0), "every waiting request is in a queue");
        Invariant.Require(Count > 0 || (_localBytes, _forwardedBytes) == (0, 0), "only waiting requests count toward the limits");
    }

    private PartitionQueue QueueOf(PartitionId partition)
    {
        if (!_queues.TryGetValue(partition, out PartitionQueue? queue))
        {
            (queue, _spare) = (_spare ?? new PartitionQueue(), null);
            queue.Ticket = ++_lastTicket;
            _queues.Add(partition, queue);
        }

        return queue;
    }

    private void AddToTotals(in PendingRequest request, int sign)
    {
        Count += sign;
        (request.Session.IsForwarder ? ref _forwardedBytes : ref _localBytes) += sign * request.Length;
    }
}
