using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>Recognizes the nodes that are too old to run beside this one, and says what the operator has to do.</summary>
internal static class UpgradeStep
{
    /// <summary>The release of <see cref="FeatureLevels.Oldest"/>.</summary>
    private const string Release = "0.4.0";

    public const string Remedy = $"upgrade the cluster to {Release} first, or stop all nodes and start them with the new version";

    public static bool IsNeeded(NodeLevel? level) => (level?.Supported ?? 0) < FeatureLevels.Oldest;

    public static string Describe(Member node) => string.Create(
        CultureInfo.InvariantCulture,
        $"node {node.Id} ({node.Address}) is refused, because it lacks feature level {FeatureLevels.Oldest} of Holdfast {Release}");

    public static string Explain(Member node) => $"{Describe(node)}; {Remedy}";
}
