using Holdfast.Api;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// The cluster's limit for values. The formation holds the one that partitions start with. The map may hold a
/// higher one, which each partition's leader then writes to its log.
/// </summary>
internal static class ValueLimits
{
    /// <summary>Null until the cluster is known.</summary>
    public static int? Of(Manifest manifest) => manifest.Formation is { } formation ? Of(formation, ClusterMaps.NewestOf(manifest)) : null;

    /// <summary>The limit according to a map.</summary>
    public static int Of(Formation formation, ClusterMap? map) => (int)Math.Max(formation.Settings.MaxValueBytes, map?.MaxValueBytes ?? 0);

    /// <summary>Applies an operator's request to the next map.</summary>
    public static WishResult Raise(int? maxBytes, ClusterMap next, Formation formation)
    {
        int current = Of(formation, next);
        if (maxBytes is not { } wanted || wanted < current || wanted > Limits.DefaultMaxValueBytes)
        {
            return WishResult.Refused(FaultCode.BadRequest,
                $"the limit for values must be {current} to {Limits.DefaultMaxValueBytes} bytes; it can't be lowered");
        }

        next.MaxValueBytes = (uint)wanted;
        return wanted == current ? WishResult.Done : WishResult.Record(next);
    }
}
