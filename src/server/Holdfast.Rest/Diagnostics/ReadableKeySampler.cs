using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>
/// Samples the keys of a user who may read only some. A sample of all keys could contain none of them, so this lists the user's prefixes
/// twice: first to count the readable keys, and then to pick each of them with the same probability.
/// </summary>
internal sealed class ReadableKeySampler(Viewer viewer, long sampleKeys, Random random) : IKeySampler
{
    // Larger collections are always measured. This user can't see the cluster's total, which would reveal that one was missed.
    private const int MaxSampledElements = 1_000;

    private readonly List<byte[]> _prefixes = viewer.FindReadablePrefixes();
    private bool _isCounting = true;
    private int _partition;
    private int _partitions = 1;
    private int _prefix;
    private byte[]? _after;

    /// <inheritdoc/>
    public bool IsDone => _prefixes.Count == 0 || _partition == _partitions;

    /// <inheritdoc/>
    public long TotalKeys { get; private set; }

    /// <inheritdoc/>
    public Request NextRequest(SlotLayout layout)
    {
        // The sample is an estimate, so it ignores that keys may move between the partitions meanwhile.
        _partitions = layout.Partitions;
        var partition = new PartitionId((uint)_partition);
        return new Request
        {
            Operation = Operation.List,
            Flags = RequestFlags.Stale | RequestFlags.KeysOnly | (_after is null ? RequestFlags.None : RequestFlags.AfterStart),
            Partition = partition,
            SlotVersion = layout.VersionOf(partition),
            Key = _after ?? _prefixes[_prefix],
            Value = KeyRange.EndOfPrefix(_prefixes[_prefix]),
            Argument = KeySampler.MaxPageKeys,
            Collections = CollectionsAsked.TypesOnly,
        };
    }

    /// <inheritdoc/>
    public void Take(in Reply reply, List<SampledKey> sample)
    {
        ReadOnlySpan<byte> page = reply.Payload;
        ReadOnlySpan<byte> last = default;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            last = item.Key;
            if (viewer.MayRead(item.Key))
            {
                Take(item, sample);
            }
        }

        _after = (reply.Flags & ReplyFlags.More) == ReplyFlags.None ? null : last.ToArray();
        if (_after is null && ++_prefix == _prefixes.Count)
        {
            _prefix = 0;
            if (++_partition == _partitions && _isCounting)
            {
                (_partition, _isCounting) = (0, false);
            }
        }
    }

    private void Take(in PageItem item, List<SampledKey> sample)
    {
        if (_isCounting)
        {
            TotalKeys++;
            return;
        }

        bool isLarge = item.Type != KeyType.String && item.Elements > MaxSampledElements;
        double weight = isLarge ? 1 : Math.Max(1, (double)TotalKeys / sampleKeys);
        if (random.NextDouble() * weight < 1)
        {
            sample.Add(new SampledKey(item.Key.ToArray(), item.Type, item.Elements, item.TimeToLiveMs, weight));
        }
    }
}
