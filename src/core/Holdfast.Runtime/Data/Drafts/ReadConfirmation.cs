using Holdfast.Api;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// A run that only read, at leaders that had applied all they had committed, saw the newest state of one instant, provided that they
/// were still the leaders. That takes no entry to confirm.
/// </summary>
internal static class ReadConfirmation
{
    /// <summary>Starts to confirm a run that has just ended. False if it needs a commit instead.</summary>
    public static bool TryStart(ScriptServices services, Workspace workspace, long deadlineMicros, Action<bool> onDone)
    {
        PartitionReplica?[] replicas =
            [.. workspace.Keys.Select(static key => key.Replica).Union(workspace.Listings.Ranges.Select(static range => range.Replica))];
        if (workspace.NeedsCommit || !Array.TrueForAll(replicas, IsCurrentLeader)
            || workspace.Keys.Exists(static key => key.Replica!.Blocked.IsServing(key.Name)))
        {
            return false;
        }

        (int open, bool isConfirmed) = (replicas.Length, true);
        foreach (PartitionReplica? replica in replicas)
        {
            ulong term = replica!.Raft.Term.Value;
            services.ConfirmQuorum(replica.Group.Partition, deadlineMicros, (in Reply reply) =>
            {
                isConfirmed &= reply.Fault == FaultCode.None && reply.ServedBy == services.Self && reply.Revision.Value == term;
                if (--open == 0)
                {
                    onDone(isConfirmed);
                }
            });
        }

        return true;
    }

    private static bool IsCurrentLeader(PartitionReplica? replica) =>
        replica is { Serves: true, Machine.State.IsLoading: false }
        && replica.AppliedTerm == replica.Raft.Term && replica.StateIndex >= replica.Raft.Commit;
}
