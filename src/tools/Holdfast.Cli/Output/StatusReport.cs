using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server;
using Holdfast.Transfer.Formatting;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Output;

/// <summary>The cluster at one moment, as the node that was asked sees it.</summary>
/// <param name="Cluster">The cluster.</param>
/// <param name="Nodes">Its nodes.</param>
/// <param name="Partitions">Its partitions.</param>
/// <param name="Moves">The replicas that have to move; null from versions that don't say.</param>
internal sealed record StatusReport(ClusterInfo Cluster, IReadOnlyList<NodeInfo> Nodes, IReadOnlyList<PartitionInfo> Partitions, MovesInfo? Moves)
{
    /// <summary>Asks a node.</summary>
    public static async Task<StatusReport> AskAsync(IHoldfastClient client, CancellationToken cancellationToken) => new(
        await client.GetClusterAsync(cancellationToken),
        await client.GetNodesAsync(cancellationToken),
        await client.GetPartitionsAsync(cancellationToken),
        await MovesOfAsync(client, cancellationToken));

    /// <summary>The replicas that have to move; null from versions that don't say.</summary>
    public static async Task<MovesInfo?> MovesOfAsync(IHoldfastClient client, CancellationToken cancellationToken)
    {
        try
        {
            return await client.GetMovesAsync(cancellationToken);
        }
        catch (HoldfastException unknown) when (!unknown.Unreachable)
        {
            return null;
        }
    }

    /// <summary>Prints it; in colour only on a terminal.</summary>
    public void Print(TextWriter output, bool isTerminal)
    {
        IAnsiConsole console = ConsoleOf(output, isTerminal);
        string leader = Cluster.System?.Leader is { } id ? $", system leader {id}" : ", no system leader";
        console.Write(Cell($"cluster {DescribeName()}{Cluster.Id ?? "(not formed)"}: ", null));
        console.Write(Cell(Cluster.Health ?? "unknown", Colour(Cluster.Health)));
        output.WriteLine($", {Plural.Of(Nodes.Count, "node")}, {Plural.Of(Cluster.Partitions, "partition")}"
            + $"{(Cluster.AutoPartitions ? " (auto)" : "")}, {Plural.Of(Cluster.Replicas, "replica")}{leader}{DescribeLevel()}");
        if (Cluster is { Partitions: > 0, ToleratedFailures: { } tolerated })
        {
            output.WriteLine($"nodes that may fail without an outage: {tolerated}{DescribeWantedReplicas()}");
        }

        if (Cluster.Standby is { } standby)
        {
            output.WriteLine(StandbyText.Summarize(standby.Primary, standby.State, standby.LagMs));
        }

        foreach (string line in Cluster.Resize is { } resize ? ResizeReport.DescribeState(resize) : [])
        {
            output.WriteLine(line);
        }

        foreach (LevelHoldInfo hold in Cluster.FeatureLevel?.HeldBackBy ?? [])
        {
            output.WriteLine(
                $"the upgrade to feature level {Cluster.FeatureLevel!.Newest} is waiting for node {hold.Node}, which {hold.Why}");
        }

        if (Cluster.Leaders is { } leaders)
        {
            output.WriteLine($"leaders: {(leaders.GatheredAt is { } node ? $"gathered on node {node}" : "spread")} (mode {leaders.Mode})");
        }

        if (Cluster.Backup is { } backup)
        {
            output.WriteLine(backup.Until is { } until
                ? $"backed up until "
                    + $"{until.UtcDateTime:u}{(backup.Checked is { } good ? $"; a backup was last verified at {good.UtcDateTime:u}" : "")}"
                : "the first backup is being taken");
            if (backup.GapSince is { } gap)
            {
                output.WriteLine($"the backups have had a gap since {gap.UtcDateTime:u}; a new full backup will close it");
            }
        }

        if (Nodes.Select(static node => node.MaxmemoryPolicy).OfType<string>().Distinct().ToArray() is { Length: > 0 } policies)
        {
            output.WriteLine($"maxmemory-policy {string.Join(", ", policies)}; keys evicted since the nodes started: {Number(Nodes.Sum(static node => node.EvictedKeys))}");
        }

        output.WriteLine();
        Write(console, output, NodeTable());
        Print(console, output, Partitions, Moves);
        foreach (ProblemInfo problem in Cluster.Problems)
        {
            console.Write(Cell(problem.Code, Color.Red));
            output.WriteLine($": {problem.What}{(problem.Do is null ? string.Empty : "; " + problem.Do)}");
        }

        foreach (HintView hint in Cluster.Hints ?? [])
        {
            output.WriteLine($"hint: {hint.What}; {hint.Do}");
        }
    }

    /// <summary>Prints the partitions alone, and which of their replicas move.</summary>
    public static void Print(IReadOnlyList<PartitionInfo> partitions, MovesInfo? moves, TextWriter output, bool isTerminal) =>
        Print(ConsoleOf(output, isTerminal), output, partitions, moves);

