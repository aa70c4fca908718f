using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Runtime.Control.Views;

/// <summary>How many of the nodes that have joined are reachable from this one, including itself.</summary>
internal readonly record struct Reach(int Up, int Joined)
{
    public int Majority => (Joined / 2) + 1;

    public static Reach Of(IReadOnlyList<NodeView> nodes) => new(
        nodes.Count(node => node.State is NodeState.Up or NodeState.Draining), nodes.Count(node => node.State != NodeState.Joining));

    public string Describe(string node) => string.Create(
        CultureInfo.InvariantCulture, $"{node} can reach {Up} of {Joined} nodes, including itself, but a quorum needs {Majority}");
}
