using System.Buffers.Binary;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>Who forms a cluster, and with what: a function of its members, so that each of them makes the same.</summary>
internal static class Formations
{
    /// <summary>The cluster of these members, who are given by id.</summary>
    public static Formation Of(Member[] members, ClusterSettings settings)
    {
        ClusterSettings formed = settings.Clone();
        if (settings.AutoPartitions)
        {
            formed.Partitions = (uint)PartitionCount.For(members.Length, (int)settings.Replicas, ClusterMaps.PartitionByOf(settings));
        }

        return new() { ClusterId = ByteString.CopyFrom(IdOf(members)), Settings = formed, Members = { members } };
    }

    /// <summary>The settings that the members of a formation were started with.</summary>
    public static ClusterSettings SettingsOf(Formation formation)
    {
        ClusterSettings given = formation.Settings.Clone();
        given.Partitions = given.AutoPartitions ? EngineOptions.AutoPartitions : given.Partitions;
        return given;
    }

    /// <summary>What all members must have been started with.</summary>
    public static ClusterSettings SettingsOf(EngineOptions options) => new()
    {
        Partitions = (uint)options.Partitions,
        AutoPartitions = options.Partitions == EngineOptions.AutoPartitions,
        Replicas = (uint)options.Replicas,
        PartitionByFirstLevel = options.PartitionBy == PartitionBy.FirstLevel,
        MaxValueBytes = (uint)Math.Min(options.MaxValueBytes, Limits.MaxSmallValueBytes),
    };

    private static byte[] IdOf(Member[] members)
    {
        var random = new SeededRandom(members.Aggregate(0UL, (seed, member) =>
            new SeededRandom(seed ^ member.Incarnation ^ member.Id).NextUInt64()));
        var id = new byte[16];
        BinaryPrimitives.WriteUInt64LittleEndian(id, random.NextUInt64());
        BinaryPrimitives.WriteUInt64LittleEndian(id.AsSpan(8), random.NextUInt64());
        return id;
    }
}
