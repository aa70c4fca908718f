using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// The requests that wait at this node until they can be executed or forwarded (docs/adr/0016). Each partition has a main queue. A large
/// request that has to wait at its front moves to a second queue, so that it delays only other large ones and its own client.
/// </summary>
/// <param name="largeBytes">The size from which a request is large.</param>
internal sealed class HeldRequests(int largeBytes)
{
    private readonly Dictionary<PartitionId, Queues> _partitions = [];
    private Line? _released;
    private Queues? _passed;

    /// <summary>How many wait.</summary>
    public int Count { get; private set; }

    /// <summary>How many bytes they take.</summary>
    public long Bytes { get; private set; }

    /// <summary>A copy of the partitions that have waiting requests.</summary>
    public PartitionId[] Partitions => [.. _partitions.Keys];

    /// <summary>The session whose order a request has to keep. Null for scripts and their commits, where many clients share one.</summary>
    public static EngineSession? ClientOf(EngineSession session, in Request request) =>
        session.IsOfCluster && RequestCheck.IsScriptRequest(request) ? null : session;

    /// <summary>Whether requests of a partition wait.</summary>
    public bool Has(PartitionId partition) => _partitions.ContainsKey(partition) || _passed?.Main.Partition == partition;

    /// <summary>Whether a request has to wait behind others.</summary>
    public bool HasBefore(PartitionId partition, EngineSession? client, long bytes) =>
        _partitions.TryGetValue(partition, out Queues? queues) && _released != queues.Large
        && (!IsPastMain(queues) || (queues.Large.Count > 0 && BelongsToLarge(queues, client, bytes)));

    /// <summary>Whether a request that is added now has waited before, here or at the replica.</summary>
    public bool HasWaited(PartitionId partition) => IsReleased(partition) || _passed?.Main.Partition == partition;

    /// <summary>Queues a request behind the others. One that was just released keeps its place.</summary>
    public void Add(PartitionId partition, in PendingRequest request)
    {
        if (!_partitions.TryGetValue(partition, out Queues? queues))
        {
            queues = new Queues(partition);
            _partitions.Add(partition, queues);
        }

        var held = new Held(request, ClientOf(request.Session, request.Decode()));
        bool isLarge = _released == queues.Large || (IsPastMain(queues) && BelongsToLarge(queues, held.Client, request.Length));
        Put(isLarge ? queues.Large : queues.Main, held);
    }

    /// <summary>Gives the requests of a partition to <paramref name="route"/>, until the first of each queue has to wait again.</summary>
    public void Release(PartitionId partition, Action<PendingRequest> route)
    {
        if (!_partitions.TryGetValue(partition, out Queues? queues))
        {
            return;
        }

        Invariant.Require(_released is null, "the requests of one partition are released at a time");

        // The queues compete for the room in a leader's log, so they take turns to go first.
        (Line first, Line second) = queues.IsTurnOfLarge ? (queues.Large, queues.Main) : (queues.Main, queues.Large);
        int before = Count;
        Release(first, route);
        queues.IsTurnOfLarge ^= Count < before;
        Release(second, route);
        RemoveIfEmpty(queues);
    }

    /// <summary>Calls <paramref name="route"/> for requests that are older than the waiting ones, and so don't queue behind them.</summary>
    public void RouteAhead(PartitionId partition, IReadOnlyList<PendingRequest> older, Action<PendingRequest> route)
    {
        Queues? outer = _passed;
        _partitions.Remove(partition, out Queues? later);
        _passed = later;
        foreach (PendingRequest request in older)
        {
            route(request);
        }

        _passed = outer;
        if (later is not null && !_partitions.TryAdd(partition, later))
        {
            _partitions[partition].IsTurnOfLarge = later.IsTurnOfLarge;
            while (later.Large.Count + later.Main.Count > 0)
            {
                Add(partition, Take(later.Large.Count > 0 ? later.Large : later.Main).Request);
            }
        }
    }

    /// <summary>Takes the requests of a partition that match. Those of each client are in order.</summary>
    public PendingRequest[] TakeAll(PartitionId partition, Predicate<PendingRequest> match)
    {
        if (!_partitions.TryGetValue(partition, out Queues? queues))
        {
            return [];
        }

        var taken = new List<PendingRequest>();
        TakeAll(queues.Large, match, taken);
        TakeAll(queues.Main, match, taken);
        RemoveIfEmpty(queues);
        return [.. taken];
    }

    private bool IsReleased(PartitionId partition) => _released?.Partition == partition;

    // Only such a request may enter the queue of large ones. A client's requests there are thus older than those in the main queue.
    private bool IsPastMain(Queues queues) => _released == queues.Main || queues.Main.Count == 0;

    private bool BelongsToLarge(Queues queues, EngineSession? client, long bytes) => bytes >= largeBytes || queues.Large.Has(client);

    private void Release(Line line, Action<PendingRequest> route)
    {
        _released = line;
        for (bool goesOn = line.Count > 0; goesOn; goesOn = line is { WasPutBack: false, Count: > 0 })
        {
            route(Take(line).Request);
        }

        _released = null;
    }

    private void TakeAll(Line line, Predicate<PendingRequest> match, List<PendingRequest> taken)
    {
        for (int remaining = line.Count; remaining > 0; remaining--)
        {
            Held held = Take(line);
            if (match(held.Request))
            {
                taken.Add(held.Request);
            }
            else
            {
                Put(line, held);
            }
        }
    }

    private void Put(Line line, in Held held)
    {
        line.Add(held, atFront: line == _released);
        Count++;
        Bytes += held.Request.Length;
    }

    private Held Take(Line line)
    {
        Held held = line.Take();
        Count--;
        Bytes -= held.Request.Length;
        return held;
    }

    private void RemoveIfEmpty(Queues queues)
    {
        if (queues.Main.Count + queues.Large.Count == 0 && !IsReleased(queues.Main.Partition))
        {
            _partitions.Remove(queues.Main.Partition);
        }
    }

    private readonly record struct Held(PendingRequest Request, EngineSession? Client);

    private sealed class Queues(PartitionId partition)
    {
        public Line Main { get; } = new(partition, countsClients: false);

        public Line Large { get; } = new(partition, countsClients: true);

        public bool IsTurnOfLarge { get; set; }
    }

    private sealed class Line(PartitionId partition, bool countsClients)
    {
        private readonly Queue<Held> _rest = [];
        private readonly Dictionary<EngineSession, int>? _clients = countsClients ? [] : null;
        private Held? _first;

        public PartitionId Partition => partition;

        public int Count => _rest.Count + (WasPutBack ? 1 : 0);

        public bool WasPutBack => _first is not null;

        public bool Has(EngineSession? client) => client is not null && _clients!.ContainsKey(client);

        public void Add(in Held held, bool atFront)
        {
            if (atFront)
            {
                Invariant.Require(_first is null, "one request is released at a time");
                _first = held;
            }
            else
            {
                _rest.Enqueue(held);
            }

            AddToCount(held.Client, 1);
        }

        public Held Take()
        {
            Held held = _first ?? _rest.Dequeue();
            _first = null;
            AddToCount(held.Client, -1);
            return held;
        }

        private void AddToCount(EngineSession? client, int change)
        {
            if (client is not null && _clients is not null && (_clients[client] = _clients.GetValueOrDefault(client) + change) == 0)
            {
                _clients.Remove(client);
            }
        }
    }
}
