using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Cluster;

/// <summary>The answer of <c>GET /v1/cluster</c>.</summary>
internal sealed record ClusterBody(
    string? Id,
    string? Name,
    string? Label,
    ulong Epoch,
    string Version,
    int Partitions,
    bool AutoPartitions,
    int Replicas,
    int WantedReplicas,
    int ToleratedFailures,
    string PartitionBy,
    int MaxValueBytes,
    ClusterHealth Health,
    IReadOnlyList<ProblemView> Problems,
    IReadOnlyList<HintView> Hints,
    SystemView System,
    LeadersView Leaders,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] FeatureLevelView? FeatureLevel,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JoiningNeeds? Joining,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] BackupView? Backup,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] StandbyView? Standby,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ResizeView? Resize,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] OperationView? Operation);

/// <summary>The body of <c>PATCH /v1/cluster</c>.</summary>
internal sealed record ClusterUpdateBody(
    string? Name, string? Label, LeaderMode? Leaders, int? MaxValueBytes, int? Replicas, WantedPartitions? Partitions, long? MaxSlotBytes);

/// <summary>The answer of <c>GET /v1/events</c>.</summary>
/// <param name="Events">The newest first.</param>
/// <param name="Next">From where the next page goes on; null at the end.</param>
internal sealed record EventsBody(IReadOnlyList<EventBody> Events, string? Next);

/// <summary>One event of <see cref="EventsBody"/>.</summary>
internal sealed record EventBody(
    string Id, DateTimeOffset Time, EventKind Kind, EventLevel Level, string? Code, uint? Node, string What, string? User, string? From);

/// <summary>The answer of <c>GET /v1/cluster/nodes</c>.</summary>
internal sealed record NodesBody(IReadOnlyList<NodeView> Nodes);

/// <summary>The answer of <c>GET /v1/cluster/load</c>: a number for each step, null where it isn't known.</summary>
internal sealed record LoadBody(
    long StepMs,
    DateTimeOffset Until,
    IReadOnlyList<double?> Reads,
    IReadOnlyList<double?> Writes,
    [property: JsonPropertyName("p50_us")] IReadOnlyList<long?> P50Us,
    [property: JsonPropertyName("p99_us")] IReadOnlyList<long?> P99Us,
    IReadOnlyList<long?> MemoryBytes,
    long MaxMemoryBytes,
    IReadOnlyList<double?> Evictions,
    IReadOnlyList<long?> DiskUsedBytes,
    long DiskTotalBytes,
    IReadOnlyList<NodeLoadBody> Nodes);

/// <summary>One node of <see cref="LoadBody"/>.</summary>
internal sealed record NodeLoadBody(uint Id, IReadOnlyList<double?> Operations);

/// <summary>The answer of <c>GET /v1/cluster/partitions</c>.</summary>
internal sealed record PartitionsBody(IEnumerable<PartitionBody> Partitions);

/// <summary>One partition of <see cref="PartitionsBody"/>.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Slots">The first and last slot of each of its ranges; empty if it is idle.</param>
/// <param name="Leader">The node that leads it, when known.</param>
/// <param name="Term">Its group's term.</param>
/// <param name="Commit">Its group's commit index.</param>
/// <param name="Keys">The number of its keys.</param>
/// <param name="Bytes">The bytes of its keys and values.</param>
/// <param name="State">Its state.</param>
/// <param name="Replicas">Its replicas by node.</param>
/// <param name="Transactions">Transactions over partitions that it takes part in and that are not finished everywhere; left out where there are none.</param>
/// <param name="Waiting">Requests that wait for keys that such a transaction holds; left out where there are none.</param>
internal sealed record PartitionBody(
    uint Id,
    int[] Slots,
    uint? Leader,
    ulong Term,
    ulong Commit,
    long Keys,
    long Bytes,
    PartitionState State,
    IReadOnlyList<ReplicaView> Replicas,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] uint Transactions,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] uint Waiting);

/// <summary>The body of <c>POST /v1/cluster/nodes</c>.</summary>
internal sealed record NewNodeBody(
    [property: JsonRequired] string Address,
    uint? Id,
    string? Zone,
    int? Weight);

/// <summary>The body of <c>PATCH /v1/cluster/nodes/ID</c>.</summary>
internal sealed record NodeChangeBody(string? Zone, int? Weight);

/// <summary>The answer of <c>GET /v1/cluster/operations</c>.</summary>
internal sealed record OperationsBody(IReadOnlyList<OperationView> Operations);

/// <summary>The answer of <c>GET /v1/cluster/moves</c>.</summary>
internal sealed record MovesBody(bool Paused, string? Stopped, IReadOnlyList<MoveView> Moves);

/// <summary>The answer of a health check that succeeds.</summary>
internal readonly record struct StatusBody(string Status);
