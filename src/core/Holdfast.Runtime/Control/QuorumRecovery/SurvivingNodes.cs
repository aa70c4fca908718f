using System.Buffers.Binary;
using Google.Protobuf;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.QuorumRecovery;

/// <summary>Reads the directories of the nodes that survived the loss of a majority.</summary>
public static class SurvivingNodes
{
    private const int ChecksumBytes = sizeof(uint);

    /// <summary>Reads the directory of a node that doesn't run, and changes nothing in it.</summary>
    /// <exception cref="NodeStoppedException">It holds nothing of a cluster, or can't be trusted.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static Survivor Read(IDisk disk)
    {
        var untouched = new ReadOnlyDisk(disk);
        var options = new EngineOptions { Self = NodeRecovery.OwnerOf(untouched) ?? default, Address = "" };
        return NodeRecovery.Read(untouched, options, Describe);
    }

    /// <summary>The file that is taken to other machines: a checksum, then the message, since a file that was cut short could still be read.</summary>
    public static byte[] Encode(Survivor survivor)
    {
        byte[] message = survivor.ToByteArray();
        byte[] file = new byte[ChecksumBytes + message.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(file, Crc32C.Compute(message));
        message.CopyTo(file, ChecksumBytes);
        return file;
    }

    /// <summary>Reads such a file; null when it is none, or not whole.</summary>
    public static Survivor? Decode(ReadOnlySpan<byte> file) =>
        file.Length > ChecksumBytes && BinaryPrimitives.ReadUInt32LittleEndian(file) == Crc32C.Compute(file[ChecksumBytes..])
            ? Survivor.Parser.ParseFrom(file[ChecksumBytes..])
            : null;

    private static Survivor Describe(RecoveredNode node)
    {
        Manifest manifest = node.Manifest;
        if (manifest.Map is not { } first || !node.Groups.TryGetValue(GroupId.System, out RecoveredGroup? system))
        {
            throw new NodeStoppedException("it contains no data of a formed cluster");
        }

        var groups = node.Others.Prepend(node).SelectMany(static engine => engine.Groups).ToDictionary();
        ClusterMap[] maps = [ClusterMaps.NewestOf(manifest)!, ClusterMaps.NewestOf(system.System!) ?? first];
        return new Survivor
        {
            Self = manifest.Self,
            Start = manifest.Mark?.Start ?? 0,
            Formation = manifest.Formation,
            Map = maps.MaxBy(map => map.Version),
            FeatureLevel = Math.Max(manifest.FeatureLevel, system.System!.FeatureLevel),
            Replicas =
            {
                Enumerable.Range(0, maps[0].Partitions.Count).Select(partition => new PartitionId((uint)partition).Group)
                    .Prepend(GroupId.System)
                    .Where(group => HostedReplicas.Find(manifest, group) is not null)
                    .Select(group => Describe(manifest, group, groups.GetValueOrDefault(group))),
            },
        };
    }

    private static SurvivingReplica Describe(Manifest manifest, GroupId group, RecoveredGroup? held)
    {
        Configuration configuration = held?.Base.Configuration ?? HostedReplicas.FirstConfiguration(manifest, group);
        foreach (Entry entry in held?.Entries ?? [])
        {
            if (entry.Kind == EntryKind.Configuration && Configuration.TryDecode(entry.Data.Span, out Configuration? later))
            {
                configuration = later;
            }
        }

        return new SurvivingReplica
        {
            Group = group.Value,
            Replica = HostedReplicas.Find(manifest, group)!.Value.Value,
            Term = held?.HardState.Term.Value ?? 0,
            LastTerm = held?.Last.Term.Value ?? 0,
            LastIndex = held?.Last.Index.Value ?? 0,
            Configuration = ByteString.CopyFrom(configuration.Encode()),
            Keys = held?.Keyspace?.Count ?? 0,
            WrittenMs = held?.Keyspace?.TimeMs ?? 0,
            Revision = held?.Keyspace?.Revision.Value ?? 0,
            Spaces = { held?.Keyspace?.SpaceNames() ?? [] },
            SlotVersion = held?.Keyspace?.SlotVersion ?? 0,
            Slots = { held?.Keyspace?.Slots?.Ranges.Select(SpanOf) ?? [] },
            Parcel = held?.Keyspace?.ParcelSlots is { } parcel ? SpanOf(parcel) : null,
        };
    }

    private static SlotSpan SpanOf(SlotRange range) => new() { First = range.First.Value, Last = range.Last.Value };
}
