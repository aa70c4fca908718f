using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>A node as the planner sees it.</summary>
/// <param name="Id">The node.</param>
/// <param name="Zone">What fails as a whole, such as a rack or a hall. A node without one fails alone.</param>
/// <param name="Weight">Its share of the replicas compared with that of other nodes: 1..<see cref="MaxWeight"/>.</param>
/// <param name="Leaving">Whether it is drained or removed: it gives up its replicas and gets none.</param>
/// <param name="Dead">Whether it was silent for so long that its replicas are rebuilt elsewhere.</param>
public sealed record PlacementNode(NodeId Id, string? Zone = null, int Weight = 1, bool Leaving = false, bool Dead = false)
{
    /// <summary>The highest weight.</summary>
    public const int MaxWeight = 1000;

    /// <summary>Whether it may get replicas.</summary>
    public bool Stays => !Leaving && !Dead;
}
