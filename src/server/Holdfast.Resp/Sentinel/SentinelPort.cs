using System.Collections.Frozen;

namespace Holdfast.Resp.Sentinel;

/// <summary>What the Sentinel port serves. It needs no login, so no command here may show or change data, users or other clients.</summary>
internal static class SentinelPort
{
    private static readonly FrozenSet<string> Commands = new[]
    {
        "auth", "hello", "ping", "echo", "quit", "reset", "info", "role", "subscribe", "psubscribe", "unsubscribe", "punsubscribe",
        "client|id", "client|getname", "client|setname", "client|setinfo", "client|tracking", "client|no-evict", "client|no-touch",
    }.ToFrozenSet();

    /// <summary>Whether the port serves a command, given by its full name.</summary>
    public static bool Serves(string command) => Commands.Contains(command) || command.StartsWith("sentinel|", StringComparison.Ordinal);
}
