using Holdfast.Primitives;

namespace Holdfast.Resp.Commands;

/// <summary>The modules of Redis 8 by which clients detect groups of commands.</summary>
internal static class BuiltInModules
{
    /// <summary>Each with the version whose behavior its commands follow.</summary>
    public static IReadOnlyList<(string Name, int Version, string Group)> All { get; } =
        [("ReJSON", 80001, JsonRows.Group), ("search", 80002, SearchRows.Group)];

    /// <summary>Clients turn features on by the modules, so they are listed only if the cluster accepts their commands.</summary>
    public static IReadOnlyList<(string Name, int Version, string Group)> ListedBy(RespServer server) =>
        server.Cluster.Current.FeatureLevel is { Active: > 0 and < FeatureLevels.Documents } ? [] : All;
}
