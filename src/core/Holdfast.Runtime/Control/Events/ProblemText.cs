using System.Globalization;
using Holdfast.Api;
using Holdfast.Runtime.Control.Views;

namespace Holdfast.Runtime.Control.Events;

/// <summary>Problems that begin and end, in sentences. The matter of one is its code, with the node that it is about: <c>disk-full/3</c>.</summary>
public static class ProblemText
{
    /// <summary>The code of a node that isn't heard.</summary>
    public const string NodeDown = "node-down";

    /// <summary>The code of a node that hears too few others.</summary>
    public const string NoMajority = "no-majority";

    private static readonly string[] Mild =
    [
        "disk-slow", "disk-full-soon", "memory-full-soon", "memory-nearly-full", "policies-differ", "replica-rebuilt", "replicas-missing",
        "secret-ignored", "setting-ignored",
    ];

    /// <summary>The code in a matter.</summary>
    public static string CodeOf(string matter) => matter.Split('/')[0];

    /// <summary>The node in a matter; null where it is about no single one.</summary>
    public static uint? NodeOf(string matter) =>
        matter.Split('/') is [_, var node] && uint.TryParse(node, NumberStyles.None, CultureInfo.InvariantCulture, out uint id) ? id : null;

    /// <summary>Whether only the node itself can tell of it.</summary>
    public static bool IsOwn(string matter) => CodeOf(matter) == NoMajority;

    /// <summary>How much it matters.</summary>
    public static EventLevel LevelOf(string code) => Mild.Contains(code) ? EventLevel.Warn : EventLevel.Bad;

    /// <summary>A phrase as the beginning of a sentence.</summary>
    public static string Sentence(string phrase) => phrase.Length == 0 ? "" : char.ToUpperInvariant(phrase[0]) + phrase[1..];

    /// <summary>That a problem began.</summary>
    public static string Began(string matter, ProblemView problem, ClusterView view) => problem.Code switch
    {
        NodeDown => $"Node {problem.Node} became unreachable",
        NoMajority => Reach.Of(view.Nodes).Describe($"Node {NodeOf(matter)}"),
        _ => Sentence(problem.What),
    };

    /// <summary>That it ended; empty where another event says so.</summary>
    public static string Ended(string matter, ClusterView view)
    {
        uint? node = NodeOf(matter);
        if (node is not null && view.Nodes.All(known => known.Id != node))
        {
            return "";
        }

        return CodeOf(matter) switch
        {
            NodeDown => $"Node {node} is reachable again",
            NoMajority => $"Node {node} can reach a majority of the nodes again",
            "no-leader" => "All partitions have a leader again",
            "replicas-missing" => "All partitions have all their replicas again",
            "disk-full" => $"The disk of node {node} has free space again",
            "disk-slow" => $"The disk of node {node} is back to normal speed",
            "memory-full" => $"Node {node} is below its --max-memory limit again",
            "memory-nearly-full" when view.Problems.Any(problem => problem.Code == "memory-full" && problem.Node == node) => "",
            "memory-nearly-full" => $"Node {node} has enough free memory again",
            "policies-differ" => "All nodes have the same --maxmemory-policy again",
            var code => $"The problem '{code}'{(node is null ? "" : $" on node {node}")} is resolved",
        };
    }
}
