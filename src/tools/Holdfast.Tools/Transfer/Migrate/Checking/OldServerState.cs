using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>The configuration and statistics of the old server.</summary>
internal sealed record OldServerState
{
    /// <summary>Its counters and settings; empty when it doesn't tell them.</summary>
    public required RedisInfo Info { get; init; }

    /// <summary>The commands that were given, the most frequent first.</summary>
    public required IReadOnlyList<CommandUse> Commands { get; init; }

    /// <summary>Why the commands in use are not known; null when they are.</summary>
    public required string? CommandsRefused { get; init; }

    /// <summary>By how much its clock is ahead of the one here; null when it doesn't tell.</summary>
    public required TimeSpan? ClockAhead { get; init; }

    /// <summary>The search indexes.</summary>
    public required IndexList Indexes { get; init; }

    /// <summary>The libraries of functions.</summary>
    public required IReadOnlyList<string> Libraries { get; init; }

    /// <summary>Its users, except a default user without a password; null when it doesn't tell.</summary>
    public required IReadOnlyList<string>? Users { get; init; }

    /// <summary>Who is connected: programs with their machines, and how many connections each has.</summary>
    public required IReadOnlyList<(string Who, int Connections)> Clients { get; init; }

    /// <summary>Whether it can be followed: some have no command for it.</summary>
    public required bool CanBeFollowed { get; init; }

    /// <summary>Which events of keys are published; empty when none are, null when it doesn't tell.</summary>
    public required string? KeyEvents { get; init; }
}
