using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>A request that took long, and where its time went. Times are in µs; a stage that it didn't have, or that can't be told, is zero.</summary>
public readonly record struct SlowRequest
{
    /// <summary>Its number, unique since the node started.</summary>
    public long Id { get; init; }

    /// <summary>When it was answered, in ms since the Unix epoch.</summary>
    public long UnixMs { get; init; }

    /// <summary>What it asked.</summary>
    public Operation Operation { get; init; }

    /// <summary>The partition that answered.</summary>
    public PartitionId Partition { get; init; }

    /// <summary>The node that answered.</summary>
    public NodeId ServedBy { get; init; }

    /// <summary>Whether another node asked, on behalf of its client or for a transaction over partitions.</summary>
    public bool IsOfNode { get; init; }

    /// <summary>From when the node had it until it answered.</summary>
    public long Micros { get; init; }

    /// <summary>Until it was proposed, sent on, or taken up as a transaction: it waited for a leader, for room or for a key.</summary>
    public long Queued { get; init; }

    /// <summary>From then until the log's batch went to this node's disk.</summary>
    public long Log { get; init; }

    /// <summary>Until that batch was on the disk.</summary>
    public long Disk { get; init; }

    /// <summary>Until a majority had it, as far as that took longer.</summary>
    public long Majority { get; init; }

    /// <summary>Until another node had answered.</summary>
    public long Elsewhere { get; init; }

    /// <summary>Until all partitions had prepared, decided and carried out their parts.</summary>
    public long Steps { get; init; }

    /// <summary>The stages that it had, by name.</summary>
    public IEnumerable<(string Name, long Micros)> Stages =>
        ((ReadOnlySpan<(string, long)>)[("queued", Queued), ("log", Log), ("disk", Disk), ("majority", Majority), ("other-node", Elsewhere), ("steps", Steps)])
            .ToArray().Where(static stage => stage.Item2 > 0);
}

/// <summary>The last requests that took long. Any thread may write, which allocates nothing, and read.</summary>
public sealed class SlowRequests
{
    /// <summary>How many are kept.</summary>
    public const int Capacity = 128;

    /// <summary>What counts as long until somebody says otherwise: what Redis logs.</summary>
    public const long DefaultThresholdMicros = 10_000;

    private readonly SlowRequest[] _ring = new SlowRequest[Capacity];
    private long _threshold = DefaultThresholdMicros;

    // Odd while an entry is written: a reader that saw that, or another number afterwards, looks again.
    private long _version;
    private long _next;

    /// <summary>From how many µs on a request is kept; negative: none is.</summary>
    public long ThresholdMicros
    {
        get => Volatile.Read(ref _threshold);
        set => Volatile.Write(ref _threshold, value);
    }

    /// <summary>Whether a request that took so long is kept.</summary>
    public bool Keeps(long micros) => ThresholdMicros is >= 0 and var threshold && micros >= threshold;

    /// <summary>Keeps one, under the next number.</summary>
    public void Add(in SlowRequest request)
    {
        long even;
        do
        {
            even = Volatile.Read(ref _version) & ~1L;
        }
        while (Interlocked.CompareExchange(ref _version, even + 1, even) != even);

        _ring[_next % Capacity] = request with { Id = _next };
        _next++;
        Volatile.Write(ref _version, even + 2);
    }

    /// <summary>Those that are kept, the newest first.</summary>
    public SlowRequest[] ToArray()
    {
        while (true)
        {
            long version = Volatile.Read(ref _version);
            long next = Volatile.Read(ref _next);
            var copy = (SlowRequest[])_ring.Clone();
            Interlocked.MemoryBarrier();
            if (version % 2 == 0 && Volatile.Read(ref _version) == version)
            {
                return [.. copy.Take((int)Math.Min(next, Capacity)).OrderByDescending(static request => request.Id)];
            }
        }
    }
}
