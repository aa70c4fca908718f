using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// What a node was started with and its formed cluster does not take: the directory knows better, and whoever said otherwise must be told.
/// </summary>
internal static class StartCheck
{
    /// <summary>The settings that are not taken, each with what counts instead.</summary>
    /// <param name="options">What the node was started with.</param>
    /// <param name="self">The node.</param>
    /// <param name="formation">Who formed the cluster, and with what.</param>
    /// <param name="nodes">All nodes on record, also those that left.</param>
    /// <param name="map">The newest map, if there is one.</param>
    public static IEnumerable<NodeProblem> IgnoredSettings(
        EngineOptions options, Member self, Formation formation, IReadOnlyList<NodeRecord> nodes, ClusterMap? map = null)
    {
        ClusterSettings settings = formation.Settings;
        if (DescribeOtherPeers(options, self, nodes, isAsFormed: nodes.Count == formation.Members.Count) is { } peers)
        {
            yield return Ignored(options, "peers", peers);
        }

        bool isByFirstLevel = options.PartitionBy == PartitionBy.FirstLevel;
        if (options.Given.Contains("partition-by") && isByFirstLevel != settings.PartitionByFirstLevel)
        {
            string formed = Text(settings.PartitionByFirstLevel);
            yield return Ignored(options, "partition-by", $"is {Text(isByFirstLevel)}, but the cluster was formed with {formed}");
        }

        // A flag that was right once stays right after an operator has changed the cluster's value. Auto names no number.
        uint partitions = map?.Resize?.To ?? settings.Partitions;
        uint[] knownPartitions = [EngineOptions.AutoPartitions, partitions, settings.Partitions, .. map?.Resize?.FormerCounts ?? []];
        if (options.Given.Contains("partitions") && !knownPartitions.Contains((uint)options.Partitions))
        {
            string origin = map?.Resize is null ? "formed with" : "resized to";
            yield return Ignored(
                options,
                "partitions",
                $"is {Text(options.Partitions)}, but the cluster was {origin} {Text(partitions)}",
                $"remove the flag, or run holdfast cluster update --partitions {Text(options.Partitions)}");
        }

        int replicas = ClusterNodes.WantedReplicas(map, formation);
        uint[] knownReplicas = [(uint)replicas, settings.Replicas, .. map?.FormerReplicas ?? []];
        if (map is not null && options.Given.Contains("replicas") && !knownReplicas.Contains((uint)options.Replicas))
        {
            yield return Ignored(
                options,
                "replicas",
                $"is {Text(options.Replicas)}, but the cluster's number is {Text(replicas)}",
                $"remove the flag, or run holdfast cluster update --replicas {Text(options.Replicas)}");
        }

        int maxValueBytes = ValueLimits.Of(formation, map);
        bool isKnownLimit = options.MaxValueBytes >= settings.MaxValueBytes && options.MaxValueBytes <= maxValueBytes;
        if (map is not null && options.Given.Contains("max-value-bytes") && !isKnownLimit)
        {
            yield return Ignored(
                options,
                "max-value-bytes",
                $"is {Text(options.MaxValueBytes)}, but the cluster's limit is {Text(maxValueBytes)}",
                "remove the flag; to raise the limit, run holdfast cluster update --max-value-bytes");
        }
    }

    /// <summary>The cluster went beyond the level that it was to be held at before this node could say so.</summary>
    public static NodeProblem LevelIsHigher(EngineOptions options, uint level) => Ignored(
        options,
        "max-feature-level",
        string.Create(CultureInfo.InvariantCulture, $"is {options.MaxFeatureLevel}, but the cluster is already at level {level}"),
        "remove the flag: the feature level can't be lowered");

    /// <summary>The node fails because somebody wants it to.</summary>
    public static NodeProblem OnPurpose(EngineOptions options, string flag) => new()
    {
        Code = "fails-on-purpose",
        What = $"node {options.Self} was started with {flag}, which injects faults",
        Remedy = "restart it without this flag, which is only for tests",
    };

    /// <summary>The node's address is not the one that the others have of it; null when it is, or when they reach it all the same.</summary>
    public static NodeProblem? OtherAddress(EngineOptions options, Member self, bool isReached)
    {
        NodeAddress now = NodeAddress.Of(options.Address);
        NodeAddress known = NodeAddress.Of(self.Address);
        return now == known || (isReached && now.Port == known.Port) || ((now.IsAny || known.IsAny) && now.Port == known.Port)
            ? null
            : new NodeProblem
            {
                Code = "address-changed",
                What = $"node {options.Self} was started at {options.Address}, but it is registered at {self.Address}, "
                    + "so the other nodes can't reach it",
                Remedy = $"restart it at {self.Address} (--port, --advertise); the address of a node can't be changed",
            };
    }

    private static string? DescribeOtherPeers(EngineOptions options, Member self, IReadOnlyList<NodeRecord> nodes, bool isAsFormed)
    {
        NodeAddress own = NodeAddress.Of(self.Address);
        NodeAddress[] given = [.. options.Peers.Select(NodeAddress.Of).Distinct().Where(peer => peer != own && peer != NodeAddress.Of(options.Address))];
        NodeAddress[] others = [.. nodes.Where(node => node.Member.Id != self.Id).Select(node => NodeAddress.Of(node.Member.Address))];

        // A list need not name nodes that came later, and may or may not name those that have left.
        int remaining = nodes.Count(node => node.Member.Id != self.Id && node.Standing != NodeStanding.Left);
        bool differs = given.Length > 0
            && ((isAsFormed && !options.Joins && given.Length < remaining) || given.Any(peer => others.All(peer.IsSurelyNot)));
        return differs
            ? $"is {string.Join(',', options.Peers)}, but the other nodes of the cluster are {DescribeAll(nodes, self)}"
            : null;
    }

    private static string DescribeAll(IReadOnlyList<NodeRecord> nodes, Member self)
    {
        string all = string.Join(',', nodes.Where(node => node.Member.Id != self.Id).Select(node => node.Member.Address));
        return all.Length > 0 ? all : "none (the cluster was formed with a single node)";
    }

    private static NodeProblem Ignored(
        EngineOptions options, string flag, string how, string remedy =
            "remove the flag or set it to the cluster's value; this setting can't be changed after the cluster is formed")
    {
        return new NodeProblem
        {
            Code = "setting-ignored",
            What = $"--{flag} of node {options.Self} is ignored: it {how}",
            Remedy = remedy,
        };
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Text(bool byFirstLevel) => byFirstLevel ? "first-level" : "key";
}
