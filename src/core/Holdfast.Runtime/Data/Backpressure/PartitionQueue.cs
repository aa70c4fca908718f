using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>An entry of a <see cref="PartitionQueue"/>. <paramref name="Client"/> is null if the request has no order to keep.</summary>
internal readonly record struct QueuedRequest(PendingRequest Request, ClientKey? Client, Resource Awaits, bool HasPriority);

/// <summary>The waiting requests of one partition. It is filled, emptied and cleared in that order, so its sets only grow.</summary>
internal sealed class PartitionQueue
{
    private readonly Queue<QueuedRequest> _withPriority = new();
    private readonly Queue<QueuedRequest> _others = new();
    private readonly HashSet<ClientKey> _clients = [];

    public int Count => _withPriority.Count + _others.Count;

    /// <summary>All that its requests wait for.</summary>
    public Resource Awaited { get; private set; }

    /// <summary>Whether the partition has applied entries since the requests were tried.</summary>
    public bool HasApplied { get; set; }

    /// <summary>Queues with lower tickets are resumed first.</summary>
    public long Ticket { get; set; }

    public bool Has(ClientKey? client) => client is { } key && _clients.Contains(key);

    /// <summary>Only a client's first request keeps its resource and priority, so the others can't pass it.</summary>
    public void Add(QueuedRequest entry)
    {
        if (entry.Client is { } client && !_clients.Add(client))
        {
            entry = entry with { Awaits = Resource.Turn, HasPriority = false };
        }

        (entry.HasPriority ? _withPriority : _others).Enqueue(entry);
        Awaited |= entry.Awaits;
    }

    public bool TryTake(out QueuedRequest entry) => _withPriority.TryDequeue(out entry) || _others.TryDequeue(out entry);

    /// <summary>Prepares an emptied queue for reuse.</summary>
    public void Clear()
    {
        _clients.Clear();
        (Awaited, HasApplied) = (Resource.None, false);
    }
}
