namespace Holdfast.Resp.Commands;

/// <summary>The modules of Redis 8 by which clients detect groups of commands.</summary>
internal static class BuiltInModules
{
    /// <summary>Each with the version whose behavior its commands follow.</summary>
    public static IReadOnlyList<(string Name, int Version, string Group)> All { get; } =
        [("ReJSON", 80001, JsonRows.Group), ("search", 80002, SearchRows.Group)];
}
