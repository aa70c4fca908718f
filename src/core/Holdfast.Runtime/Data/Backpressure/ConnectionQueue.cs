using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>The state that answers reads.</summary>
internal interface IReadSource
{
    /// <summary>Answers a read from the state as it is now, and releases it.</summary>
    void Answer(in PendingRequest read);

    /// <summary>Whether a transaction has locked a key of the read since it arrived. It then keeps its place in the queue.</summary>
    bool IsBlocked(in PendingRequest read);
}

/// <summary>A read that waits for room for its reply.</summary>
internal readonly record struct WaitingRead(IReadSource Source, PendingRequest Request)
{
    public ushort Client => ClientKey.TagOf(Request.Session, Request.Id);

    public bool IsOf(ushort client, IReadSource source) => Client == client && Source == source;
}

/// <summary>The reads of one connection that wait for room, in order. <see cref="ConnectionQueues"/> adds and takes them.</summary>
internal sealed class ConnectionQueue(EngineSession session)
{
    private readonly Queue<WaitingRead> _reads = new();

    // Every forwarded write looks for earlier reads of its client.
    private readonly Dictionary<ushort, int> _countByClient = [];

    public EngineSession Session => session;

    public int Count => _reads.Count;

    /// <summary>The oldest read. There must be one.</summary>
    public WaitingRead First => _reads.Peek();

    /// <summary>Whether it has a place among the queues that take turns.</summary>
    public bool IsListed { get; set; }

    public bool Has(ushort client, IReadSource source) =>
        _countByClient.ContainsKey(client) && _reads.Any(read => read.IsOf(client, source));

    public int CountOf(Predicate<Operation> match) => _reads.Count(read => match(read.Request.Operation));

    public void Add(in WaitingRead read)
    {
        _reads.Enqueue(read);
        CollectionsMarshal.GetValueRefOrAddDefault(_countByClient, read.Client, out _)++;
    }

    public WaitingRead Take()
    {
        WaitingRead read = _reads.Dequeue();
        if (--_countByClient[read.Client] == 0)
        {
            _countByClient.Remove(read.Client);
        }

        return read;
    }

    /// <summary>Moves the matching reads to a list, in order. Returns their number.</summary>
    public int Take(Predicate<WaitingRead> match, List<PendingRequest> taken)
    {
        int before = Count;
        for (int remaining = before; remaining > 0; remaining--)
        {
            WaitingRead read = Take();
            if (match(read))
            {
                taken.Add(read.Request);
            }
            else
            {
                Add(read);
            }
        }

        return before - Count;
    }
}
