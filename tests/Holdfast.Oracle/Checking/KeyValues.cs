namespace Holdfast.Oracle.Checking;

/// <summary>For each key of a round, the number that <see cref="ReferenceRedis"/> gave its value, or 0 if absent.</summary>
internal readonly record struct KeyValues(UInt128 Bits)
{
    private const int BitsPerKey = 16;

    public int this[int key] => (ushort)(Bits >> (key * BitsPerKey));

    /// <summary>A mask that selects the keys with these indexes.</summary>
    public static UInt128 MaskOf(IEnumerable<int> keys) =>
        keys.Aggregate(UInt128.Zero, (mask, key) => mask | ((UInt128)ushort.MaxValue << (key * BitsPerKey)));

    public KeyValues With(int key, int value) => Replace(MaskOf([key]), new((UInt128)checked((ushort)value) << (key * BitsPerKey)));

    public KeyValues Only(UInt128 mask) => new(Bits & mask);

    public KeyValues Replace(UInt128 mask, KeyValues other) => new((Bits & ~mask) | (other.Bits & mask));
}
