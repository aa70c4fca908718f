using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>Applies the quotas of spaces. Like the memory limit, a quota is checked before a write is proposed.</summary>
internal static class SpaceQuota
{
    /// <summary>Why a write that adds data to a space is not admitted; null if it is.</summary>
    /// <param name="replica">The partition.</param>
    /// <param name="key">The key of the space.</param>
    /// <param name="mayWait">Whether that depends on writes in flight, or on a compaction that is about to happen.</param>
    public static Fault? Refuse(PartitionReplica replica, ReadOnlySpan<byte> key, out bool mayWait)
    {
        mayWait = false;
        (SpaceMemory spaces, KeyspaceState state) = (replica.SpaceMemory, replica.Machine.State);
        long quota = spaces.QuotaOf(key);
        SpaceUsage usage = quota > 0 ? state.SpaceUsageOf(SlotHash.Of(key, replica.PartitionBy), key) : default;
        if (quota == 0 || usage.Bytes + spaces.InFlightBytes(replica.Raft) < quota)
        {
            return null;
        }

        mayWait = usage.Bytes < quota || (!spaces.IsCompactionOff && usage.HistoryBytes > SpaceTally.ReservedHistoryUnder(quota));
        return mayWait
            ? new Fault(FaultCode.Overloaded, Outcome.NotApplied, "the etcd keyspace is close to its quota; retry later", default, 50)
            : new Fault(FaultCode.MemoryFull, Outcome.NotApplied, "the etcd keyspace has reached its --etcd-quota", default, 1000);
    }
}
