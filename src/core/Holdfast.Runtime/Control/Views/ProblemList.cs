using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Metrics;
using Holdfast.Runtime.Control.Views;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime;

/// <summary>How many partitions have fewer replicas than wanted, and whether the moves that would copy them are paused.</summary>
internal readonly record struct MissingReplicas(int Partitions, int Wanted, bool AreMovesPaused);

/// <summary>What is wrong in a cluster as one of its nodes sees it, with what to do, and since when.</summary>
internal sealed class ProblemList
{
    /// <summary>From here on memory is nearly full, in percent: there is time left to do something.</summary>
    private const int NearlyFullPercent = 90;

    private readonly List<ProblemView> _found = [];
    private Dictionary<(string Code, uint? Node), DateTimeOffset> _since = [];
    private Dictionary<(string Code, uint? Node), DateTimeOffset> _before = [];
    private DateTimeOffset _now;

    /// <summary>Looks for all that is wrong.</summary>
    /// <param name="nodes">The nodes of the cluster.</param>
    /// <param name="partitions">Its partitions.</param>
    /// <param name="missing">The replicas that they lack.</param>
    /// <param name="hasSystemLeader">Whether the system group has a leader.</param>
    /// <param name="startProblems">What is wrong with how nodes were started.</param>
    /// <param name="load">What the cluster had to do lately.</param>
    /// <param name="unixMs">The time, in ms since the Unix epoch.</param>
    public IReadOnlyList<ProblemView> Find(
        IReadOnlyList<NodeView> nodes,
        IReadOnlyList<PartitionView> partitions,
        MissingReplicas missing,
        bool hasSystemLeader,
        IEnumerable<(uint? Node, NodeProblem Problem)> startProblems,
        IReadOnlyList<LoadSpan> load,
        long unixMs)
    {
        (_before, _since) = (_since, []);
        _now = DateTimeOffset.FromUnixTimeMilliseconds(unixMs);
        _found.Clear();
        FindInCluster(nodes, partitions, hasSystemLeader);
        foreach (NodeView node in nodes)
        {
            FindInNode(node);
        }

        foreach (NodeProblem problem in SpaceProblems.Find(nodes, partitions))
        {
            Add(problem.Code, problem.What, problem.Remedy);
        }

        FindMissingReplicas(missing);
        FindOtherPolicies(nodes);
        FindAhead(load, isCache: nodes.Any(static node => node.MakesRoom));
        foreach ((uint? node, NodeProblem problem) in startProblems)
        {
            Add(problem.Code, problem.What, problem.Remedy, node);
        }

        return [.. _found];
    }

    private void FindInCluster(IReadOnlyList<NodeView> nodes, IReadOnlyList<PartitionView> partitions, bool hasSystemLeader)
    {
        var reach = Reach.Of(nodes);
        if (reach.Joined > 0 && reach.Up < reach.Majority)
        {
            Add("no-majority", reach.Describe("this node"), "restart the nodes that are down, or fix the network between them");
        }
        else if (nodes.Count > 0 && !hasSystemLeader)
        {
            Add("no-system-leader", "the system group has no leader",
                "wait a few seconds for an election; if the problem persists, check the node logs");
        }

        int without = partitions.Count(partition => partition.State == PartitionState.NoLeader);
        if (without > 0)
        {
            Add(
                "no-leader",
                $"{Plural.Of(without, "partition has", "partitions have")} no leader",
                reach.Up >= reach.Majority && nodes.Any(static node => node.Loading > 0)
                    ? "wait for the nodes to load these partitions"
                    : "start the nodes of these partitions that are down, or fix the network between them");
        }
    }

    private void FindInNode(NodeView node)
    {
        if (node.State == NodeState.Down)
        {
            Add("node-down", $"node {node.Id} ({node.Address}) is unreachable",
                "check its process, its log and its network connection", node.Id);
            return;
        }

        if (node.Disk.State == DiskState.Full)
        {
            Add("disk-full", $"the disk of node {node.Id} is nearly full", "add disk space, delete keys, or replace the disk",
                node.Id, refusesWrites: true);
        }
        else if (node.Disk.State == DiskState.Slow)
        {
            Add("disk-slow", $"the disk of node {node.Id} is slow, so nodes with faster disks take over as leaders",
                "check what else is using the disk, or replace it", node.Id);
        }

        if (node.MaxMemoryBytes == 0 || node.MakesRoom)
        {
            return;
        }

        if (node.MemoryBytes >= node.MaxMemoryBytes)
        {
            Add(
                "memory-full",
                $"node {node.Id} has reached its --max-memory limit",
                "delete keys or raise --max-memory",
                node.Id,
                refusesWrites: true);
        }
        else if (node.MemoryBytes >= node.MaxMemoryBytes / 100 * NearlyFullPercent)
        {
            Add(
                "memory-nearly-full",
                $"node {node.Id} uses more than {NearlyFullPercent} % of its --max-memory limit",
                "delete keys or raise --max-memory before writes are rejected",
                node.Id);
        }
    }

    private void FindMissingReplicas(MissingReplicas missing)
    {
        if (missing.Partitions > 0)
        {
            Add(
                "replicas-missing",
                $"{Plural.Of(missing.Partitions, "partition has", "partitions have")} fewer than {Plural.Of(missing.Wanted, "replica")}",
                missing.AreMovesPaused
                    ? "moves are paused; resume them so that the missing replicas are copied"
                    : "don't stop another node until the replicas are copied; 'holdfast partition moves' shows the progress");
        }
    }

    private void FindOtherPolicies(IReadOnlyList<NodeView> nodes)
    {
        string[] policies =
        [
            .. from node in nodes
               where node.Version is not null
               group node.Id by node.MaxmemoryPolicy ?? EvictionPolicy.NoEviction.Name() into same
               select $"{same.Key} on node {string.Join(", ", same)}",
        ];
        if (policies.Length > 1)
        {
            Add(
                "policies-differ",
                "the nodes have different eviction policies, so a key is evicted only if every policy allows it: "
                    + $"{string.Join("; ", policies)}",
                "give all nodes the same --maxmemory-policy");
        }
    }

    private void FindAhead(IReadOnlyList<LoadSpan> load, bool isCache)
    {
        if (!isCache && !_found.Exists(static problem => problem.Code is "memory-full" or "memory-nearly-full") && Forecast.OfMemory(load) is { } memory)
        {
            Add("memory-full-soon", $"at the last hour's growth rate, memory use will reach --max-memory {Describe(memory)}",
                "delete keys, raise --max-memory, or add nodes");
        }

        if (!_found.Exists(static problem => problem.Code == "disk-full") && Forecast.OfDisks(load) is { } disks)
        {
            Add("disk-full-soon", $"at the last hour's growth rate, the disks will be full {Describe(disks)}",
                "add disk space, delete keys, or add nodes");
        }
    }

    private static string Describe(TimeSpan time) => time < TimeSpan.FromHours(2)
        ? string.Create(CultureInfo.InvariantCulture, $"in about {Math.Max(1, time.TotalMinutes):0} minutes")
        : string.Create(CultureInfo.InvariantCulture, $"in about {time.TotalHours:0} hours");

    private void Add(string code, string what, string todo, uint? node = null, bool refusesWrites = false)
    {
        DateTimeOffset since = _before.GetValueOrDefault((code, node), _now);
        _since[(code, node)] = since;
        _found.Add(new ProblemView(code, since, what, todo) { Node = node, RefusesWrites = refusesWrites });
    }
}
