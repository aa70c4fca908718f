namespace Holdfast.Backup.Taking;

/// <summary>The partitions that a step copies whole: those whose history has overflowed, and those that took slots from them.</summary>
/// <param name="owners">The number of partitions with slots.</param>
/// <param name="clock">The cluster's time.</param>
internal sealed class Overflows(int owners, ClusterClock clock)
{
    /// <summary>For more data in most partitions a full backup is better: it pauses regularly, and needs no consistent view.</summary>
    private const long MaxBytesOfMost = 1L << 30;

    private readonly SortedSet<int> _partitions = [];

    /// <summary>Whether it takes any partition.</summary>
    public bool IsAllowed { get; init; } = true;

    /// <summary>The partitions.</summary>
    public IReadOnlyCollection<int> Partitions => _partitions;

    /// <summary>The cluster's time.</summary>
    public ClusterClock Clock => clock;

    /// <summary>Adds a partition, given the bytes copied of the others. Returns false if it takes a full backup instead.</summary>
    public bool TryAdd(int partition, long copiedBytes) =>
        IsAllowed && (_partitions.Count < Math.Max(1, owners / 2) || copiedBytes <= MaxBytesOfMost) && _partitions.Add(partition);
}
