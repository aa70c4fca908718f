using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>Scales a partition's limits with its slots, so that a cluster with few partitions can do as much as one with 16.</summary>
public static class LimitShares
{
    /// <summary>Part of what the log means: never changes.</summary>
    private const int SlotsPerShare = 1_024;

    /// <summary>How many times each of so many partitions gets a limit: once per 1,024 slots, and at least once.</summary>
    public static int Of(int partitions) => Math.Max(1, Slot.Count / partitions / SlotsPerShare);
}
