using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>What an operator wants changed about the nodes of a cluster.</summary>
public enum PlacementChangeKind
{
    /// <summary>The node at an address gets an id, and may join with an empty directory. Asked again for the same address it is the same id.</summary>
    AddNode,

    /// <summary>A node gives up its replicas, then leaves for good.</summary>
    RemoveNode,

    /// <summary>A node gives up its replicas, and stays a member without any.</summary>
    DrainNode,

    /// <summary>A node that is being removed or drained, or was drained, stays and gets replicas again.</summary>
    KeepNode,

    /// <summary>A node's directory is gone, so an empty one takes its place, whatever the others still wait for.</summary>
    ReplaceNode,

    /// <summary>A node's zone or weight.</summary>
    UpdateNode,

    /// <summary>No move begins.</summary>
    Pause,

    /// <summary>Moves begin again.</summary>
    Resume,

    /// <summary>What people call the cluster, and what it is for.</summary>
    NameCluster,

    /// <summary>When the cluster is backed up.</summary>
    ScheduleBackups,

    /// <summary>Whether leaders are gathered or spread.</summary>
    PlaceLeaders,

    /// <summary>A higher limit for values.</summary>
    RaiseValueLimit,

    /// <summary>A restore is about to change keys.</summary>
    BeginRestore,

    /// <summary>A restore has finished or is abandoned.</summary>
    EndRestore,

    /// <summary>Changes the number of partitions. It replaces a resize in progress.</summary>
    Resize,

    /// <summary>Changes the wanted number of replicas.</summary>
    ChangeReplicas,
}

/// <summary>A wish of an operator: the value of <see cref="Operation.Place"/>, as JSON.</summary>
public sealed record PlacementChange
{
    /// <summary>What is wanted.</summary>
    public required PlacementChangeKind Kind { get; init; }

    /// <summary>The node; of a new one, null lets the cluster choose its id.</summary>
    public uint? Node { get; init; }

    /// <summary>The address of a new node.</summary>
    public string? Address { get; init; }

    /// <summary>The node's zone; empty is none; null leaves it as it is.</summary>
    public string? Zone { get; init; }

    /// <summary>The node's weight, 1 to 1000; null leaves it as it is.</summary>
    public int? Weight { get; init; }

    /// <summary>With a removal or a change of the replicas: the wanted number of replicas, odd; null leaves it as it is.</summary>
    public int? Replicas { get; init; }

    /// <summary>The cluster's name; empty is none; null leaves it as it is.</summary>
    public string? Name { get; init; }

    /// <summary>What the cluster is for, such as <c>production</c>; empty is nothing; null leaves it as it is.</summary>
    public string? Label { get; init; }

    /// <summary>The schedule of backups, as it is to be on record.</summary>
    public string? Backups { get; init; }

    /// <summary>The mode for <see cref="PlacementChangeKind.PlaceLeaders"/>.</summary>
    public LeaderMode? Leaders { get; init; }

    /// <summary>The limit for <see cref="PlacementChangeKind.RaiseValueLimit"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MaxValueBytes { get; init; }

    /// <summary>The restore that begins or ends. Null ends all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnfinishedRestore? Restore { get; init; }

    /// <summary>The wanted number of partitions for <see cref="PlacementChangeKind.Resize"/>, 1 to 1024. It stays pinned.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Partitions { get; init; }

    /// <summary>With a resize, instead of <see cref="Partitions"/>: take the number that suits the nodes, and split as they grow.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAuto { get; init; }

    /// <summary>With a resize: a slot with more bytes stays where it is. Null is 32 MiB, or less on small nodes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? MaxSlotBytes { get; init; }

    /// <summary>Whether only the plan is wanted, and nothing is to change.</summary>
    public bool IsDryRun { get; init; }
}

/// <summary>How <see cref="PlacementChange"/> and <see cref="OperationView"/> are written: names in snake_case, states in kebab-case.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    Converters =
    [
        typeof(InstantConverter), typeof(KebabCase<PlacementChangeKind>), typeof(KebabCase<OperationState>), typeof(KebabCase<LeaderMode>),
    ])]
[JsonSerializable(typeof(PlacementChange))]
[JsonSerializable(typeof(OperationView))]
public sealed partial class PlacementJson : JsonSerializerContext;
