using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime;

/// <summary>
/// The node can't go on or can't start, for a reason in the outside world: its disk failed, its directory is another node's, its
/// data is gone. The message says what happened, why, and what to do. The host prints it and ends the process.
/// </summary>
public sealed class NodeStoppedException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>What is to be done about a directory that is gone, damaged or older than it was.</summary>
    internal const string WhatIsPossible =
        "if you have an intact, current copy of the directory, restart the node with it; otherwise restart it with an empty directory, "
        + "and the other nodes will rebuild its data, provided that they form a majority";

    /// <summary>A group holds something that only a newer program can read: to skip it would make replicas differ.</summary>
    internal static NodeStoppedException NeedsNewerProgram(GroupId group, UnreadableCommandException unread, string others = "") => new(
        $"group {group} contains {unread.Message}; a newer version of Holdfast wrote it, "
            + $"so start this node with the version that the other nodes run{others}",
        unread);

    /// <summary>The node has left its cluster for good.</summary>
    internal static NodeStoppedException Removed(NodeId node) => new(
        $"node {node} was removed from its cluster; to add this machine again, start a node with an empty data directory and --join")
    {
        IsRemoved = true,
    };

    /// <summary>The node goes on with another directory, or the cluster without the node.</summary>
    internal static NodeStoppedException Replaced(Member now)
    {
        string why = now.Incarnation == 0
            ? $"node {now.Id} was declared lost, and the cluster was recovered without it ('holdfast recover')"
            : $"node {now.Id} was replaced by a node with a different data directory at {now.Address}";
        return new($"{why}; the local data directory can no longer be used in the cluster, and was left unchanged");
    }

    /// <summary>What the directory has lost of what it held; null when that is not the reason.</summary>
    internal string? Damage { get; init; }

    /// <summary>Whether the reason is that the directory is an older copy of itself.</summary>
    internal bool IsOlderCopy { get; init; }

    /// <summary>Whether the reason is that another cluster has a node at this node's address. It must not serve after a restart.</summary>
    public bool IsInSecondCluster { get; init; }

    /// <summary>Whether the reason is that an operator removed the node from its cluster, so that there is nothing left for it to do.</summary>
    public bool IsRemoved { get; init; }
}
