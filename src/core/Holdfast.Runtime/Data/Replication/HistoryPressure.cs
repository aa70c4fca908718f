using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Durability.Space;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>How much history a space must give up to stay under a limit: a node's memory limit, or its own quota.</summary>
/// <param name="UsedBytes">What counts toward the limit.</param>
/// <param name="LimitBytes">The limit; zero if there is none.</param>
/// <param name="ReservedBytes">The history that a space keeps until the limit is reached.</param>
internal readonly record struct HistoryPressure(long UsedBytes, long LimitBytes, long ReservedBytes)
{
    /// <summary>The history when room is short. Kubernetes compacts to a revision that is five to ten minutes old.</summary>
    private const long ShortHistoryMs = 600_000;

    /// <summary>The history while writes are refused. It is enough for the watches that keep up.</summary>
    private const long FullHistoryMs = 5_000;

    public static HistoryPressure OfQuota(SpaceUsage space, long quotaBytes) =>
        new(space.Bytes, quotaBytes, SpaceTally.ReservedHistoryUnder(quotaBytes));

    public static HistoryPressure OfMemory(SpaceUsage space, FullestNode node, long lowestMaxBytes)
    {
        // A space with a small share of the history keeps it while the others can free enough.
        bool isSpared = space.HistoryBytes < node.SpareBytes / 8 && node.SpareBytes > node.MaxBytes / 8 && !node.IsFull;
        return new(node.UsedBytes, node.MaxBytes, isSpared ? space.HistoryBytes : SpaceTally.ReservedHistoryUnder(lowestMaxBytes));
    }

    /// <summary>Tightens the entry for a space as far as this limit requires.</summary>
    public SpaceAdvance ApplyTo(SpaceAdvance advance, SpaceUsage space)
    {
        long excess = UsedBytes - MemoryBudget.ShortAt(LimitBytes);
        if (LimitBytes == 0 || excess < 0)
        {
            return advance;
        }

        // Freeing a little more than is needed saves an entry for each write.
        long freeBytes = space.HistoryBytes > ReservedBytes
            ? Math.Min(excess + (LimitBytes / 32), space.HistoryBytes - (ReservedBytes / 2))
            : 0;
        bool isStuck = UsedBytes >= LimitBytes && space.HistoryBytes > 0 && freeBytes == 0;
        return advance with
        {
            IsMemoryShort = true,
            HistoryMs = Math.Min(advance.HistoryMs, isStuck ? FullHistoryMs : ShortHistoryMs),
            FreeBytes = Math.Max(advance.FreeBytes, freeBytes),
        };
    }
}
