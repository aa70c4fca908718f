using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.QuorumRecovery;

namespace Holdfast.Server;

/// <summary>What is left of a cluster and what becomes of it, for people who have to decide at night.</summary>
internal static class RecoverText
{
    private static readonly string[] Headings = ["", "replicas were on", "surviving on", "surviving keys", "last surviving write",
        "after recovery"];

    /// <summary>One line for each group that lost its majority, and one for all others.</summary>
    public static void Describe(QuorumRecoveryPlan plan, TextWriter output)
    {
        GroupOutlook[] partitions = [.. plan.Groups.Skip(1)];
        GroupOutlook[] stopped = [.. partitions.Where(partition => plan.NodeOf(partition.Group) is not null)];
        string[][] rows = [Headings, .. stopped.Prepend(plan.Groups[0]).Select(group => RowOf(plan, group))];
        int[] widths = [.. Headings.Select((_, column) => rows.Max(row => row[column].Length))];
        foreach (string[] row in rows)
        {
            output.WriteLine(string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
        }

        int intact = partitions.Count(static partition => partition.HasMajority);
        output.WriteLine($"{intact} of {partitions.Length} partitions still have a quorum and lose no data");
        if (plan.LostSlots > 0)
        {
            output.WriteLine($"THE KEYS OF {Plural.Of(plan.LostSlots, "SLOT", "SLOTS")} ARE LOST: a resize moved them to lost replicas");
        }

        output.WriteLine();
    }

    /// <summary>What the operator does now.</summary>
    /// <param name="isDone">Whether the directories here were changed.</param>
    /// <param name="elsewhere">The nodes that are left on other machines.</param>
    /// <param name="output">Where it is said.</param>
    public static void SayWhatNext(bool isDone, IReadOnlyCollection<uint> elsewhere, TextWriter output) => output.WriteLine(
        !isDone
            ? "nothing was changed; add --yes to recover from the surviving data. Any write that is not on a surviving node is then lost "
                + "permanently, even if a lost disk is found later"
        : elsewhere.Count > 0
            ? "done on this machine; before you start any node, run 'holdfast recover' "
              + $"for {QuorumRecoveryPlan.NameOf(elsewhere)} too, with the same reports"
        : "done; start the surviving nodes, then start the lost nodes with empty directories so that their replicas are rebuilt");

    private static string[] RowOf(QuorumRecoveryPlan plan, GroupOutlook group)
    {
        string name = group.Group.IsSystem ? "system group" : $"partition {group.Group.Partition}";
        string keys = group.Group.IsSystem ? "" : (group.Best?.Keys ?? 0).ToString(CultureInfo.InvariantCulture);
        string written = group.Best is { WrittenMs: > 0 and var ms }
            ? DateTimeOffset.FromUnixTimeMilliseconds((long)ms).ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture)
            : "";
        string next = group.Group.IsSystem ? $"continues from node {plan.NodeOf(group.Group)}"
            : group.Best is null ? $"ALL ITS KEYS ARE LOST; restarts empty on node {plan.NodeOf(group.Group)}"
            : group.HasMajority ? $"continues from node {plan.NodeOf(group.Group)}, to settle which slots it owns after a resize"
            : $"continues with the data of node {plan.NodeOf(group.Group)}; newer writes may be lost";
        return [name, ListOf(group.Voters), group.Left.Count > 0 ? ListOf(group.Left) : "-", keys, written, next];
    }

    private static string ListOf(IEnumerable<NodeId> nodes) => string.Join(' ', nodes);
}
