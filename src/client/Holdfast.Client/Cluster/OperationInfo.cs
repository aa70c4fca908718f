using System.Text.Json.Serialization;
using Holdfast.Api;

namespace Holdfast.Client;

/// <summary>A change of the cluster's nodes that an operator asked for.</summary>
public sealed record OperationInfo
{
    /// <summary>Its id; of a mere plan, <c>"0"</c>.</summary>
    public required string Id { get; init; }

    /// <summary>What was asked, such as <c>add-node</c> or <c>remove-node</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>The node that it is about, when it is about one.</summary>
    public uint? Node { get; init; }

    /// <summary><c>pending</c>, <c>running</c>, <c>done</c>, <c>failed</c> or <c>cancelled</c>.</summary>
    public required string State { get; init; }

    /// <summary>In the reply to a drain, a removal or a change of the replicas: the replicas that each partition will have.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Replicas { get; init; }

    /// <summary>How many replicas have moved.</summary>
    public int Done { get; init; }

    /// <summary>How many replicas had to move.</summary>
    public int Total { get; init; }

    /// <summary>The bytes of the partitions that still have to move.</summary>
    public long Bytes { get; init; }

    /// <summary>The moves that are left.</summary>
    public IReadOnlyList<MoveInfo> Plan { get; init; } = [];

    /// <summary>The details of a resize, whose <see cref="Done"/> and <see cref="Total"/> count slots.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ResizeView? Resize { get; init; }

    /// <summary>Why it failed, or what it waits for.</summary>
    public string? Error { get; init; }

    /// <summary>When it was asked for.</summary>
    public DateTimeOffset Started { get; init; }

    /// <summary>When it ended.</summary>
    public DateTimeOffset? Finished { get; init; }
}

/// <summary>The operations, as <c>GET /v1/cluster/operations</c> wraps them.</summary>
/// <param name="Operations">The operations.</param>
internal sealed record OperationList(IReadOnlyList<OperationInfo> Operations);

/// <summary>The replicas that aren't where they should be.</summary>
/// <param name="Paused">Whether an operator paused all moves.</param>
/// <param name="Stopped">Why no move begins; null when moves may begin.</param>
/// <param name="Moves">The moves that put them there.</param>
public sealed record MovesInfo(bool Paused, string? Stopped, IReadOnlyList<MoveInfo> Moves);

/// <summary>A replica that isn't where it should be.</summary>
/// <param name="Partition">Its partition.</param>
/// <param name="From">The node that gives it up; null where the partition gets one more.</param>
/// <param name="To">The node that gets it; null where the partition gets one fewer.</param>
/// <param name="Reason">Why: <c>repair</c>, <c>drain</c>, <c>spread</c> or <c>balance</c>.</param>
/// <param name="State">How far it is, or what it waits for.</param>
public sealed record MoveInfo(uint Partition, uint? From, uint? To, string Reason, string State);
