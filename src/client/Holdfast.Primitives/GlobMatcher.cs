using System.Runtime.InteropServices;

namespace Holdfast.Primitives;

/// <summary>
/// A <see cref="GlobPattern"/> compiled for many or long texts. Stars cut it into parts. The first and the last part have a fixed place,
/// and
/// each other part takes its leftmost match, so nothing is tried twice. The time is linear in the text, times one for each 64 elements of a
/// part between two stars that has <c>?</c> or a class. For one thread.
/// </summary>
public sealed class GlobMatcher
{
    // An element below this is a byte that stands for itself. The others are this plus an index into the classes; the first is "?".
    private const int FirstClass = 256;
    private const int ReportedSteps = 1 << 16;

    private readonly List<int> _elements = [];
    private readonly List<ByteSet> _classes = [];

    // Where each part ends among the elements. Without a star there is one part.
    private readonly List<int> _ends = [];
    private readonly Action<long>? _progress;
    private int[]?[]? _borders;
    private ulong[]?[]? _masks;

    /// <summary>Compiles a pattern.</summary>
    /// <param name="pattern">The pattern.</param>
    /// <param name="maxTextBytes">The length of the longest text. A pattern that needs longer ones is not read to its end.</param>
    /// <param name="progress">Is called now and then with the number of steps that searches have taken.</param>
    public GlobMatcher(ReadOnlySpan<byte> pattern, int maxTextBytes = int.MaxValue, Action<long>? progress = null)
    {
        _progress = progress;
        _classes.Add(default(ByteSet).Inverse());
        for (int p = 0; p < pattern.Length && _elements.Count <= maxTextBytes;)
        {
            byte next = pattern[p++];
            switch (next)
            {
                case (byte)'*' when _ends.Count > 0 && _ends[^1] == _elements.Count:
                    break;
                case (byte)'*':
                    _ends.Add(_elements.Count);
                    break;
                case (byte)'?':
                    _elements.Add(FirstClass);
                    break;
                case (byte)'[':
                    _elements.Add(FirstClass + _classes.Count);
                    _classes.Add(ByteSet.Read(pattern, ref p));
                    break;
                default:
                    _elements.Add(next == '\\' && p < pattern.Length ? pattern[p++] : next);
                    break;
            }
        }

        _ends.Add(_elements.Count);
    }

    /// <summary>Whether the whole text matches.</summary>
    public bool Matches(ReadOnlySpan<byte> text)
    {
        if (_ends.Count == 1)
        {
            return text.Length == _elements.Count && StartsWith(text, Part(0));
        }

        ReadOnlySpan<int> last = Part(_ends.Count - 1);
        if (text.Length < _elements.Count || !StartsWith(text, Part(0)) || !StartsWith(text[^last.Length..], last))
        {
            return false;
        }

        text = text[_ends[0]..^last.Length];
        for (int index = 1; index < _ends.Count - 1; index++)
        {
            ReadOnlySpan<int> part = Part(index);
            int end = part.Length <= sizeof(ulong) ? FindShort(text, part)
                : part.ContainsAnyExceptInRange(0, FirstClass - 1) ? FindWithClasses(text, part, index)
                : FindLiteral(text, part, index);
            if (end < 0)
            {
                return false;
            }

            text = text[end..];
        }

        return true;
    }

    private ReadOnlySpan<int> Part(int index) => CollectionsMarshal.AsSpan(_elements)[(index == 0 ? 0 : _ends[index - 1]).._ends[index]];

    private bool Accepts(int element, byte value) => element < FirstClass ? element == value : _classes[element - FirstClass].Has(value);

    private bool StartsWith(ReadOnlySpan<byte> text, ReadOnlySpan<int> part)
    {
        for (int i = 0; i < part.Length; i++)
        {
            if (!Accepts(part[i], text[i]))
            {
                return false;
            }
        }

        return true;
    }

    // Each search returns where the leftmost match ends, or -1. This one needs no table.
    private int FindShort(ReadOnlySpan<byte> text, ReadOnlySpan<int> part)
    {
        for (int at = 0; at + part.Length <= text.Length; at++)
        {
            if (StartsWith(text[at..], part))
            {
                return at + part.Length;
            }
        }

        return -1;
    }

    // Knuth, Morris and Pratt.
    private int FindLiteral(ReadOnlySpan<byte> text, ReadOnlySpan<int> part, int index)
    {
        int[] borders = (_borders ??= new int[_ends.Count][])[index] ??= BordersOf(part);
        int matched = 0;
        for (int at = 0; at < text.Length; at++)
        {
            matched = Extend(part, borders, matched, text[at]);
            if (matched == part.Length)
            {
                return at + 1;
            }
        }

        return -1;
    }

    private static int[] BordersOf(ReadOnlySpan<int> part)
    {
        int[] borders = new int[part.Length];
        for (int i = 1; i < part.Length; i++)
        {
            borders[i] = Extend(part, borders, borders[i - 1], part[i]);
        }

        return borders;
    }

    private static int Extend(ReadOnlySpan<int> part, int[] borders, int matched, int next)
    {
        while (matched > 0 && part[matched] != next)
        {
            matched = borders[matched - 1];
        }

        return part[matched] == next ? matched + 1 : 0;
    }

    // Shift-and (Baeza-Yates and Gonnet): bit i of the state says that the first i + 1 elements match up to the current byte.
    private int FindWithClasses(ReadOnlySpan<byte> text, ReadOnlySpan<int> part, int index)
    {
        int words = (part.Length + 63) / 64;
        ulong[] masks = (_masks ??= new ulong[_ends.Count][])[index] ??= MasksOf(part, words);
        Span<ulong> state = words <= 64 ? stackalloc ulong[words] : new ulong[words];
        state.Clear();
        ulong whole = 1UL << ((part.Length - 1) % 64);
        long steps = 0;
        for (int at = 0; at < text.Length; at++)
        {
            ReadOnlySpan<ulong> mask = masks.AsSpan(text[at] * words, words);
            ulong carry = 1;
            for (int word = 0; word < state.Length; word++)
            {
                (state[word], carry) = (((state[word] << 1) | carry) & mask[word], state[word] >> 63);
            }

            if ((state[^1] & whole) != 0)
            {
                return at + 1;
            }

            if ((steps += words) >= ReportedSteps)
            {
                _progress?.Invoke(steps);
                steps = 0;
            }
        }

        return -1;
    }

    private ulong[] MasksOf(ReadOnlySpan<int> part, int words)
    {
        ulong[] masks = new ulong[FirstClass * words];
        for (int word = 0; word < words; word++)
        {
            ulong any = 0;
            for (int i = word * 64; i < Math.Min(part.Length, (word + 1) * 64); i++)
            {
                ulong bit = 1UL << (i % 64);
                any |= part[i] == FirstClass ? bit : 0;
                (int low, int end) = part[i] < FirstClass ? (part[i], part[i] + 1) : (0, part[i] == FirstClass ? 0 : FirstClass);
                for (int value = low; value < end; value++)
                {
                    masks[(value * words) + word] |= Accepts(part[i], (byte)value) ? bit : 0;
                }
            }

            for (int value = 0; value < FirstClass; value++)
            {
                masks[(value * words) + word] |= any;
            }

            _progress?.Invoke(FirstClass * 64);
        }

        return masks;
    }
}
