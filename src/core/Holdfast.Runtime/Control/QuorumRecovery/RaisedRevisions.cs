using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.QuorumRecovery;

/// <summary>
/// Keeps a recovered partition from reusing the revisions of lost writes, which clients may hold as fencing tokens or etcd revisions.
/// </summary>
internal static class RaisedRevisions
{
    /// <summary>Starts a rescue with the revision and the spaces.</summary>
    public static PendingRescue Plan(IReadOnlyList<Survivor> survivors)
    {
        uint level = survivors.Max(static survivor => survivor.FeatureLevel);
        SurvivingReplica[] replicas = [.. survivors.SelectMany(static survivor => survivor.Replicas)];

        // One revision serves all partitions, because nothing may be left of some. For the same reason, the default space always counts.
        IEnumerable<string> spaces = replicas.SelectMany(static replica => replica.Spaces).Append(SpaceName.Default.ToString());
        return new PendingRescue
        {
            Revision = replicas.Max(static replica => replica.Revision) + Revision.MaxLost,
            Spaces = { level >= FeatureLevels.Spaces ? spaces.Distinct().Order(StringComparer.Ordinal) : Enumerable.Empty<string>() },
        };
    }

    /// <summary>The commands that a partition applies before any new write.</summary>
    /// <param name="manifest">The manifest with the rescue.</param>
    /// <param name="servedSpaces">The spaces that the node has ports for. No survivor may have a replica of them.</param>
    /// <param name="partition">The partition.</param>
    public static List<byte[]> CommandsFor(Manifest manifest, IEnumerable<string> servedSpaces, PartitionId partition)
    {
        PendingRescue rescue = manifest.PendingRescue;
        List<byte[]> commands = rescue.Revision > 0 ? [Encode(Command.Skip(new Revision(rescue.Revision)))] : [];
        SlotLayout ranges = ClusterMaps.LayoutOf(manifest.NewestMap);
        if (manifest.NewestMap.Resize is not null)
        {
            commands.Add(Encode(Command.ResetSlots(ranges.ToBytes(), partition)));
        }

        PartitionBy partitionBy = manifest.Formation.Settings.PartitionByFirstLevel ? PartitionBy.FirstLevel : PartitionBy.Key;
        foreach (string name in rescue.Spaces.Count == 0 ? [] : rescue.Spaces.Union(servedSpaces))
        {
            if (SpaceName.TryParse(name, out SpaceName? space)
                && SlotHash.Of(space.Key.Span, partitionBy) is var slot && ranges.PartitionOf(slot) == partition)
            {
                commands.AddRange(Raise(space, slot, (long)rescue.Revision));
            }
        }

        return commands;
    }

    private static byte[][] Raise(SpaceName space, Slot slot, long floor)
    {
        byte[] Call(SpaceCall<bool> call, int keys)
        {
            byte[] slots = new byte[keys * sizeof(ushort)];
            for (int key = 0; key < keys; key++)
            {
                BinaryPrimitives.WriteUInt16LittleEndian(slots.AsSpan(key * sizeof(ushort)), slot.Value);
            }

            return Encode(Command.Call(call.ToRequest().Value, slots));
        }

        // A space that was lost entirely would count from 1, although restores may have raised it by billions. Publishing an empty draft
        // raises such a space, and fails for one that has keys or leases.
        var draft = new SpaceDraft(space, Id: 0);
        byte[] bump = Call(SpaceAdminCalls.Bump(space), keys: 1);
        return floor == 0 ? [bump] :
        [
            Call(SpaceAdminCalls.Import(draft, isFirst: true, [], []), keys: 1),
            Call(SpaceAdminCalls.Publish(draft, replaces: false, floor), keys: 2),
            Call(SpaceAdminCalls.Discard(draft), keys: 1),
            bump,
        ];
    }

    private static byte[] Encode(in Command command)
    {
        var output = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, output);
        return output.WrittenSpan.ToArray();
    }
}
