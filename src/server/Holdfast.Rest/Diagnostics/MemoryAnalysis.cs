using Holdfast.Api;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Turns measured keys into a report, in bounded memory.</summary>
/// <param name="totalBytes">The size of all keys by the cluster's counters; null if the user may not know the totals.</param>
internal sealed class MemoryAnalysis(long? totalBytes)
{
    private const int MaxLargest = 20;

    // The counters lag behind writes, so a difference this small says nothing about the sample.
    private const double CounterTolerance = 0.01;

    private readonly PrefixTree _prefixes = new();
    private readonly Dictionary<KeyType, Usage> _types = [];

    // Two heaps, because the largest keys without a TTL need not be among the largest of all.
    private readonly PriorityQueue<SampledKey, long> _largestWithTtl = new();
    private readonly PriorityQueue<SampledKey, long> _largestWithoutTtl = new();
    private double _coveredKeys;
    private long _measuredKeys;
    private bool _isSampled;

    /// <summary>The etcd keyspaces. They are part of the total size, and are reported exactly, as one type.</summary>
    public IReadOnlyList<SpaceTally> Spaces { get; init; } = [];

    private long SpaceBytes => Spaces.Sum(static space => space.Size.Bytes);

    /// <summary>Counts a key toward the progress, even if it has been deleted.</summary>
    public void Cover(in SampledKey key)
    {
        _coveredKeys += key.Weight;
        _isSampled |= Math.Abs(key.Weight - 1) > 1e-9;
    }

    /// <summary>Adds a key with its size.</summary>
    public void Add(in SampledKey key, long bytes)
    {
        var usage = Usage.Of(key, bytes);
        _measuredKeys++;
        _prefixes.Add(key.Key, usage);
        _types[key.Type] = _types.GetValueOrDefault(key.Type).Plus(usage);
        PriorityQueue<SampledKey, long> largest = key.TimeToLiveMs == 0 ? _largestWithoutTtl : _largestWithTtl;
        largest.Enqueue(key, bytes);
        if (largest.Count > MaxLargest)
        {
            largest.Dequeue();
        }
    }

    /// <summary>The report so far. Estimates are scaled to the exact number of keys.</summary>
    public MemoryReportBody Report(long totalKeys, bool isComplete)
    {
        bool isExact = isComplete && !_isSampled;
        double scale = isExact || _coveredKeys == 0 || totalKeys == 0 ? 1 : totalKeys / _coveredKeys;
        bool hasMargins = isComplete && AgreesWithCounters(scale);

        // A few keys that were certain to be measured have no variance, but say nothing about the keys that were missed.
        UsageBody Describe(Usage usage) => usage.Describe(scale, isExact || (hasMargins && (usage.IsWellSampled || usage.Variance > 0)));
        return new MemoryReportBody(
            isComplete,
            isExact,
            isComplete ? 1 : Math.Round(Math.Min(0.99, _coveredKeys / Math.Max(1, totalKeys)), 3),
            _measuredKeys,
            totalBytes is null ? null : totalKeys,
            totalBytes,
            _prefixes.List(Describe, isExact),
            [
                .. _types.Select(entry => new TypeUsageBody(entry.Key.Name(), Describe(entry.Value))).Concat(DescribeSpaces())
                    .OrderByDescending(static type => type.Usage.Bytes),
            ],
            [
                .. _largestWithTtl.UnorderedItems.Concat(_largestWithoutTtl.UnorderedItems)
                    .OrderByDescending(static item => item.Priority).Select(static item => DescribeKey(item.Element, item.Priority)),
            ]);
    }

    // Margins come from the measured keys alone. If the total is far outside its margin, large keys were missed, and any row may lack them.
    private bool AgreesWithCounters(double scale)
    {
        UsageBody all = _types.Values.Aggregate(default(Usage), static (sum, usage) => sum.Plus(usage)).Describe(scale, hasMargin: true);
        return totalBytes is not { } actual
            || Math.Abs(all.Bytes + SpaceBytes - actual) <= Math.Max(2.0 * all.MarginBytes ?? 0, actual * CounterTolerance);
    }

    private TypeUsageBody[] DescribeSpaces()
    {
        long keys = Spaces.Sum(static space => space.Size.Keys);
        return Spaces.Count == 0 ? [] : [new(KeyType.Space.Name(), new UsageBody(keys, SpaceBytes, MarginBytes: 0, 0, 0, keys))];
    }

    private static LargeKeyBody DescribeKey(SampledKey key, long bytes) => new(
        KeyNameBody.Of(key.Key), key.Type.Name(), bytes,
        key.Type is KeyType.String or KeyType.Json ? null : key.Elements,
        key.TimeToLiveMs == 0 ? null : (long)key.TimeToLiveMs);
}
