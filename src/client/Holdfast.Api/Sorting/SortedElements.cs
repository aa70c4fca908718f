using System.Buffers;
using System.Runtime.CompilerServices;

namespace Holdfast.Api;

/// <summary>The elements that SORT puts in order, and the values that it does so by. Nothing in it depends on the processor or its language.</summary>
/// <param name="count">How many elements to make room for.</param>
/// <param name="totalBytes">Their total length.</param>
public sealed class SortedElements(int count = 0, int totalBytes = 0)
{
    /// <summary>The most elements that a partition sorts below level 18.</summary>
    public const int MaxCount = 200_000;

    /// <summary>The memory that sorting takes for each element, besides its bytes.</summary>
    public const int ElementOverheadBytes = 28;

    /// <summary>What is said of more.</summary>
    public const string TooMany = "the key has more than 200000 elements, which are too many to sort";

    private const int Missing = -1;
    private const int StepElements = 4_096;

    private readonly ArrayBufferWriter<byte> _bytes = new(totalBytes + 1);
    private readonly List<(int At, int Length)> _elements = new(count);
    private readonly List<(int At, int Length)> _weights = [];

    /// <summary>How many there are.</summary>
    public int Count => _elements.Count;

    /// <summary>An element, by its place before it was sorted.</summary>
    public ReadOnlySpan<byte> this[int index] => Bytes(_elements[index]);

    /// <summary>Adds an element.</summary>
    public void Add(ReadOnlySpan<byte> element) => _elements.Add(Keep(element));

    /// <summary>Adds what the next element is sorted by.</summary>
    public void AddWeight(bool isThere, ReadOnlySpan<byte> weight) => _weights.Add(isThere ? Keep(weight) : (0, Missing));

    /// <summary>The places of the elements that are shown, in their new order; null when one is not sorted by a number though it has to be.</summary>
    /// <param name="options">What was asked for.</param>
    /// <param name="isSet">Whether their order means nothing.</param>
    /// <param name="parseNumber">Reads a number; null if the text is none.</param>
    /// <param name="onStep">Called after each short step, with about how many comparisons that took.</param>
    public int[]? Sort(SortOptions options, bool isSet, Func<ReadOnlySpan<byte>, double?> parseNumber, Action<int>? onStep = null)
    {
        // What is stored must not depend on how a set is kept.
        bool sortsSet = options.KeepsOrder && isSet && options.Destination is not null;
        int[] order = [.. Enumerable.Range(0, Count)];
        if (options.KeepsOrder && !sortsSet)
        {
            if (options.IsReversed)
            {
                Array.Reverse(order);
            }

            return Limit(order, options);
        }

        bool isAlphabetic = options.IsAlphabetic || sortsSet;
        if (ReadRanks(isAlphabetic ? null : parseNumber, onStep) is not { } ranks)
        {
            return null;
        }

        var comparer = new Comparer(this, ranks, isAlphabetic && _weights.Count > 0 ? _weights : _elements, options.IsReversed);
        return Limit(MergeSort(order, comparer, onStep), options);
    }

    // It is stable, so equal elements keep their order.
    private static int[] MergeSort(int[] order, Comparer comparer, Action<int>? onStep)
    {
        int[] merged = new int[order.Length];
        for (int width = 1; width < order.Length; width *= 2)
        {
            for (int start = 0; start < order.Length; start += 2 * width)
            {
                (int middle, int end) = (Math.Min(start + width, order.Length), Math.Min(start + (2 * width), order.Length));
                for (int i = start, left = start, right = middle; i < end; i++)
                {
                    bool takesLeft = right == end || (left < middle && !comparer.IsBefore(order[right], order[left]));
                    merged[i] = order[takesLeft ? left++ : right++];
                    CountStep(i, onStep);
                }
            }

            onStep?.Invoke(order.Length % StepElements);
            (order, merged) = (merged, order);
        }

        return order;
    }

    // Negative numbers have all bits inverted, and the others only the sign. Adding zero turns -0 into 0.
    private static ulong RankOf(double number) =>
        BitConverter.DoubleToUInt64Bits(number + 0.0) is var bits && number < 0 ? ~bits : bits | (1UL << 63);

    private static ulong RankOf(ReadOnlySpan<byte> text)
    {
        ulong rank = 0;
        for (int i = 0; i < Math.Min(text.Length, sizeof(ulong)); i++)
        {
            rank |= (ulong)text[i] << (56 - (8 * i));
        }

        return rank;
    }

    private static void CountStep(int index, Action<int>? onStep)
    {
        if ((index + 1) % StepElements == 0)
        {
            onStep?.Invoke(StepElements);
        }
    }

    private static int[] Limit(int[] order, SortOptions options)
    {
        int first = (int)Math.Clamp(options.Offset, 0, order.Length);
        int shown = options.Count < 0 ? order.Length - first : (int)Math.Min(options.Count, order.Length - first);
        return order[first..(first + shown)];
    }

    // An integer for each element that decides most comparisons: its number, or else its first bytes. Null if a text is no number.
    private ulong[]? ReadRanks(Func<ReadOnlySpan<byte>, double?>? parseNumber, Action<int>? onStep)
    {
        ulong[] ranks = new ulong[Count];
        List<(int At, int Length)> texts = _weights.Count > 0 ? _weights : _elements;
        for (int i = 0; i < ranks.Length; i++)
        {
            ReadOnlySpan<byte> text = texts[i].Length > 0 ? Bytes(texts[i]) : default;
            if (parseNumber is null)
            {
                ranks[i] = RankOf(text);
            }
            else if ((text.IsEmpty ? 0 : parseNumber(text)) is { } number)
            {
                ranks[i] = RankOf(number);
            }
            else
            {
                return null;
            }

            CountStep(i, onStep);
        }

        return ranks;
    }

    // A missing weight comes first.
    private int Compare((int At, int Length) x, (int At, int Length) y) =>
        x.Length == Missing || y.Length == Missing ? x.Length.CompareTo(y.Length) : Bytes(x).SequenceCompareTo(Bytes(y));

    private ReadOnlySpan<byte> Bytes((int At, int Length) part) => _bytes.WrittenSpan.Slice(part.At, part.Length);

    private (int At, int Length) Keep(ReadOnlySpan<byte> bytes)
    {
        int at = _bytes.WrittenCount;
        _bytes.Write(bytes);
        return (at, bytes.Length);
    }

    /// <summary>Orders elements by their ranks, and those of equal rank by texts.</summary>
    private readonly struct Comparer(SortedElements elements, ulong[] ranks, List<(int At, int Length)> texts, bool isReversed)
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public bool IsBefore(int x, int y)
        {
            (x, y) = isReversed ? (y, x) : (x, y);
            return ranks[x] != ranks[y] ? ranks[x] < ranks[y] : elements.Compare(texts[x], texts[y]) < 0;
        }
    }
}
