namespace Holdfast.Server;

/// <summary>What <c>recover</c> is to look at, and whether it is to change something.</summary>
public sealed record RecoverOptions
{
    /// <summary>The data directories of nodes that are left, on this machine.</summary>
    public required IReadOnlyList<string> Data { get; init; }

    /// <summary>What was saved on the machines of other nodes that are left.</summary>
    public IReadOnlyList<string> Reports { get; init; } = [];

    /// <summary>The nodes that are lost for good.</summary>
    public IReadOnlySet<uint> Lost { get; init; } = new HashSet<uint>();

    /// <summary>Where to save what the directory holds, for other machines; null is nowhere.</summary>
    public string? Save { get; init; }

    /// <summary>Whether the cluster is to go on without the lost nodes; else nothing is changed.</summary>
    public bool Yes { get; init; }
}
