using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Shares the memory for change histories among an engine's partitions. Together they keep the sum of their shares, and the oldest changes
/// of any partition are dropped first, so a busy partition gets the memory of idle ones.
/// </summary>
internal sealed class HistoryPool(EngineOptions options)
{
    /// <summary>A partition always keeps this fraction of its share, and gives up the rest in steps of the same size.</summary>
    private const int ShareParts = 4;

    /// <summary>Sets the limit of each history, and trims the histories while they exceed the pool.</summary>
    /// <param name="replicas">The engine's partitions.</param>
    /// <param name="limit">An additional limit for each history.</param>
    /// <param name="budget">The work that may be done, in bytes.</param>
    public void Balance(IReadOnlyList<PartitionReplica> replicas, long limit, ref long budget)
    {
        long share = replicas.Count == 0 ? 0 : replicas[0].Machine.State.HistoryUse.ShareBytes;
        long max = replicas.Count == 0 ? 0 : options.MaxHistoryBytesOf(replicas[0].Machine.State.LimitShares);
        long ceiling = share is > 0 && share < max ? Math.Min(max, CeilingOf(share, replicas.Count)) : share;
        long bytes = 0;
        for (int i = 0; i < replicas.Count; i++)
        {
            KeyspaceState state = replicas[i].Machine.State;
            state.SetHistoryCeiling(ceiling);
            state.KeepHistory(limit);
            bytes += state.HistoryBytes;
        }

        long reserve = share / ShareParts;
        long excess = ceiling > share ? bytes - (share * replicas.Count) : 0;
        while (excess > 0 && budget > 0 && FindOldest(replicas, reserve) is { } oldest)
        {
            long before = oldest.HistoryBytes;
            oldest.KeepHistory(Math.Max(reserve, before - Math.Clamp(reserve, 1, excess)));
            oldest.Reclaim(ref budget);
            oldest.KeepHistory(limit);
            excess = oldest.HistoryBytes < before ? excess - (before - oldest.HistoryBytes) : 0;
        }

        // Writes outpace the trimming. Until the next call, each write makes its own room.
        for (int i = 0; budget <= 0 && ceiling > share && i < replicas.Count; i++)
        {
            KeyspaceState state = replicas[i].Machine.State;
            state.KeepHistory(Math.Min(limit, Math.Max(share, state.HistoryBytes)));
        }
    }

    private static KeyspaceState? FindOldest(IReadOnlyList<PartitionReplica> replicas, long reserve)
    {
        KeyspaceState? oldest = null;
        for (int i = 0; i < replicas.Count; i++)
        {
            KeyspaceState state = replicas[i].Machine.State;
            oldest = state.HistoryBytes > reserve && (oldest is null || state.OldestChangeMs < oldest.OldestChangeMs) ? state : oldest;
        }

        return oldest;
    }

    /// <summary>Snapshots are written at different times, so each of them may hold a history of this size.</summary>
    private long CeilingOf(long share, int replicas) => Math.Min(
        options.MaxStoredHistoryBytes / replicas / options.PartitionEngines,
        (share * replicas) - (share / ShareParts * (replicas - 1)));
}
