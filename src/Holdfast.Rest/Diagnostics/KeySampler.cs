using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>A key of the sample, which stands for <paramref name="Weight"/> keys.</summary>
internal readonly record struct SampledKey(byte[] Key, KeyType Type, long Elements, ulong TimeToLiveMs, double Weight = 1);

/// <summary>
/// Decides which pages of a scan to read, and weights their keys. A scan is ordered by slot, and within a slot by a keyed hash. The first
/// keys of a slot are therefore a random sample of it, and the cursor shows which share of the slot they cover. Every slot is visited,
/// because a hash tag can put any number of keys into one.
/// </summary>
internal sealed class KeySampler
{
    /// <summary>The most keys of one scan, which bounds the time that a partition spends on a step.</summary>
    public const int MaxPageKeys = 256;

    private const int MinSlotKeys = 4;
    private const long SlotWidth = 1L << ScanCursor.HashBits;

    private readonly IRouteMap _routes;
    private readonly int _slotKeys;
    private readonly double _minShare;
    private readonly List<SampledKey> _unweighted = [];
    private int _slot = -1;
    private long _seen;
    private double _weightedShare;

    /// <summary>Starts at the first partition. All keys are read if there are at most <paramref name="sampleKeys"/>.</summary>
    public KeySampler(IRouteMap routes, long totalKeys, long sampleKeys)
    {
        _routes = routes;
        bool readsAll = totalKeys <= sampleKeys;
        _slotKeys = readsAll ? MaxPageKeys : (int)Math.Max(sampleKeys / Slot.Count, MinSlotKeys);

        // Reading on because of the share seen so far adds a slight bias. At half the target rate, only crowded slots need that.
        _minShare = readsAll ? 1 : 0.5 * sampleKeys / totalKeys;
        PageKeys = Math.Min(_slotKeys, MaxPageKeys);
    }

    /// <summary>The partition of the next scan.</summary>
    public int Partition { get; private set; }

    /// <summary>The cursor of the next scan.</summary>
    public long Cursor { get; private set; }

    /// <summary>The number of keys for the next scan.</summary>
    public int PageKeys { get; private set; }

    /// <summary>Takes the reply to a scan, and adds the keys whose weight is now known to <paramref name="sample"/>.</summary>
    public void Take(ReadOnlySpan<byte> page, long next, List<SampledKey> sample)
    {
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            int slot = _routes.SlotOf(item.Key);
            if (slot != _slot)
            {
                EndSlot(share: 1, sample);
                _slot = slot;
            }

            _unweighted.Add(new SampledKey(item.Key.ToArray(), item.Type, item.Elements, item.TimeToLiveMs));
            _seen++;
        }

        double share = (double)(next % SlotWidth) / SlotWidth;
        (Cursor, PageKeys) = (next, Math.Min(_slotKeys, MaxPageKeys));
        if (next == 0 || next / SlotWidth != _slot)
        {
            EndSlot(share: 1, sample);
            Partition += next == 0 ? 1 : 0;
        }
        else if (share < _minShare)
        {
            PageKeys = (int)Math.Clamp(_seen * ((2 * _minShare / share) - 1), PageKeys, MaxPageKeys);
            if (_unweighted.Count >= MaxPageKeys)
            {
                // A crowded slot is passed on page by page, so that memory stays bounded.
                Weigh(1 / _minShare, sample);
                _weightedShare = share;
            }
        }
        else if (_seen >= Math.Min(_slotKeys, MaxPageKeys))
        {
            Cursor = (_slot + 1) * SlotWidth;
            EndSlot(share, sample);
        }
    }

    // The remaining keys stand for the part of the slot that the keys weighted earlier do not stand for.
    private void EndSlot(double share, List<SampledKey> sample)
    {
        Weigh((1 - (_weightedShare / _minShare)) / (share - _weightedShare), sample);
        (_slot, _seen, _weightedShare) = (-1, 0, 0);
    }

    private void Weigh(double weight, List<SampledKey> sample)
    {
        foreach (SampledKey key in _unweighted)
        {
            sample.Add(key with { Weight = weight });
        }

        _unweighted.Clear();
    }
}
