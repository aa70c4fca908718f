using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary>The commands about nodes: what each takes, and what it tells.</summary>
internal static class NodeCommands
{
    private static readonly Argument<uint?> Node = new("node")
    {
        Description = "Node ID",
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = result =>
        {
            if (uint.TryParse(result.Tokens[0].Value, out uint node))
            {
                return node;
            }

            result.AddError($"'{result.Tokens[0].Value}' is not a node ID");
            return null;
        },
    };

    private static readonly Argument<Endpoint?> Address = new("address")
    {
        Description = "Address at which the other nodes reach the new node: HOST:PORT",
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = result =>
        {
            if (Endpoint.TryParse(result.Tokens[0].Value, out Endpoint? address))
            {
                return address;
            }

            result.AddError($"'{result.Tokens[0].Value}' is not a valid node address: use HOST:PORT");
            return null;
        },
    };

    private static readonly Option<uint?> Id = Switches.Number<uint>("--id",
        "ID of the new node [default: assigned by the cluster]", "a non-negative integer");

    private static readonly Option<int?> Replicas = Switches.Number<int>(
        "--replicas", "New number of replicas per partition; must be odd [default: unchanged]", "a number");

    private static readonly Option<int?> Weight = Switches.Number<int>(
        "--weight", "The node's share of the data relative to other nodes, 1 to 1000", "a number");

    private static readonly Option<string?> Zone = new("--zone")
    {
        Description = "Failure domain of the node, such as a rack; \"\" means none",
        HelpName = "zone",
    };

    /// <summary><c>node</c> with all its commands.</summary>
    public static Command Of(CliHost host)
    {
        var update = new NodeChangeCommand(host, "update",
            "Change a node's zone or weight", PlacementChangeKind.UpdateNode, Node, Zone, Weight);
        update.Validators.Add(result =>
        {
            if (result.GetResult(Zone) is null && result.GetResult(Weight) is null)
            {
                result.AddError("nothing to change: add --zone, --weight or both");
            }
        });
        return new Command("node", "List, add, drain, remove and replace nodes without downtime")
        {
            new NodeListCommand(host),
            new NodeChangeCommand(host, "add",
                "Allow a new node to join, and print the command that starts it", PlacementChangeKind.AddNode, Address, Id, Zone, Weight),
            new NodeChangeCommand(host, "drain",
                "Move all replicas off a node but keep it in the cluster", PlacementChangeKind.DrainNode, Node),
            new NodeChangeCommand(host, "remove",
                "Move all replicas off a node, then remove it permanently", PlacementChangeKind.RemoveNode, Node, Replicas),
            new NodeChangeCommand(host, "keep",
                "Cancel a removal or undo a drain, so that the node gets replicas again", PlacementChangeKind.KeepNode, Node),
            new NodeChangeCommand(host, "replace",
                "Allow a node that lost its data to rejoin with an empty directory", PlacementChangeKind.ReplaceNode, Node),
            update,
        };
    }

    /// <summary>What a command line asks for.</summary>
    public static PlacementChange Read(PlacementChangeKind kind, ParseResult flags) => new()
    {
        Kind = kind,
        Node = kind == PlacementChangeKind.AddNode ? flags.GetValue(Id) : flags.GetValue(Node),
        Address = flags.GetValue(Address)?.ToString(),
        Zone = flags.GetValue(Zone),
        Weight = flags.GetValue(Weight),
        Replicas = flags.GetValue(Replicas),
    };

    /// <summary>What has changed once it is done.</summary>
    public static string DescribeEnd(PlacementChangeKind kind, uint? node) => kind switch
    {
        PlacementChangeKind.AddNode => $"node {node} has joined",
        PlacementChangeKind.ReplaceNode => $"the replicas of node {node} have been rebuilt",
        PlacementChangeKind.RemoveNode => $"node {node} has left",
        PlacementChangeKind.DrainNode => $"node {node} has no replicas",
        PlacementChangeKind.KeepNode => $"node {node} stays in the cluster and will get replicas",
        _ => $"node {node} updated",
    };

    /// <summary>What goes on from now until it is done.</summary>
    /// <param name="change">What was asked for.</param>
    /// <param name="node">The node that it is about.</param>
    /// <param name="nodes">The nodes of the cluster.</param>
    /// <param name="joining">What a new one needs; null where the cluster doesn't say.</param>
    public static string DescribeStart(PlacementChange change, uint? node, IReadOnlyList<NodeInfo> nodes, JoiningInfo? joining) => change.Kind switch
    {
        PlacementChangeKind.AddNode => $"node {node} may join; start it with\n  {NodeStart.Of(node, change.Address, nodes, joining)}",
        PlacementChangeKind.ReplaceNode =>
            $"node {node} may rejoin; start it with an empty directory:\n  "
            + NodeStart.Of(node, nodes.FirstOrDefault(known => known.Id == node)?.Address, nodes, joining),
        PlacementChangeKind.RemoveNode =>
            $"moving replicas off node {node}, which will then leave; '{ProgramName.Typed} partition moves' shows the progress",
        _ => $"moving replicas off node {node}; '{ProgramName.Typed} partition moves' shows the progress",
    };
}
