using System.Globalization;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>Why nodes can't form a cluster with each other, for the operator who started them.</summary>
internal static class FormationFaults
{
    public static NodeStoppedException OtherCluster(Member self, Member sender) => new(
        $"node {self.Id} and the node at {sender.Address} are not in the same cluster; "
            + $"start node {self.Id} with the addresses of its own cluster");

    public static NodeStoppedException DataIsGone(Member self) => new(
        $"data of node {self.Id} is gone: its data directory is empty, but the cluster has a different directory registered for this node; "
            + NodeStoppedException.WhatIsPossible);

    public static NodeStoppedException LevelIsTooHigh(Member self, uint level, uint supported) => new(
        $"node {self.Id} can't join: the cluster is at feature level {level}, but this node supports only up to level {supported}; "
            + "upgrade Holdfast, or remove --max-feature-level");

    public static NodeStoppedException SameId(Member one, Member other) => new(
        $"nodes {one.Address} and {other.Address} both have id {one.Id}; give each node a unique --id");

    public static NodeStoppedException OtherLists(Member self, Member teller, Member stranger) => new(
        $"the nodes have different --peers lists: {teller.Address} lists {stranger.Address} (node {stranger.Id}), "
        + $"but {self.Address} does not; start all nodes with the same --peers");

    public static NodeStoppedException Disagreement(Member self, ClusterSettings settings, int peers, Hello other) => new(
        $"nodes {self.Address} and {other.Sender.Address} disagree on the new cluster's settings: "
        + $"this node has {Describe(settings, peers)}; "
        + $"the other node has {Describe(other.Settings, (int)other.PeerCount)}. Start all nodes with the same settings and --peers, "
        + "and empty the data directory of any node that already accepted different settings");

    /// <summary>Two incarnations of one node at one address are no fault: its disk was lost.</summary>
    public static void RequireOwnIds(Member[] members)
    {
        for (int i = 1; i < members.Length; i++)
        {
            if (members[i - 1].Id == members[i].Id && members[i - 1].Address != members[i].Address)
            {
                throw SameId(members[i - 1], members[i]);
            }
        }
    }

    private static string Describe(ClusterSettings settings, int peers) => string.Create(
        CultureInfo.InvariantCulture,
        $"{peers + 1} nodes, {(settings.AutoPartitions ? "--partitions auto" : $"{settings.Partitions} partitions")}, "
        + $"{settings.Replicas} replicas, partitioned by {(settings.PartitionByFirstLevel ? "first-level" : "key")}, "
        + $"values up to {settings.MaxValueBytes} bytes");
}
