using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>What a standby is doing. Nodes send the numbers to each other: never change or reuse one.</summary>
[JsonConverter(typeof(KebabCase<StandbyState>))]
public enum StandbyState
{
    /// <summary>It has not reached its primary yet, or is electing the node that does.</summary>
    Connecting = 0,

    /// <summary>It receives or loads a full copy.</summary>
    Copying = 1,

    /// <summary>It applies the primary's changes.</summary>
    Following = 2,

    /// <summary>It gets no changes, or can't apply them.</summary>
    Failing = 3,

    /// <summary>It may have writes that the primary lacks, and waits for the operator.</summary>
    Diverged = 4,

    /// <summary>It is becoming the primary.</summary>
    TakingOver = 5,
}

/// <summary>The status of a standby cluster.</summary>
/// <param name="State">What it is doing.</param>
/// <param name="Primary">The endpoints of its primary, separated by commas.</param>
public sealed record StandbyView(StandbyState State, string Primary)
{
    /// <summary>It has all writes that the primary acknowledged before this time; null while it has no complete copy.</summary>
    public DateTimeOffset? DataUntil { get; init; }

    /// <summary>The age of <see cref="DataUntil"/> in ms, as of the last report.</summary>
    public long? LagMs { get; init; }

    /// <summary>By at least how many ms its clock is ahead of the primary's, or behind if negative; zero if they may agree.</summary>
    public long ClockSkewMs { get; init; }

    /// <summary>Why it is failing or has diverged.</summary>
    public string? Problem { get; init; }
}
