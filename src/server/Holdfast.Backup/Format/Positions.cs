namespace Holdfast.Backup.Format;

/// <summary>Compares positions: one revision for each partition.</summary>
internal static class Positions
{
    /// <summary>Whether no partition is further in <paramref name="positions"/> than in <paramref name="others"/>.</summary>
    public static bool AreUpTo(this IReadOnlyList<ulong> positions, IReadOnlyList<ulong> others) =>
        positions.Zip(others).All(static pair => pair.First <= pair.Second);
}
