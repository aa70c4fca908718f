using System.Runtime.CompilerServices;

namespace Holdfast.Primitives;

/// <summary>The bytes that a class of a <see cref="GlobPattern"/> accepts.</summary>
[InlineArray(4)]
internal struct ByteSet
{
    private ulong _bits;

    /// <summary>Reads a class from behind its bracket, and moves past it. One that is not closed ends with the pattern.</summary>
    public static ByteSet Read(ReadOnlySpan<byte> pattern, ref int p)
    {
        bool negated = p < pattern.Length && pattern[p] == '^';
        p += negated ? 1 : 0;
        ByteSet set = default;
        while (p < pattern.Length && pattern[p] != ']')
        {
            if (pattern[p] == '\\' && p + 1 < pattern.Length)
            {
                set.Add(pattern[p + 1], pattern[p + 1]);
                p += 2;
            }
            else if (p + 2 < pattern.Length && pattern[p + 1] == '-')
            {
                set.Add(Math.Min(pattern[p], pattern[p + 2]), Math.Max(pattern[p], pattern[p + 2]));
                p += 3;
            }
            else
            {
                set.Add(pattern[p], pattern[p]);
                p++;
            }
        }

        p = Math.Min(p + 1, pattern.Length);
        return negated ? set.Inverse() : set;
    }

    public readonly bool Has(byte value) => (this[value / 64] & (1UL << (value % 64))) != 0;

    public readonly ByteSet Inverse()
    {
        ByteSet inverse = this;
        foreach (ref ulong word in inverse)
        {
            word = ~word;
        }

        return inverse;
    }

    private void Add(int low, int high)
    {
        for (int word = low / 64; word <= high / 64; word++)
        {
            this[word] |= (ulong.MaxValue << Math.Max(low - (word * 64), 0)) & (ulong.MaxValue >> Math.Max(63 - (high - (word * 64)), 0));
        }
    }
}
