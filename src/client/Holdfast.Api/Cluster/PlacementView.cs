using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>Where replicas go, and why.</summary>
/// <param name="IsPaused">Whether an operator paused all moves.</param>
/// <param name="Stopped">Why no move begins; null when moves may begin.</param>
/// <param name="Moves">Each replica that isn't where it should be.</param>
/// <param name="Operations">What operators asked for in the last day, the oldest first.</param>
public sealed record PlacementView(bool IsPaused, string? Stopped, IReadOnlyList<MoveView> Moves, IReadOnlyList<OperationView> Operations);

/// <summary>A replica that isn't where it should be.</summary>
/// <param name="Partition">Its partition.</param>
/// <param name="From">The node that gives it up; null where the partition gets one more.</param>
/// <param name="To">The node that gets it; null where the partition gets one fewer.</param>
/// <param name="Reason">Why: <c>repair</c>, <c>drain</c>, <c>spread</c> or <c>balance</c>.</param>
/// <param name="State">How it stands, for a person, such as <c>running 43 %</c>.</param>
/// <param name="Stage"><c>running</c>, <c>waiting</c>, <c>impossible</c>, or <c>planned</c> in a dry run.</param>
/// <param name="Percent">How much of a running move is done.</param>
/// <param name="Obstacle">Why it is impossible: <c>no-quorum</c>, <c>too-few-nodes</c> or <c>target-leaving</c>.</param>
/// <param name="WaitsFor">The unreachable node that it waits for.</param>
public sealed record MoveView(
    uint Partition, uint? From, uint? To, string Reason, string State,
    string Stage = "waiting", int Percent = 0, string? Obstacle = null, uint? WaitsFor = null);

/// <summary>How far an operation is.</summary>
public enum OperationState
{
    /// <summary>It has not begun.</summary>
    Pending,

    /// <summary>It goes on.</summary>
    Running,

    /// <summary>It is done.</summary>
    Done,

    /// <summary>It can't be done.</summary>
    Failed,

    /// <summary>An operator called it off.</summary>
    Cancelled,
}

/// <summary>Something about the nodes that an operator asked for.</summary>
public sealed record OperationView
{
    /// <summary>Its id; of a mere plan, <c>"0"</c>.</summary>
    public required string Id { get; init; }

    /// <summary>The kind of request, such as <c>add-node</c>, <c>remove-node</c> or <c>change-replicas</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>The node that it is about.</summary>
    public uint? Node { get; init; }

    /// <summary>In the reply to a drain, a removal or a change of the replicas: the replicas that each partition will have.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Replicas { get; init; }

    /// <summary>How far it is.</summary>
    public required OperationState State { get; init; }

    /// <summary>How many replicas have moved.</summary>
    public int Done { get; init; }

    /// <summary>How many replicas had to.</summary>
    public int Total { get; init; }

    /// <summary>The bytes of the partitions that still have to move.</summary>
    public long Bytes { get; init; }

    /// <summary>The moves that are left.</summary>
    public IReadOnlyList<MoveView> Plan { get; init; } = [];

    /// <summary>The details of a resize, whose <see cref="Done"/> and <see cref="Total"/> count slots.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ResizeView? Resize { get; init; }

    /// <summary>Why it failed, or what it waits for.</summary>
    public string? Error { get; init; }

    /// <summary>When it was asked for.</summary>
    public required DateTimeOffset Started { get; init; }

    /// <summary>When it ended.</summary>
    public DateTimeOffset? Finished { get; init; }
}
