using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Shares the memory for change histories among an engine's partitions. Together they keep the sum of their shares, and the oldest changes
/// of any partition are dropped first, so a busy partition gets the memory of idle ones. A share follows its partition's slots.
/// </summary>
internal sealed class HistoryPool(EngineOptions options)
{
    /// <summary>A partition always keeps this fraction of its share, and gives up the rest in steps of the same size.</summary>
    private const int ShareParts = 4;

    /// <summary>Sets the limit of each history, and trims the histories while they exceed the pool.</summary>
    /// <param name="replicas">The engine's partitions.</param>
    /// <param name="limit">An additional limit for each history.</param>
    /// <param name="nowMicros">The engine's time.</param>
    /// <param name="budget">The work that may be done, in bytes.</param>
    public void Balance(IReadOnlyList<PartitionReplica> replicas, long limit, long nowMicros, ref long budget)
    {
        long pool = 0;
        for (int i = 0; i < replicas.Count; i++)
        {
            replicas[i].HistorySlots.Update(replicas[i].Machine, nowMicros, options.HistoryMs);
            pool += options.HistoryShareOf(replicas[i].HistorySlots.Count);
        }

        (long bytes, bool mayBorrow) = (0, false);
        for (int i = 0; i < replicas.Count; i++)
        {
            (KeyspaceState state, int slots) = (replicas[i].Machine.State, replicas[i].HistorySlots.Count);
            (long share, long max) = (options.HistoryShareOf(slots), options.MaxHistoryBytesOf(LimitShares.OfSlots(slots)));
            long ceiling = share > 0 && share < max ? Math.Min(max, CeilingOf(share, pool, replicas.Count)) : share;
            state.SetHistoryLimits(share, ceiling);
            state.KeepHistory(limit);
            bytes += state.HistoryBytes;
            mayBorrow |= ceiling > share;
        }

        long excess = mayBorrow ? bytes - pool : 0;
        while (excess > 0 && budget > 0 && FindOldest(replicas) is { } oldest)
        {
            (long before, long reserve) = (oldest.HistoryBytes, ReserveOf(oldest));
            oldest.KeepHistory(Math.Max(reserve, before - Math.Clamp(reserve, 1, excess)));
            oldest.Reclaim(ref budget);
            oldest.KeepHistory(limit);
            excess = oldest.HistoryBytes < before ? excess - (before - oldest.HistoryBytes) : 0;
        }

        // Writes outpace the trimming. Until the next call, each write makes its own room.
        for (int i = 0; budget <= 0 && mayBorrow && i < replicas.Count; i++)
        {
            KeyspaceState state = replicas[i].Machine.State;
            state.KeepHistory(Math.Min(limit, Math.Max(state.HistoryUse.ShareBytes, state.HistoryBytes)));
        }
    }

    private static long ReserveOf(KeyspaceState state) => state.HistoryUse.ShareBytes / ShareParts;

    private static KeyspaceState? FindOldest(IReadOnlyList<PartitionReplica> replicas)
    {
        KeyspaceState? oldest = null;
        for (int i = 0; i < replicas.Count; i++)
        {
            KeyspaceState state = replicas[i].Machine.State;
            bool isOlder = oldest is null || state.OldestChangeMs < oldest.OldestChangeMs;
            oldest = isOlder && state.HistoryBytes > ReserveOf(state) ? state : oldest;
        }

        return oldest;
    }

    /// <summary>Snapshots are written at different times, so each of them may hold a history of this size.</summary>
    private long CeilingOf(long share, long pool, int replicas) =>
        Math.Min(options.MaxStoredHistoryBytes / replicas / options.PartitionEngines, pool - ((pool - share) / ShareParts));
}