    private static void Print(IAnsiConsole console, TextWriter output, IReadOnlyList<PartitionInfo> partitions, MovesInfo? moves)
    {
        PartitionInfo[] shown = [.. partitions.Where(static partition => partition is not { Slots.Count: 0, State: "ok" })];
        Write(console, output, PartitionTable(shown, moves?.Moves ?? []));
        if (shown.Length < partitions.Count)
        {
            output.WriteLine($"idle partitions, which own no slots and are kept for a later split: {partitions.Count - shown.Length}");
        }

        if (moves is { Moves.Count: > 0 } or { Paused: true } or { Stopped: not null })
        {
            output.WriteLine($"{DescribeMoves(moves)}; '{ProgramName.Typed} partition moves' shows the progress");
        }
    }

    /// <summary>How many replicas have to move, and whether they may.</summary>
    public static string DescribeMoves(MovesInfo moves)
    {
        string why = moves.Paused ? "; moves are paused" : moves.Stopped is { } stopped ? $"; moves are blocked: {stopped}" : string.Empty;
        return $"replicas to move: {Number(moves.Moves.Count)}{why}";
    }

    private string DescribeName()
    {
        string name = string.Join(", ", new[] { Cluster.Name, Cluster.Label }.OfType<string>());
        return name.Length > 0 ? $"{name}, " : string.Empty;
    }

    private string DescribeWantedReplicas() => Cluster.WantedReplicas is { } wanted && wanted > Cluster.Replicas
        ? $"; the number of replicas rises to {wanted} as nodes are added"
        : string.Empty;

    private string DescribeLevel() => Cluster.FeatureLevel is { } level ? $", feature level {level.Active}" : string.Empty;

    private Table NodeTable()
    {
        Table table = TableOf("node", "address", "state", "leaders", "replicas", "memory", "disk", "free", "fsync p99", "seen");
        foreach (NodeInfo node in Nodes)
        {
            table.AddRow(
                Cell(Number(node.Id), null),
                Cell(node.Address, null),
                Cell(node.State, Colour(node.State)),
                Cell(Number(node.Leaders), null),
                Cell(Number(node.Replicas), null),
                Cell(Memory(node), null),
                Cell(node.Disk?.State ?? "-", Colour(node.Disk?.State)),
                Cell(node.Disk is { } disk ? Units.Size(disk.FreeBytes) : "-", null),
                Cell(node.Disk is { } known ? $"{Number(known.FsyncP99Us)} us" : "-", null),
                Cell(node.LastSeenMs is { } seen ? $"{Number(seen)} ms ago" : "never", null));
        }

        return table;
    }

    private static Table PartitionTable(IReadOnlyList<PartitionInfo> partitions, IReadOnlyList<MoveInfo> moves)
    {
        ILookup<uint, string> movesOf = moves.ToLookup(move => move.Partition, move => $"{NodeOf(move.From)}>{NodeOf(move.To)}");
        string[] headings = ["partition", "slots", "leader", "term", "commit", "keys", "size", "state", "replicas"];
        bool areBusy = partitions.Any(partition => partition.Transactions + partition.Waiting > 0);
        Table table = TableOf(areBusy ? [.. headings, "transactions", "waiting"] : headings);
        foreach (PartitionInfo partition in partitions)
        {
            Text[] busy = areBusy ? [Cell(Number(partition.Transactions), null), Cell(Number(partition.Waiting), null)] : [];
            table.AddRow(
            [
                Cell(Number(partition.Id), null),
                Cell(DescribeSlots(partition.Slots), null),
                Cell(partition.Leader is { } leader ? Number(leader) : "none", partition.Leader is null ? Color.Red : null),
                Cell(Number(partition.Term), null),
                Cell(Number(partition.Commit), null),
                Cell(Number(partition.Keys), null),
                Cell(Units.Size(partition.Bytes), null),
                Cell(partition.State, Colour(partition.State)),
                Cell(string.Join(' ', partition.Replicas.Select(Describe).Concat(movesOf[partition.Id])), null),
                .. busy,
            ]);
        }

        return table;
    }

    private static string DescribeSlots(IReadOnlyList<int> bounds) => bounds.Count switch
    {
        0 => "idle",
        <= 4 => string.Join(',', bounds.Chunk(2).Select(static range => string.Join('-', range.Distinct()))),
        _ => $"{bounds.Chunk(2).Sum(static range => range[^1] - range[0] + 1)} in {bounds.Count / 2} ranges",
    };

    private static string Describe(ReplicaInfo replica)
    {
        string text = Number(replica.Node);
        text += replica.Role == "leader" ? "*" : replica.Role == "follower" ? string.Empty : $"({replica.Role})";
        return replica.State == "ok" ? text : $"{text}[{replica.State}]";
    }
}
