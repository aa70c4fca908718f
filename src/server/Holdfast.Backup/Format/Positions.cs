namespace Holdfast.Backup.Format;

/// <summary>Positions have one revision for each partition. A partition that was added later is at zero.</summary>
internal static class Positions
{
    /// <summary>The revision of a partition.</summary>
    public static ulong At(this IReadOnlyList<ulong> positions, int partition) => partition < positions.Count ? positions[partition] : 0;

    /// <summary>Whether no partition is further in <paramref name="positions"/> than in <paramref name="others"/>.</summary>
    public static bool AreUpTo(this IReadOnlyList<ulong> positions, IReadOnlyList<ulong> others) =>
        positions.Index().All(position => position.Item <= others.At(position.Index));
}
