using System.Numerics;

namespace Holdfast.Keyspace;

/// <summary>
/// The hashes of elements, under the cluster's seed: those that give members their order, and those that add up to a collection's checksum. Both never change.
/// </summary>
/// <remarks>
/// A list's sum depends on the order of its elements: it is their hashes as the digits of a number to a secret base, modulo a prime. So an element at either end, or in the
/// place of another, changes it without a look at the others.
/// </remarks>
internal sealed class ElementHasher
{
    private const ulong Prime = (1UL << 61) - 1;

    private readonly SipHash13 _hasher;
    private readonly ulong _seed;

    // The base to the power of 1, 2, 4 and so on, and the same of its inverse.
    private readonly ulong[] _powers = new ulong[48];
    private readonly ulong[] _inverses = new ulong[48];

    public ElementHasher(SipHash13 hasher)
    {
        _hasher = hasher;
        _seed = hasher.Hash("element"u8);
        _powers[0] = 2 + (hasher.Hash("list"u8) % (Prime - 2));
        _inverses[0] = InverseOf(_powers[0]);
        for (int i = 1; i < _powers.Length; i++)
        {
            _powers[i] = Multiply(_powers[i - 1], _powers[i - 1]);
            _inverses[i] = Multiply(_inverses[i - 1], _inverses[i - 1]);
        }
    }

    /// <summary>By what a member or field has its place.</summary>
    public uint OrderOf(ReadOnlySpan<byte> name) => (uint)(_hasher.Hash(name) >> 32);

    /// <summary>What an item adds to a sum that doesn't depend on the order.</summary>
    public ulong SumOf(ReadOnlySpan<byte> item) => StateSum.OfValue(_seed, item) + _seed;

    /// <summary>The sum of a list of one element.</summary>
    public ulong DigitOf(ReadOnlySpan<byte> element) => SumOf(element) % Prime;

    /// <summary>The sum of a list followed by another that has so many elements.</summary>
    public ulong Join(ulong first, ulong second, long secondCount) => Add(Shift(first, secondCount), second);

    /// <summary>The sum of a list's elements as if so many followed; with a negative count, as if so many that followed were gone.</summary>
    public ulong Shift(ulong sum, long count)
    {
        ulong[] powers = count < 0 ? _inverses : _powers;
        ulong left = (ulong)Math.Abs(count);
        for (; left != 0; left &= left - 1)
        {
            sum = Multiply(sum, powers[BitOperations.TrailingZeroCount(left)]);
        }

        return sum;
    }

    public static ulong Add(ulong left, ulong right)
    {
        ulong sum = left + right;
        return sum >= Prime ? sum - Prime : sum;
    }

    public static ulong Subtract(ulong left, ulong right) => left >= right ? left - right : left + Prime - right;

    // By Fermat's little theorem. BigInteger would take longer than a short script, which needs a keyspace of its own.
    private static ulong InverseOf(ulong value)
    {
        ulong inverse = 1;
        for (ulong exponent = Prime - 2; exponent != 0; exponent >>= 1, value = Multiply(value, value))
        {
            inverse = (exponent & 1) != 0 ? Multiply(inverse, value) : inverse;
        }

        return inverse;
    }

    private static ulong Multiply(ulong left, ulong right)
    {
        ulong high = Math.BigMul(left, right, out ulong low);
        return Add(low & Prime, (low >> 61) | (high << 3));
    }
}
