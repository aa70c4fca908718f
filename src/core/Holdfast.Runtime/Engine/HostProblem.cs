using Holdfast.Wire.Control;

namespace Holdfast.Runtime;

/// <summary>A problem with the configuration of a node or proxy, which its host finds and the cluster's status shows.</summary>
/// <param name="Code">A stable name.</param>
/// <param name="What">The sentence without its subject, which is the node or proxy.</param>
/// <param name="Remedy">What the operator should do.</param>
public sealed record HostProblem(string Code, string What, string Remedy)
{
    internal NodeProblem About(string subject) => new() { Code = Code, What = $"{subject} {What}", Remedy = Remedy };
}
