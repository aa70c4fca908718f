using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary><c>partition list</c></summary>
internal sealed class PartitionListCommand : ClientCommand
{
    public PartitionListCommand(CliHost host)
        : base(host, "list", "List the partitions with their leaders and replicas") => Options.Add(Switches.Json);

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        IReadOnlyList<PartitionInfo> partitions = await call.Client.GetPartitionsAsync(cancellationToken);
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(new PartitionReport(partitions), PartitionJson.Default.PartitionReport));
        }
        else
        {
            StatusReport.Print(partitions, await StatusReport.MovesOfAsync(call.Client, cancellationToken), call.Host.Out, call.Host.OutputIsTerminal);
        }

        return ExitStatus.Done;
    }
}

/// <summary><c>partition move PARTITION --from NODE --to NODE</c></summary>
internal sealed class PartitionMoveCommand : ClientCommand
{
    private static readonly Option<uint> From = PartitionSwitches.Node("--from", "ID of the node that has the replica");
    private static readonly Option<uint> To = PartitionSwitches.Node("--to", "ID of the node to move the replica to");

    public PartitionMoveCommand(CliHost host)
        : base(host, "move", "Move a replica to another node without downtime")
    {
        Arguments.Add(PartitionSwitches.Partition);
        Options.Add(From);
        Options.Add(To);
        Validators.Add(result =>
        {
            if (result.GetResult(From) is { } from && result.GetResult(To) is { } to && !from.Errors.Concat(to.Errors).Any() && result.GetValue(From) == result.GetValue(To))
            {
                result.AddError("--from and --to are the same node; to change the leader, use 'partition transfer'");
            }
        });
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        uint partition = call.Flags.GetValue(PartitionSwitches.Partition);
        uint from = call.Flags.GetValue(From);
        uint to = call.Flags.GetValue(To);
        await call.Client.MoveReplicaAsync(new PartitionId(partition), from, to, cancellationToken);
        call.Say(
            $"moving partition {partition} from node {from} to node {to}; '{ProgramName.Typed} partition list' shows when the move is "
            + $"done");
        return ExitStatus.Done;
    }
}

/// <summary><c>partition transfer PARTITION --to NODE</c></summary>
internal sealed class PartitionTransferCommand : ClientCommand
{
    private static readonly Option<uint> To = PartitionSwitches.Node("--to",
        "ID of the new leader, which must have a replica of the partition");

    public PartitionTransferCommand(CliHost host)
        : base(host, "transfer", "Make a node the preferred leader of a partition")
    {
        Arguments.Add(PartitionSwitches.Partition);
        Options.Add(To);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        uint partition = call.Flags.GetValue(PartitionSwitches.Partition);
        uint to = call.Flags.GetValue(To);
        await call.Client.TransferLeadershipAsync(new PartitionId(partition), to, cancellationToken);
        call.Say($"node {to} will become the leader of partition {partition} shortly");
        return ExitStatus.Done;
    }
}

/// <summary><c>partition moves [--pause | --resume]</c></summary>
internal sealed class PartitionMovesCommand : ClientCommand
{
    private static readonly Option<bool> Pause = new("--pause") { Description = "Do not start new moves, and pause a resize" };
    private static readonly Option<bool> Resume = new("--resume") { Description = "Allow new moves to start again" };

    public PartitionMovesCommand(CliHost host)
        : base(host, "moves", "List pending replica moves and their progress")
    {
        Options.Add(Switches.Json);
        Options.Add(Pause);
        Options.Add(Resume);
        Validators.Add(result =>
        {
            if (result.GetValue(Pause) && result.GetValue(Resume))
            {
                result.AddError("--pause and --resume cannot be used together");
            }
        });
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        if (call.Flags.GetValue(Pause) || call.Flags.GetValue(Resume))
        {
            bool isPause = call.Flags.GetValue(Pause);
            var change = new PlacementChange { Kind = isPause ? PlacementChangeKind.Pause : PlacementChangeKind.Resume };
            await call.Client.ChangePlacementAsync(change, cancellationToken);
            call.Say(isPause ? $"moves are paused until you run '{ProgramName.Typed} partition moves --resume'" : "moves resumed");
            return ExitStatus.Done;
        }

        MovesInfo moves = await call.Client.GetMovesAsync(cancellationToken);
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(moves, PartitionJson.Default.MovesInfo));
            return ExitStatus.Done;
        }

        call.Say(StatusReport.DescribeMoves(moves));
        if (moves.Moves.Count > 0)
        {
            Tables.Write(Tables.ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, Tables.OfMoves(moves.Moves));
        }

        return ExitStatus.Done;
    }
}

/// <summary>What the commands about one partition take.</summary>
internal static class PartitionSwitches
{
    public static Argument<uint> Partition { get; } = new("partition")
    {
        Description = "Partition number",
        CustomParser = result =>
        {
            if (!uint.TryParse(result.Tokens[0].Value, out uint partition))
            {
                result.AddError($"'{result.Tokens[0].Value}' is not a partition number");
            }

            return partition;
        },
    };

    public static Option<uint> Node(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "node",
        Required = true,
        CustomParser = result =>
        {
            if (!uint.TryParse(result.Tokens[0].Value, out uint node))
            {
                result.AddError($"{name}: '{result.Tokens[0].Value}' is not a node ID");
            }

            return node;
        },
    };
}

/// <summary>The partitions in the words of the HTTP API.</summary>
internal sealed record PartitionReport(IReadOnlyList<PartitionInfo> Partitions);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(PartitionReport))]
[JsonSerializable(typeof(MovesInfo))]
internal sealed partial class PartitionJson : JsonSerializerContext;
