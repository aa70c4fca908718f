using System.Globalization;
using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>How far a move is, or what holds it up.</summary>
/// <param name="Stage"><c>running</c>, <c>waiting</c> or <c>impossible</c>.</param>
/// <param name="Text">The same for a person, with details.</param>
public sealed record MoveState(string Stage, string Text)
{
    /// <summary>The stage of a move that is in progress.</summary>
    public const string RunningStage = "running";

    /// <summary>How much of a running move is done.</summary>
    public int Percent { get; private init; }

    /// <summary>Why it is impossible: <c>no-quorum</c>, <c>too-few-nodes</c> or <c>target-leaving</c>.</summary>
    public string? Obstacle { get; private init; }

    /// <summary>The unreachable node that it waits for.</summary>
    public NodeId? WaitsFor { get; private init; }

    internal static MoveState Running(int percent) =>
        new(RunningStage, string.Create(CultureInfo.InvariantCulture, $"running {percent} %")) { Percent = percent };

    internal static MoveState Waiting(string what) => new("waiting", $"waiting {what}");

    internal static MoveState WaitingFor(NodeId node) => Waiting($"for node {node}") with { WaitsFor = node };

    internal static MoveState Impossible(string obstacle, string why) => new("impossible", $"impossible: {why}") { Obstacle = obstacle };

    internal static MoveState TooFewNodes(string lacking) => Impossible("too-few-nodes", $"needs {lacking}");
}
