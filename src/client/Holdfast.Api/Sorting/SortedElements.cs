using System.Buffers;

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

        double[] numbers = [];
        bool isAlphabetic = options.IsAlphabetic || sortsSet;
        if (!isAlphabetic && !TryReadNumbers(parseNumber, onStep, out numbers))
        {
            return null;
        }

        Comparison<int> comparison = !isAlphabetic ? (x, y) => numbers[x] == numbers[y] ? this[x].SequenceCompareTo(this[y]) : numbers[x].CompareTo(numbers[y])
            : _weights.Count > 0 ? (x, y) => CompareWeights(_weights[x], _weights[y])
            : (x, y) => this[x].SequenceCompareTo(this[y]);
        int sign = options.IsReversed ? -1 : 1;
        int Compare(int x, int y) => comparison(x, y) is var compared && compared != 0 ? sign * Math.Sign(compared) : x.CompareTo(y);
        return Limit(MergeSort(order, Compare, onStep), options);
    }

    private static int[] MergeSort(int[] order, Comparison<int> compare, Action<int>? onStep)
    {
        for (int start = 0; start < order.Length; start += StepElements)
        {
            Span<int> run = order.AsSpan(start, Math.Min(StepElements, order.Length - start));
            run.Sort(compare);
            onStep?.Invoke(run.Length * int.Log2(run.Length));
        }

        int[] merged = new int[order.Length > StepElements ? order.Length : 0];
        for (int width = StepElements; width < order.Length; width *= 2)
        {
            for (int start = 0; start < order.Length; start += 2 * width)
            {
                (int middle, int end) = (Math.Min(start + width, order.Length), Math.Min(start + (2 * width), order.Length));
                for (int i = start, left = start, right = middle; i < end; i++)
                {
                    bool takesLeft = right == end || (left < middle && compare(order[left], order[right]) < 0);
                    merged[i] = order[takesLeft ? left++ : right++];
                    CountStep(i, onStep);
                }
            }

            (order, merged) = (merged, order);
        }

        return order;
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

    private bool TryReadNumbers(Func<ReadOnlySpan<byte>, double?> parseNumber, Action<int>? onStep, out double[] numbers)
    {
        numbers = new double[Count];
        List<(int At, int Length)> texts = _weights.Count > 0 ? _weights : _elements;
        for (int i = 0; i < numbers.Length; i++)
        {
            if ((texts[i].Length > 0 ? parseNumber(Bytes(texts[i])) : 0) is not { } number)
            {
                return false;
            }

            numbers[i] = number;
            CountStep(i, onStep);
        }

        return true;
    }

    private int CompareWeights((int At, int Length) x, (int At, int Length) y) =>
        x.Length == Missing || y.Length == Missing ? Math.Sign(x.Length == y.Length ? 0 : x.Length == Missing ? -1 : 1) : Bytes(x).SequenceCompareTo(Bytes(y));

    private ReadOnlySpan<byte> Bytes((int At, int Length) part) => _bytes.WrittenSpan.Slice(part.At, part.Length);

    private (int At, int Length) Keep(ReadOnlySpan<byte> bytes)
    {
        int at = _bytes.WrittenCount;
        _bytes.Write(bytes);
        return (at, bytes.Length);
    }
}
