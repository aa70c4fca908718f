using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Checksums;

/// <summary>
/// What the manifest says of states that differed: up to which entry this node's own snapshots of a partition are not to be trusted. While a replica is
/// quarantined it takes none, so a newer one came from another replica.
/// </summary>
/// <param name="atStart">The marks that the node started with.</param>
/// <param name="save">Changes the manifest on the disk, then says whether there was room for it.</param>
internal sealed class QuarantineMarks(IReadOnlyCollection<SpoiledState> atStart, Action<Action<Manifest>, Action<bool>> save)
{
    /// <summary>Whether a node's newest snapshot of a group may show a state that differed.</summary>
    public static bool AreOf(Manifest manifest, GroupId group, LogIndex snapshot) =>
        manifest.SpoiledStates.Any(spoiled => spoiled.Group == group.Value && snapshot.Value <= spoiled.Through);

    /// <summary>A replica was recovered from what can be trusted: another's snapshot, or its log from the beginning. A mark that it has is done with.</summary>
    public void Recovered(GroupId group)
    {
        if (atStart.Any(spoiled => spoiled.Group == group.Value))
        {
            Clear(group);
        }
    }

    /// <summary>Writes down that a replica is quarantined.</summary>
    public void Set(PartitionReplica replica, Quarantine quarantine)
    {
        // One that is not rebuilt goes on taking snapshots, to let go of its log.
        ulong through = quarantine.IsFinal ? ulong.MaxValue : replica.Raft.Applied.Value;
        quarantine.IsBeingWritten = true;
        save(
            changed =>
            {
                Remove(changed, replica.Group);
                changed.SpoiledStates.Add(new SpoiledState { Group = replica.Group.Value, Through = through });
            },
            hadRoom =>
            {
                quarantine.IsBeingWritten = false;
                quarantine.IsOnDisk = hadRoom;
            });
    }

    /// <summary>The replica has a state of another, durably: the mark has no meaning any more.</summary>
    public void Clear(GroupId group) => save(changed => Remove(changed, group), static _ => { });

    private static void Remove(Manifest changed, GroupId group)
    {
        foreach (SpoiledState spoiled in changed.SpoiledStates.Where(spoiled => spoiled.Group == group.Value).ToArray())
        {
            changed.SpoiledStates.Remove(spoiled);
        }
    }
}
