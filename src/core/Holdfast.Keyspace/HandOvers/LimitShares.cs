using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Scales a partition's limits with its slots, so that a cluster with few partitions can do as much as one with 16.</summary>
public static class LimitShares
{
    /// <summary>Part of what the log means: never changes.</summary>
    private const int SlotsPerShare = 1_024;

    /// <summary>The factor for a partition's limits: one per 1,024 slots, and at least one.</summary>
    public static int OfSlots(int slots) => Math.Max(1, slots / SlotsPerShare);

    /// <summary>The factor for each partition of a cluster with even ranges.</summary>
    public static int Of(int partitions) => OfSlots(Slot.Count / partitions);
}
