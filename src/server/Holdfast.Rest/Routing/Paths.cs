namespace Holdfast.Rest.Routing;

/// <summary>The paths that more than the routing table names.</summary>
internal static class Paths
{
    /// <summary>Keys, listings and clears.</summary>
    public const string Keys = "/v1/kv";

    /// <summary>What stands before a key in a path.</summary>
    public const string KeyPrefix = Keys + "/";

    /// <summary>Locks.</summary>
    public const string Locks = "/v1/locks";

    /// <summary>What stands before a lock's key in a path.</summary>
    public const string LockPrefix = Locks + "/";

    /// <summary>Commands of the Redis protocol.</summary>
    public const string Commands = "/v1/command";

    /// <summary>Where a path's key begins; null where it has none.</summary>
    public static int? FindKey(string path) =>
        path.StartsWith(KeyPrefix, StringComparison.Ordinal) ? KeyPrefix.Length
        : path.StartsWith(LockPrefix, StringComparison.Ordinal) ? LockPrefix.Length
        : null;

    /// <summary>Where a call belongs. Clients of Redis over HTTP that are given the address of a node and no path find the commands, too.</summary>
    public static string Resolve(string method, string path) =>
        method == "POST" && path is "/" or "/pipeline" or "/multi-exec" ? Commands + path.TrimEnd('/') : path;
}
