using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Recording;

/// <summary>What the clients of a round saw. At its start, none of its keys existed.</summary>
/// <param name="Scope">The keys and the channel.</param>
/// <param name="Operations">The operations. Those of one client are in the order sent.</param>
/// <param name="Messages">The messages that each subscriber received, in order.</param>
/// <param name="WasHealthy">Whether no node failed or stalled. Only then are all messages delivered, counted and in commit order.</param>
internal sealed record History(RoundScope Scope, Operation[] Operations, string[][] Messages, bool WasHealthy)
{
    /// <summary>Whether the database had no keys but those of the round, so that DBSIZE must be exact.</summary>
    public bool HasOnlyOwnKeys { get; init; }
}
