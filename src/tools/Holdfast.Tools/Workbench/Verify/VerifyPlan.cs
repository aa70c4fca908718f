namespace Holdfast.Workbench.Verify;

/// <summary>Which faults a verification injects, and for how long.</summary>
/// <param name="Duration">How long faults are injected.</param>
/// <param name="Seed">Determines the faults and the clients' operations.</param>
/// <param name="Faults">The names of the faults.</param>
/// <param name="ReadsStale">Whether clients allow stale reads, which the checks must then detect.</param>
public sealed record VerifyPlan(TimeSpan Duration, ulong Seed, IReadOnlyList<string> Faults, bool ReadsStale = false);

/// <summary>The cluster that a verification starts on this machine.</summary>
/// <param name="Nodes">The number of nodes that form it.</param>
public sealed record LocalClusterOptions(int Nodes)
{
    /// <summary>An empty or new directory for data and logs; null creates a temporary one.</summary>
    public string? Folder { get; init; }

    /// <summary>Whether the directory is kept after a run that passed or was interrupted. After a failure it always is.</summary>
    public bool KeepsFolder { get; init; }

    /// <summary>Additional flags for each node.</summary>
    public IReadOnlyList<string> NodeFlags { get; init; } = [];

    /// <summary>The number of nodes that may join later. A cluster that has any can't have network or disk faults.</summary>
    internal int SpareNodes { get; init; }
}
