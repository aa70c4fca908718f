using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Startup;

/// <summary>Which partitions of a node are loaded together, and in which order.</summary>
internal static class LoadPlan
{
    /// <summary>Each share passes over the log once. With few for each thread that costs little, and a large partition still has one to itself.</summary>
    private const int SharesOfThread = 4;

    /// <summary>
    /// First come those that the node is to lead: after a restart of all nodes each begins with others, and the cluster serves long before they have loaded all.
    /// Among those the largest come first, so that the threads end together.
    /// </summary>
    /// <param name="manifest">Says who is to lead.</param>
    /// <param name="partitions">What there is to load, with the number of its engine.</param>
    /// <param name="threads">How many shares are loaded at once.</param>
    /// <param name="maxBytes">See <see cref="EngineOptions.MaxLoadingBytes"/>.</param>
    public static List<(int Engine, List<GroupLoad> Groups)> Deal(
        Manifest manifest, IReadOnlyList<(int Engine, GroupLoad Group)> partitions, int threads, long maxBytes)
    {
        long shareBytes = Math.Min(partitions.Sum(static partition => partition.Group.Bytes) / SharesOfThread, maxBytes) / threads;
        List<(int Engine, List<GroupLoad> Groups)> shares = [];
        Dictionary<(int Engine, int Rank), (List<GroupLoad> Groups, long Bytes)> open = [];
        foreach ((int engine, GroupLoad group) in partitions.OrderBy(partition => RankOf(manifest, partition.Group.Group)).ThenByDescending(static partition => partition.Group.Bytes))
        {
            (int, int) kind = (engine, RankOf(manifest, group.Group));
            if (!open.TryGetValue(kind, out (List<GroupLoad> Groups, long Bytes) share) || share.Bytes + (group.Bytes / 2) > shareBytes)
            {
                share = ([], 0);
                shares.Add((engine, share.Groups));
            }

            share.Groups.Add(group);
            open[kind] = (share.Groups, share.Bytes + group.Bytes);
        }

        return shares;
    }

    /// <summary>The place of the node's replica among those that the map names; one that is about to leave comes last.</summary>
    private static int RankOf(Manifest manifest, GroupId group)
    {
        int rank = ClusterMaps.NewestOf(manifest)!.Partitions[(int)group.Partition.Value].Replicas.IndexOf(HostedReplicas.Find(manifest, group)!.Value.Value);
        return rank < 0 ? int.MaxValue : rank;
    }
}
