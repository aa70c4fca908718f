namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>Compares strings.</summary>
internal static class StringValues
{
    /// <summary>Where a HyperLogLog keeps the last count, which each server works out when it is asked.</summary>
    private static readonly Range LastCount = 8..16;

    /// <summary>How they differ; null when they don't.</summary>
    public static string? Compare(ReadOnlySpan<byte> there, ReadOnlySpan<byte> here)
    {
        int same = there.CommonPrefixLength(here);
        return same == there.Length && same == here.Length ? null
            : there.Length != here.Length ? $"{there.Length:N0} bytes on the old server, {here.Length:N0} in the cluster"
            : IsCounter(there) && IsCounter(here) && there[LastCount.End..].SequenceEqual(here[LastCount.End..]) && there[..LastCount.Start].SequenceEqual(here[..LastCount.Start]) ? null
            : $"first difference at byte {same:N0} of {there.Length:N0}";
    }

    private static bool IsCounter(ReadOnlySpan<byte> value) => value.Length > LastCount.End.Value && value.StartsWith("HYLL"u8);
}
