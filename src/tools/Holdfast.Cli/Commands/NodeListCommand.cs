using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary><c>node list</c></summary>
internal sealed class NodeListCommand : ClientCommand
{
    public NodeListCommand(CliHost host)
        : base(host, "list", "List the nodes with their state, zone, weight and share of the data") => Options.Add(Switches.Json);

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeInfo> nodes = await call.Client.GetNodesAsync(cancellationToken);
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(new NodeReport(nodes), NodeJson.Default.NodeReport));
            return ExitStatus.Done;
        }

        Table table = TableOf("node", "address", "state", "zone", "weight", "replicas", "leaders", "memory");
        foreach (NodeInfo node in nodes)
        {
            table.AddRow(
                Cell(Number(node.Id), null),
                Cell(node.Address, null),
                Cell(node.State, Colour(node.State)),
                Cell(node.Zone ?? "-", null),
                Cell(Number(node.Weight), null),
                Cell(Number(node.Replicas), null),
                Cell(Number(node.Leaders), null),
                Cell(Memory(node), null));
        }

        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
        return ExitStatus.Done;
    }
}

/// <summary>The nodes in the words of the HTTP API.</summary>
internal sealed record NodeReport(IReadOnlyList<NodeInfo> Nodes);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(NodeReport))]
[JsonSerializable(typeof(OperationInfo))]
internal sealed partial class NodeJson : JsonSerializerContext;
