using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>Operations on the groups that an engine leads, shared by partitions and group 0.</summary>
internal static class GroupSetExtensions
{
    /// <summary>Describes the groups that are led here, for the node's report.</summary>
    public static GroupReport[] DescribeLed(this GroupSet groups) =>
        [.. groups.All.Where(static replica => replica.IsLeader).Select(GroupReports.Of)];

    /// <summary>
    /// Proposes a command unless the previous one of its kind is still in flight. A caller that repeats this until the command has
    /// taken effect survives lost entries and changes of leader.
    /// </summary>
    /// <returns>The new entry, or <paramref name="previous"/> if nothing was proposed.</returns>
    public static EntryId ProposeOnce(this GroupSet groups, Replica replica, EntryId previous, ReadOnlySpan<byte> command)
    {
        bool isInFlight = previous.Term == replica.Raft.Term && previous.Index > replica.Raft.Applied;
        if (isInFlight || replica.Propose(command, out EntryId entry) != ProposeResult.Accepted)
        {
            return previous;
        }

        groups.MarkDirty(replica);
        return entry;
    }

    /// <summary>Proposes the next step from a group's current members to the desired ones, if there is a safe one.</summary>
    public static void ProposeMembers(
        this GroupSet groups,
        Replica replica,
        ClusterMap map,
        IReadOnlyCollection<ReplicaId> voters,
        IReadOnlyCollection<ReplicaId> learners,
        int replicas,
        Func<ConfigurationChange, bool>? mustWait = null)
    {
        // A member that a later map placed shows that this node's map is about to be replaced.
        bool isMapStale = replica.Raft.Configuration.Members.Any(member => member.Generation > map.LastGeneration);
        if (!isMapStale && MemberPlan.Next(replica.Raft, voters, learners, replicas) is { } change && mustWait?.Invoke(change) != true)
        {
            replica.Raft.ProposeConfiguration(change, out _);
            groups.MarkDirty(replica);
        }
    }
}
