using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Reads ranges of a space.</summary>
internal static class SpaceRanges
{
    /// <summary>The fewest bytes that a key takes in a result.</summary>
    private const int MinResultBytes = 8;

    /// <summary>The heap memory for sorting one key, including the arrays that the queue has outgrown.</summary>
    private const int SortBytesPerKey = 192;

    /// <summary>Writes the result of a range whose revision is readable. It stops early if the output gets too large.</summary>
    public static void Read(SpaceView view, SpaceRange range, SpaceOutput output)
    {
        long current = view.Revision;
        long? revision = range.Revision > 0 && range.Revision < current ? range.Revision : null;
        var page = new Page(view, range, output);
        output.Fields.Number(current);
        long count;
        if (range.Keys.IsSingle && revision is null)
        {
            output.Meter.Add(2 * WorkMeter.TreeSteps);
            count = view.TryGet(range.Keys.Key.Span, out SpaceEntry entry) ? 1 : 0;
            _ = count > 0 && !range.CountOnly && Matches(range, entry) && page.TryAdd(entry);
        }
        else
        {
            var walk = new SpaceWalk(view, range.Keys, revision, range is { SortBy: SpaceSortField.Key, IsDescending: true }, output.Meter);
            count = revision is { } past ? CountAt(view, range.Keys, past, walk, output.Meter) : walk.CurrentKeys;
            if (range is { CountOnly: false, SortBy: SpaceSortField.Key })
            {
                while (walk.TryNext(out SpaceEntry entry) && (!Matches(range, entry) || page.TryAdd(entry)))
                {
                }
            }
            else if (!range.CountOnly)
            {
                AddSorted(view, range, walk, output, ref page);
            }
        }

        output.Fields.Flag(false);
        output.Fields.Flag(page.HasMore);
        output.Fields.Number(count);
    }

    private static bool Matches(SpaceRange range, SpaceEntry entry) =>
        range.Modified.Contains(entry.ModRevision) && range.Created.Contains(entry.CreateRevision);

    // Corrects the current count by the later versions, or walks the range if that is shorter.
    private static long CountAt(SpaceView view, SpaceKeys keys, long revision, SpaceWalk walk, WorkMeter meter)
    {
        ItemRange later = view.VersionsFrom(new VersionId(revision + 1));
        long count = 0;
        if (keys.IsSingle || walk.ItemsLeft < later.Count)
        {
            while (walk.TryNext(out _))
            {
                count++;
            }

            return count;
        }

        for (ItemCursor versions = view.From(later.Start); versions.MoveNext(); meter.Add(4))
        {
            ReadOnlySpan<byte> item = versions.Current;
            if (SpaceVersion.PutsOf(item) is <= 1 and var puts && keys.Contains(SpaceVersion.Read(item).Key))
            {
                count += puts == 0 ? 1 : -1;
            }
        }

        return walk.CurrentKeys + count;
    }

    // Sorts only the keys that can be in the result, and one more. If those don't fit into memory, it walks the range several times.
    private static void AddSorted(SpaceView view, SpaceRange range, SpaceWalk walk, SpaceOutput output, ref Page page)
    {
        long fitting = ((range.PageBytes > 0 ? range.PageBytes : Limits.MaxSmallReplyBytes) / MinResultBytes) + 1;
        long needed = Math.Clamp(range.Skip, 0, int.MaxValue) + (range.Limit > 0 ? Math.Min(range.Limit, fitting) : fitting) + 1;
        long batch = Math.Min(needed, (output.LimitBytes / SortBytesPerKey) + 1);
        SortKey? last = null;
        for (bool hasMore = true; hasMore && !page.HasMore;)
        {
            Stack<SpaceEntry> sorted = SortNext(view, range, walk, batch, ref last, output.Meter);
            hasMore = sorted.Count == batch;
            while (sorted.TryPop(out SpaceEntry entry) && page.TryAdd(entry))
            {
            }
        }
    }

    // Returns the keys that follow the last one, with the first on top.
    private static Stack<SpaceEntry> SortNext(
        SpaceView view, SpaceRange range, SpaceWalk walk, long count, ref SortKey? last, WorkMeter meter)
    {
        var lastFirst = new PriorityQueue<SpaceEntry, SortKey>(
            Comparer<SortKey>.Create((left, right) => right.Compare(left, range.IsDescending)));
        for (long rank = 0; walk.TryNext(out SpaceEntry entry); rank++)
        {
            if (Matches(range, entry))
            {
                ReadOnlySpan<byte> value = range.SortBy == SpaceSortField.Value ? view.VersionOf(entry).Value : default;
                meter.Add(WorkMeter.TreeSteps + (value.Length / 64));
                long number = range.SortBy switch
                {
                    SpaceSortField.Version => entry.Puts,
                    SpaceSortField.CreateRevision => entry.CreateRevision,
                    SpaceSortField.ModRevision => entry.ModRevision,
                    _ => 0,
                };
                var key = new SortKey(number, value, rank);
                if (last?.Compare(key, range.IsDescending) >= 0)
                {
                    continue;
                }

                if (lastFirst.Count < count)
                {
                    lastFirst.Enqueue(entry, key);
                }
                else
                {
                    lastFirst.EnqueueDequeue(entry, key);
                }
            }
        }

        last = lastFirst.TryPeek(out _, out SortKey highest) ? highest : last;
        var sorted = new Stack<SpaceEntry>(lastFirst.Count);
        for (; lastFirst.Count > 0; meter.Add(WorkMeter.TreeSteps))
        {
            sorted.Push(lastFirst.Dequeue());
        }

        return sorted;
    }

    /// <summary>Applies the skip, the limit and the page size to keys that come in their final order.</summary>
    private struct Page(SpaceView view, SpaceRange range, SpaceOutput output)
    {
        private readonly long _endBytes = range.PageBytes > 0 ? (long)output.Bytes + range.PageBytes : long.MaxValue;
        private long _skipped;
        private long _added;

        public bool HasMore { get; private set; }

        public bool TryAdd(SpaceEntry entry)
        {
            if (_skipped++ < range.Skip)
            {
                return true;
            }

            HasMore = (_added > 0 && (_added == range.Limit || output.Bytes >= _endBytes)) || output.IsTooLarge;
            if (!HasMore)
            {
                _added++;
                output.Add(view, entry, withValue: !range.KeysOnly);
            }

            return !HasMore;
        }
    }

    /// <summary>A number or a value in the tree, and the key's rank in key order, which breaks ties.</summary>
    private readonly unsafe struct SortKey(long number, ReadOnlySpan<byte> value, long rank)
    {
        private readonly byte* _value = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(value));
        private readonly int _length = value.Length;
        private readonly long _number = number;
        private readonly long _rank = rank;

        private ReadOnlySpan<byte> Value => new(_value, _length);

        public int Compare(SortKey other, bool isDescending)
        {
            int order = _number != other._number ? _number.CompareTo(other._number) : Value.SequenceCompareTo(other.Value);
            return order == 0 ? _rank.CompareTo(other._rank) : isDescending ? -order : order;
        }
    }
}
