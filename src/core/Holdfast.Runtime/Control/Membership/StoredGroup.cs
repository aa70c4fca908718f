using Holdfast.Primitives;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// The number under which the log and the snapshots hold a group. Each replica that a node has had of a group has one of its own, so what is left of an
/// earlier replica is never taken for a later one's. That of a first replica is the group's.
/// </summary>
internal static class StoredGroup
{
    /// <summary>There are fewer than 4096 groups.</summary>
    private const int GroupBits = 12;

    /// <summary>The number for a replica of a group.</summary>
    public static GroupId Of(GroupId group, ReplicaId replica) => new(group.Value | (replica.Generation << GroupBits));

    /// <summary>The group that a number belongs to.</summary>
    public static GroupId GroupOf(GroupId stored) => new(stored.Value & ((1U << GroupBits) - 1));
}
