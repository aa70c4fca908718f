using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Decides, at the leader of group 0, whether a new node or an empty replacement directory may join a running cluster (docs/adr/0027).
/// </summary>
internal static class JoinPolicy
{
    /// <summary>How long a node must have been silent before another directory takes its place.</summary>
    public const long SilentMicros = 10_000_000;

    /// <summary>Whether a cluster that runs is to answer who asks, and not the formation: its directory is not one of those that formed it.</summary>
    public static bool IsOne(Hello hello, Formation formation) =>
        !hello.IsAnswer && hello.Formation is null && !formation.Members.Any(member => member.Id == hello.Sender.Id && member.Incarnation == hello.Sender.Incarnation);

    /// <summary>The map that takes a directory in; or why it isn't taken in yet.</summary>
    /// <param name="hello">What it asks.</param>
    /// <param name="map">The newest map.</param>
    /// <param name="formation">Who formed the cluster.</param>
    /// <param name="silentMicros">How long its node has been silent, as far as this one knows.</param>
    /// <param name="findNeeded">Finds a group that can't do without the lost replica of the node; null when there is none.</param>
    public static (ClusterMap? Map, string NotYet) Judge(Hello hello, ClusterMap map, Formation formation, long silentMicros, Func<NodeId, string?> findNeeded)
    {
        Member sender = hello.Sender;
        NodeRecord? record = ClusterNodes.Of(map, formation).FirstOrDefault(node => node.Member.Id == sender.Id);
        if (record is null)
        {
            return hello.Joins
                ? (TakeIn(map, formation, sender), "")
                : (null, Text($"node {sender.Id} is not registered in the cluster; start it with --join"));
        }

        if (record.Standing == NodeStanding.Left)
        {
            return (null, Text($"node {sender.Id} was permanently removed from the cluster; start it without --id to join with a new ID"));
        }

        if (record.Member.Incarnation == sender.Incarnation)
        {
            // It asks again before this node has written down the map that takes it in: another replica would cut it off from the system group.
            return (null, "");
        }

        if (record.Member.Incarnation == 0 || record.IsReplaced)
        {
            return (TakeIn(map, formation, sender), "");
        }

        return NodeAddress.Of(record.Member.Address) != NodeAddress.Of(sender.Address)
            ? (null, $"node {sender.Id} is registered at {record.Member.Address}, but was started at {sender.Address}; "
                + $"use the registered address, or run 'holdfast node replace {sender.Id}' if its data is lost")
            : silentMicros < SilentMicros
                ? (null, Text($"node {sender.Id} was seen {silentMicros / 1_000_000} s ago with a different data directory")
                    + Text($", and must be down for {SilentMicros / 1_000_000} s before it can be replaced"))
            : findNeeded(new NodeId(sender.Id)) is { } needed
                ? (null, Text($"{needed}; if its old data directory is lost, run 'holdfast node replace {sender.Id}' to replace it anyway"))
            : (TakeIn(map, formation, sender), "");
    }

    private static ClusterMap TakeIn(ClusterMap map, Formation formation, Member member)
    {
        ClusterMap next = ClusterMaps.After(map, formation);
        NodeRecord? record = next.Nodes.FirstOrDefault(node => node.Member.Id == member.Id);
        if (record is null)
        {
            record = new NodeRecord { Weight = 1 };
            next.Nodes.Insert(next.Nodes.Count(node => node.Member.Id < member.Id), record);
        }

        // Earlier replicas of the node were lost with its directory.
        next.LastGeneration++;
        ulong replica = new ReplicaId(new NodeId(member.Id), next.LastGeneration).Value;
        int vote = record.Member is { Incarnation: not 0 } ? next.SystemVoters.IndexOf(record.SystemReplica) : -1;
        if (vote >= 0)
        {
            next.SystemVoters[vote] = replica;
        }

        record.Member = member;
        record.FirstGeneration = next.LastGeneration;
        record.SystemReplica = replica;
        record.IsReplaced = false;
        return next;
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
