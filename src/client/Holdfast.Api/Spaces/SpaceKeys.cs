namespace Holdfast.Api;

/// <summary>One key or a range of keys in a space, in etcd's notation.</summary>
/// <param name="Key">The key, or the first key of the range.</param>
/// <param name="End">The exclusive end. Empty means only <paramref name="Key"/>, and one zero byte means no end.</param>
public readonly record struct SpaceKeys(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> End = default)
{
    private static readonly byte[] Zero = [0];

    /// <summary>All keys.</summary>
    public static SpaceKeys All => new(Zero, Zero);

    /// <summary>Whether it names one key.</summary>
    public bool IsSingle => End.IsEmpty;

    /// <summary>Whether it has all keys from the first on.</summary>
    public bool IsOpenEnded => End.Span is [0];

    /// <summary>Whether neither end is too long. An end may be the longest key followed by a zero byte.</summary>
    public bool IsWithinLimits => Math.Max(Key.Length, End.Length) <= SpaceLimits.MaxKeyBytes + 1;

    /// <summary>Whether a key is in it.</summary>
    public bool Contains(ReadOnlySpan<byte> key) => IsSingle
        ? key.SequenceEqual(Key.Span)
        : key.SequenceCompareTo(Key.Span) >= 0 && (IsOpenEnded || key.SequenceCompareTo(End.Span) < 0);
}
