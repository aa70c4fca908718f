using System.Text.Json.Serialization;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>A partition as last heard of.</summary>
public sealed record PartitionView
{
    /// <summary>Its id.</summary>
    public required uint Id { get; init; }

    /// <summary>The first slot of its first range; 0 if it is idle.</summary>
    public required int FirstSlot { get; init; }

    /// <summary>The last slot of its first range; -1 if it is idle.</summary>
    public required int LastSlot { get; init; }

    /// <summary>All its slots. Only a resize leaves a partition with several ranges, or none.</summary>
    [JsonIgnore]
    public IReadOnlyList<SlotRange> Ranges
    {
        get => field ?? (IsIdle ? [] : [SlotRange.Of(FirstSlot, LastSlot - FirstSlot + 1)]);
        init;
    }

    /// <summary>Whether it owns no slots. Its group stays, for a later split.</summary>
    [JsonIgnore]
    public bool IsIdle => LastSlot < FirstSlot;

    /// <summary>The node that leads it, when known.</summary>
    public uint? Leader { get; init; }

    /// <summary>Its group's term.</summary>
    public required ulong Term { get; init; }

    /// <summary>Its group's commit index.</summary>
    public required ulong Commit { get; init; }

    /// <summary>The number of its keys.</summary>
    public required long Keys { get; init; }

    /// <summary>How many of them expire. INFO tells it; the partitions of HTTP have the contract's fields alone.</summary>
    [JsonIgnore]
    public long KeysWithDeadline { get; init; }

    /// <summary>The databases that have keys. Empty if the counts come from an older version.</summary>
    [JsonIgnore]
    public IReadOnlyList<DatabaseTally> Databases { get; init; } = [];

    /// <summary>Its etcd keyspaces, apart from removed ones. They count toward its bytes, but not its keys.</summary>
    [JsonIgnore]
    public IReadOnlyList<SpaceTally> Spaces { get; init; } = [];

    /// <summary>Its etcd keyspaces that have nothing but a revision, such as removed ones.</summary>
    [JsonIgnore]
    public IReadOnlyList<SpaceTally> EmptySpaces { get; init; } = [];

    /// <summary>How many keys and fields have expired since the replica that counts them was loaded.</summary>
    [JsonIgnore]
    public ExpiryTally Expired { get; init; }

    /// <summary>The bytes of its keys and values.</summary>
    public required long Bytes { get; init; }

    /// <summary>Its largest slots, as its leader last reported them. Small ones are left out.</summary>
    [JsonIgnore]
    public IReadOnlyList<HeavySlotView> LargestSlots { get; init; } = [];

    /// <summary>How many transactions over partitions it takes part in that are not finished everywhere.</summary>
    public uint Transactions { get; init; }

    /// <summary>How many requests wait for keys that such a transaction holds.</summary>
    public uint Waiting { get; init; }

    /// <summary>Its state.</summary>
    public required PartitionState State { get; init; }

    /// <summary>Its replicas by node.</summary>
    public required IReadOnlyList<ReplicaView> Replicas { get; init; }
}
