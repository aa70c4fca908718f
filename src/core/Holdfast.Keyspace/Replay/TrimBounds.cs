namespace Holdfast.Keyspace;

/// <summary>Below level 18, one call trims no more of a stream than this. These never change.</summary>
internal static class TrimBounds
{
    public const int MaxEntries = 50_000;
    public const int MaxBytes = 16 << 20;

    private const int MaxLookups = 50_000;

    /// <summary>The most entries that a call with DELREF or ACKED examines, since it looks up each of them in the groups.</summary>
    public static long MaxExamined(long lookupsPerEntry) => 1 + (MaxLookups / (1 + lookupsPerEntry));
}
