namespace Holdfast.Keyspace;

/// <summary>A range of bits, including the last one.</summary>
internal readonly record struct BitRange(long First, long Last)
{
    /// <summary>The empty range.</summary>
    public static BitRange None => new(0, -1);

    /// <summary>How many bits it has.</summary>
    public long Length => Last - First + 1;

    /// <summary>Whether it has no bits.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>All bits of a value.</summary>
    public static BitRange All(int valueLength) => new(0, (valueLength * 8L) - 1);

    /// <summary>The part of a value that a command's range covers. Negative positions count from the end.</summary>
    public static BitRange Of(long start, long end, bool inBits, int valueLength)
    {
        long total = inBits ? valueLength * 8L : valueLength;
        start = Math.Max(start < 0 ? start + total : start, 0);
        end = Math.Min(Math.Max(end < 0 ? end + total : end, 0), total - 1);
        return start > end ? None : inBits ? new BitRange(start, end) : new BitRange(start * 8, (end * 8) + 7);
    }
}
