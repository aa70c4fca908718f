using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>
/// Samples all keys. A scan is ordered by slot, and within a slot by a keyed hash. Consecutive keys of a slot are therefore a random sample
/// of it, and the cursor shows which share of the slot they cover. The sample of a slot starts at a random position, and wraps around at
/// the slot's end. Every slot is visited, because a hash tag can put any number of keys into one.
/// </summary>
internal sealed class KeySampler : IKeySampler
{
    /// <summary>The most keys of one page, which bounds the time that a partition spends on a step.</summary>
    public const int MaxPageKeys = 256;

    private const int MinSlotKeys = 4;
    private const long SlotWidth = 1L << ScanCursor.HashBits;

    private readonly IRouteMap _routes;
    private readonly Random _random;
    private readonly bool _readsAll;
    private readonly int _slotKeys;
    private readonly double _minShare;
    private readonly List<SampledKey> _unweighted = [];
    private long _cursor;
    private long _rangeEnd;
    private int _pageKeys;

    // Null while slots are read whole, because they are empty or small.
    private SlotWindow? _window;

    /// <summary>Starts at the first slot. All keys are read if there are at most <paramref name="sampleKeys"/>.</summary>
    public KeySampler(IRouteMap routes, long totalKeys, long sampleKeys, Random random)
    {
        (_routes, _random, TotalKeys) = (routes, random, totalKeys);
        _readsAll = totalKeys <= sampleKeys;
        _pageKeys = _slotKeys = _readsAll ? MaxPageKeys : (int)Math.Clamp(sampleKeys / Slot.Count, MinSlotKeys, MaxPageKeys);

        // Reading on because of the share seen so far adds a slight bias. At half the target rate, only crowded slots need that.
        _minShare = _readsAll ? 1 : 0.5 * sampleKeys / totalKeys;
    }

    /// <inheritdoc/>
    public bool IsDone => _cursor >= (long)ScanCursor.End.Value;

    /// <inheritdoc/>
    public long TotalKeys { get; }

    /// <inheritdoc/>
    public Request NextRequest(SlotLayout layout)
    {
        Slot slot = new ScanCursor((ulong)_cursor).Slot;
        PartitionId partition = layout.PartitionOf(slot);
        _rangeEnd = (long)ScanCursor.AfterSlot(layout.RunOf(slot).Last).Value;
        return new Request
        {
            Operation = Operation.Scan,
            Flags = RequestFlags.Stale,
            Partition = partition,
            SlotVersion = layout.VersionOf(partition),
            Argument = _cursor,
            Revision = new Revision((ulong)_pageKeys),
            Collections = CollectionsAsked.TypesOnly,
        };
    }

    /// <inheritdoc/>
    public void Take(in Reply reply, List<SampledKey> sample)
    {
        (_cursor, _pageKeys) = (reply.Number == 0 ? _rangeEnd : Math.Min(reply.Number, _rangeEnd), _slotKeys);
        if (_window is null)
        {
            TakeWholeSlots(reply.Payload, sample);
        }
        else
        {
            TakeWindow(_window, reply.Payload, sample);
        }
    }

    private void TakeWholeSlots(ReadOnlySpan<byte> page, List<SampledKey> sample)
    {
        long unfinished = _readsAll ? -1 : _cursor / SlotWidth;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            if (unfinished >= 0 && _routes.SlotOf(item.Key) == unfinished)
            {
                OpenWindow(unfinished);
                return;
            }

            sample.Add(new SampledKey(item.Key.ToArray(), item.Type, item.Elements, item.TimeToLiveMs));
        }
    }

    private void TakeWindow(SlotWindow window, ReadOnlySpan<byte> page, List<SampledKey> sample)
    {
        while (PageItem.TryRead(ref page, out PageItem item) && _routes.SlotOf(item.Key) == window.Slot
            && !item.Key.SequenceEqual(window.FirstKey))
        {
            _unweighted.Add(new SampledKey(item.Key.ToArray(), item.Type, item.Elements, item.TimeToLiveMs));
            window.FirstKey ??= _unweighted[^1].Key;
            window.Seen++;
        }

        bool isPastSlot = _cursor / SlotWidth != window.Slot;
        double share = isPastSlot ? 1 : (double)(_cursor - window.Start + (window.HasWrapped ? SlotWidth : 0)) / SlotWidth;
        if (isPastSlot && !window.HasWrapped)
        {
            (window.HasWrapped, _cursor, _pageKeys) = (true, window.Slot * SlotWidth, (int)Math.Max(1, _slotKeys - window.Seen));
        }
        else if (share >= 1)
        {
            CloseWindow(window, share: 1, sample);
        }
        else if (share < _minShare)
        {
            _pageKeys = (int)Math.Clamp(window.Seen * ((2 * _minShare / share) - 1), _slotKeys, MaxPageKeys);
            if (_unweighted.Count >= MaxPageKeys)
            {
                // A crowded slot is passed on page by page, so that memory stays bounded.
                Weigh(1 / _minShare, sample);
                window.WeightedShare = share;
            }
        }
        else if (window.Seen >= _slotKeys)
        {
            CloseWindow(window, share, sample);

            // The next slot is probably just as large.
            OpenWindow(window.Slot + 1);
        }
    }

    private void OpenWindow(long slot)
    {
        _cursor = (slot * SlotWidth) + _random.NextInt64(SlotWidth);
        _window = new SlotWindow(slot, _cursor);
    }

    // The remaining keys stand for the part of the slot that the keys weighted earlier do not stand for.
    private void CloseWindow(SlotWindow window, double share, List<SampledKey> sample)
    {
        Weigh((1 - (window.WeightedShare / _minShare)) / (share - window.WeightedShare), sample);
        (_window, _cursor) = (null, (window.Slot + 1) * SlotWidth);
    }

    private void Weigh(double weight, List<SampledKey> sample)
    {
        foreach (SampledKey key in _unweighted)
        {
            sample.Add(key with { Weight = weight });
        }

        _unweighted.Clear();
    }

    /// <summary>The part of a slot that has been read, from the cursor <paramref name="Start"/> on.</summary>
    private sealed record SlotWindow(long Slot, long Start)
    {
        /// <summary>A page has no positions, so this key shows where a window that has wrapped around meets its start.</summary>
        public byte[]? FirstKey { get; set; }

        public bool HasWrapped { get; set; }

        public long Seen { get; set; }

        public double WeightedShare { get; set; }
    }
}
