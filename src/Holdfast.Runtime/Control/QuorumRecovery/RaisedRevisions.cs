using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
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
            Revision = level >= FeatureLevels.RaisedRevisions ? replicas.Max(static replica => replica.Revision) + Revision.MaxLost : 0,
            Spaces = { level >= FeatureLevels.Spaces ? spaces.Distinct().Order(StringComparer.Ordinal) : Enumerable.Empty<string>() },
        };
    }

    /// <summary>The commands that a partition applies before any new write.</summary>
    public static List<byte[]> CommandsFor(Manifest manifest, PartitionId partition)
    {
        PendingRescue rescue = manifest.PendingRescue;
        List<byte[]> commands = rescue.Revision > 0 ? [Encode(Command.Skip(new Revision(rescue.Revision)))] : [];
        var ranges = new SlotRanges(manifest.Map.Partitions.Count);
        PartitionBy partitionBy = manifest.Formation.Settings.PartitionByFirstLevel ? PartitionBy.FirstLevel : PartitionBy.Key;
        foreach (string name in rescue.Spaces)
        {
            if (SpaceName.TryParse(name, out SpaceName? space)
                && SlotHash.Of(space.Key.Span, partitionBy) is var slot && ranges.PartitionOf(slot) == partition)
            {
                byte[] slots = new byte[sizeof(ushort)];
                BinaryPrimitives.WriteUInt16LittleEndian(slots, slot.Value);
                commands.Add(Encode(Command.Call(SpaceAdminCalls.Bump(space).ToRequest().Value, slots)));
            }
        }

        return commands;
    }

    private static byte[] Encode(in Command command)
    {
        var output = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, output);
        return output.WrittenSpan.ToArray();
    }
}
