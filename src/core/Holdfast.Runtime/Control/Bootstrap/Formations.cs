using System.Buffers.Binary;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>Who forms a cluster, and with what: a function of its members, so that each of them makes the same.</summary>
internal static class Formations
{
    /// <summary>The cluster of these members, who are given by id.</summary>
    public static Formation Of(Member[] members, ClusterSettings settings) =>
        new() { ClusterId = ByteString.CopyFrom(IdOf(members)), Settings = settings, Members = { members } };

    /// <summary>What all members must have been started with.</summary>
    public static ClusterSettings SettingsOf(EngineOptions options) => new()
    {
        Partitions = (uint)options.Partitions,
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
