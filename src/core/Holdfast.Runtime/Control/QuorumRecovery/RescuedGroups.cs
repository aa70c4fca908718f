using Google.Protobuf;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Control.QuorumRecovery;

/// <summary>Groups that lost their majority and go on from the replica here: each gets an entry that makes this its only voter.</summary>
internal static class RescuedGroups
{
    /// <summary>
    /// Carries out what the manifest says, durably, for the groups of one engine, while the node starts. All entries leave in one batch, and a group that has its own is left alone, so a crash
    /// at any point only has this done again.
    /// </summary>
    public static void GoOn(
        IDisk disk, Manifest manifest, EngineOptions options, GroupReplay replay, WriteAheadLog log, Predicate<GroupId> isOwn)
    {
        if (manifest.PendingRescue is not { } rescue)
        {
            return;
        }

        foreach (uint number in rescue.Groups)
        {
            var group = new GroupId(number);
            if (isOwn(group) && replay.Find(group) is var recovered && recovered.Last.Term.Value < rescue.Term)
            {
                GoOn(manifest, options, group, recovered, log);
            }
        }

        if (log.TakeBatch() is { } batch)
        {
            batch.Execute(disk);
            log.Complete(batch);
        }
    }

    private static void GoOn(Manifest manifest, EngineOptions options, GroupId group, RecoveredGroup recovered, WriteAheadLog log)
    {
        var term = new Term(manifest.PendingRescue.Term);
        ReplicaId self = HostedReplicas.Find(manifest, group)!.Value;
        LogIndex next = recovered.Last.Index.Next;
        Entry[] entries = group.IsSystem
            ? [MembersAt(next, SystemMembers(manifest)), new Entry(new EntryId(term, next.Next), EntryKind.Command, new SystemCommand { Map = manifest.NewestMap }.ToByteArray())]
            :
            [
                MembersAt(next, new Configuration([self])),
                .. RaisedRevisions.CommandsFor(manifest, options.EtcdPorts.Select(static port => port.Space), group.Partition)
                    .Select((command, i) =>
                        new Entry(new EntryId(term, new LogIndex(next.Value + 1 + (ulong)i)), EntryKind.Command, command)),
            ];

        // Where the snapshot is ahead of a log that holds something else, that is void from here on.
        EntryId restart = recovered.HasConflict ? recovered.Base.Id : default;
        recovered.HasConflict = false;
        recovered.HardState = new HardState(term, self);
        recovered.Entries.AddRange(entries);

        GroupId stored = StoredGroup.Of(group, self);
        Span<byte> state = stackalloc byte[LogRecords.StateBytes];
        LogRecords.EncodeState(recovered.HardState, restart, state);
        log.AppendState(stored, state);
        int size = LogRecords.EntriesHeaderBytes + EntryBlock.SizeOf(entries);
        Span<byte> record = log.ReserveEntries(stored, entries[0].Id.Index, entries[^1].Id.Index, size);
        LogRecords.EncodeEntriesHeader(recovered.Commit, record);
        EntryBlock.Encode(entries, record[LogRecords.EntriesHeaderBytes..]);
        recovered.LoggedBytes += size;

        Entry MembersAt(LogIndex index, Configuration members) => new(new EntryId(term, index), EntryKind.Configuration, members.Encode());
    }

    private static Configuration SystemMembers(Manifest manifest)
    {
        (IReadOnlyList<ReplicaId> voters, IReadOnlyList<ReplicaId> learners) = ClusterNodes.SystemMembersOf(manifest);
        return new Configuration(voters, learners);
    }
}
