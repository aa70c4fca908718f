using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>The elements that SORT returns if it keeps the order of a list or sorted set. As in Redis, it reads no others.</summary>
/// <param name="Start">The index of the first one in the key.</param>
/// <param name="Count">Their number.</param>
public readonly record struct SortWindow(long Start, long Count)
{
    /// <summary>The window in a key of this type and size; null if the command needs all elements.</summary>
    public static SortWindow? Of(SortOptions options, KeyType type, long size)
    {
        if (!options.KeepsOrder || type is not (KeyType.List or KeyType.SortedSet))
        {
            return null;
        }

        long skipped = Math.Clamp(options.Offset, 0, size);
        long count = options.Count < 0 ? size - skipped : Math.Min(options.Count, size - skipped);
        return new SortWindow(count == 0 ? 0 : options.IsReversed ? size - skipped - count : skipped, count);
    }

    /// <summary>The indexes of the elements that were read from a window, in the order of the result.</summary>
    public static int[] OrderOf(SortedElements elements, SortOptions options) =>
        [.. Enumerable.Range(0, elements.Count).Select(i => options.IsReversed ? elements.Count - 1 - i : i)];
}
