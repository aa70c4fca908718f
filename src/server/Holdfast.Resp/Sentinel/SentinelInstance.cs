using Holdfast.Resp.Cluster;

namespace Holdfast.Resp.Sentinel;

/// <summary>One port of a node, presented as a master, a replica or a sentinel.</summary>
/// <param name="Role">Redis's word for the role: <c>master</c>, <c>slave</c> or <c>sentinel</c>.</param>
/// <param name="Node">The node.</param>
/// <param name="Port">The port.</param>
/// <param name="IsDown">Whether clients should avoid it.</param>
internal sealed record SentinelInstance(string Role, RedisNode Node, int Port, bool IsDown)
{
    public const string Master = "master";
    public const string Replica = "slave";
    public const string Sentinel = "sentinel";

    /// <summary>The host and port as events have them, separated by a space.</summary>
    public string Address => $"{Node.Host} {Port}";

    /// <summary>The same node and role, at the port for ordinary clients.</summary>
    public SentinelInstance AtMainPort() => this with { Port = Node.ClientPort };

    /// <summary>The name that Redis Sentinel would give it.</summary>
    public string NameUnder(string masterName) => Role switch
    {
        Master => masterName,
        Sentinel => Node.Name,
        _ => Node.Host.Contains(':', StringComparison.Ordinal) ? $"[{Node.Host}]:{Port}" : $"{Node.Host}:{Port}",
    };
}
