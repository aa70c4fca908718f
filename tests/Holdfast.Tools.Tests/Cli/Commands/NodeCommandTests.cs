using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Commands;

[Trait("Tier", "Extended")]
public sealed class NodeCommandTests
{
    private static readonly OperationInfo Running = new() { Id = "17", Kind = "remove-node", State = "running", Done = 1, Total = 4, Bytes = 2048 };

    private readonly CliRun _cli = new();

    [Fact]
    public async Task The_list_has_a_line_a_node()
    {
        Assert.Equal(0, await _cli.RunAsync("node", "list"));

        string[] lines = _cli.Output.TrimEnd().Split('\n');
        Assert.Equal(3, lines.Length);
        Assert.Matches("^node +address +state +zone +weight +replicas +leaders +memory", lines[0]);
        Assert.Matches(@"^0 +localhost:8000 +up +hall 2 +3 +0 +1 +1.5 KiB", lines[1]);
    }

    [Fact]
    public async Task The_list_in_json_has_the_words_of_the_http_api()
    {
        Assert.Equal(0, await _cli.RunAsync("node", "list", "--json"));

        using var list = JsonDocument.Parse(_cli.Output);
        Assert.Equal("hall 2", list.RootElement.GetProperty("nodes")[0].GetProperty("zone").GetString());
    }

    [Theory]
    [InlineData("localhost:8002", "server --id 2 --port 8002 --join localhost:8000")]
    [InlineData("d:8003", "server --id 2 --port 8003 --bind :: --insecure --advertise d:8003 --join localhost:8000")]
    public async Task Adding_a_node_tells_how_to_start_it(string address, string command)
    {
        _cli.Client.Operations.Enqueue(Running);
        Assert.Equal(0, await _cli.RunAsync("node", "add", address, "--zone", "b", "--weight", "2"));

        Assert.EndsWith(command, _cli.Output.TrimEnd(), StringComparison.Ordinal);
        Assert.Equal(new PlacementChange { Kind = PlacementChangeKind.AddNode, Address = address, Zone = "b", Weight = 2 }, Assert.Single(_cli.Client.Changes));
    }

    [Theory]
    [InlineData("off", false, null, "--bind :: --insecure --advertise d:1 --cluster-secret-file cluster-secret --join")]
    [InlineData("allow", false, null, "--bind :: --advertise d:1 --tls-cert node.pem --tls-key node.key --cluster-secret-file cluster-secret --join")]
    [InlineData("require", true, "nodes", "--tls-key node.key --tls require --tls-ca ca.pem --peer-certificate nodes --cluster-secret-file cluster-secret --join")]
    public async Task A_new_node_is_started_with_what_the_others_ask_for(string tls, bool authority, string? name, string flags)
    {
        _cli.Client.Joining = new JoiningInfo(tls, authority, name, ClusterSecret: true);
        _cli.Client.Operations.Enqueue(Running);
        Assert.Equal(0, await _cli.RunAsync("node", "add", "d:1"));

        Assert.Contains(flags, _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_node_is_started_with_the_flags_that_the_cluster_names()
    {
        _cli.Client.Joining = new JoiningInfo("off", false, null, ClusterSecret: false) { Flags = ["--backups", "/my backups"] };
        _cli.Client.Operations.Enqueue(Running);
        Assert.Equal(0, await _cli.RunAsync("node", "add", "d:1"));

        Assert.Contains(" --backups \"/my backups\" --join", _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_command_asks_for_what_it_says()
    {
        string[][] lines =
        [
            ["add", "d:8003", "--id", "7"], ["drain", "1"], ["keep", "1"], ["remove", "1", "--replicas", "1"], ["replace", "1"], ["update", "1", "--zone", ""],
        ];
        foreach (string[] line in lines)
        {
            Assert.Equal(0, await _cli.RunAsync(["node", .. line]));
        }

        Assert.Equal(
            [
                new() { Kind = PlacementChangeKind.AddNode, Node = 7, Address = "d:8003" },
                new() { Kind = PlacementChangeKind.DrainNode, Node = 1 },
                new() { Kind = PlacementChangeKind.KeepNode, Node = 1 },
                new() { Kind = PlacementChangeKind.RemoveNode, Node = 1, Replicas = 1 },
                new() { Kind = PlacementChangeKind.ReplaceNode, Node = 1 },
                new PlacementChange { Kind = PlacementChangeKind.UpdateNode, Node = 1, Zone = "" },
            ],
            _cli.Client.Changes);
        Assert.Equal(
            "node 7 has joined\nnode 1 has no replicas\nnode 1 stays in the cluster and will get replicas\nnode 1 has left\n"
                + "the replicas of node 1 have been rebuilt\nnode 1 updated\n",
            _cli.Output);
    }

    [Fact]
    public async Task Replacing_a_node_tells_how_to_start_it()
    {
        _cli.Client.Operations.Enqueue(Running);
        Assert.Equal(0, await _cli.RunAsync("node", "replace", "1"));

        Assert.StartsWith("node 1 may rejoin; start it with an empty directory:\n", _cli.Output, StringComparison.Ordinal);
        Assert.EndsWith("server --id 1 --port 8001 --advertise [::1]:8001 --join localhost:8000\n", _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Who_has_fewer_copies_is_told_what_is_given_up()
    {
        _cli.Client.Operations.Enqueue(Running);
        Assert.Equal(0, await _cli.RunAsync("node", "remove", "1", "--replicas", "1"));
        Assert.EndsWith("each partition will have 1 replica: keys are unavailable while their node is down, and are lost permanently if that node's disk fails\n", _cli.Output, StringComparison.Ordinal);

        Assert.Equal(0, await _cli.RunAsync("node", "remove", "1", "--replicas", "3", "--dry-run"));
        Assert.Contains(
            "nothing was changed\neach partition will have 3 replicas: one of them can be down or lost, "
            + "and the partition stays available\n",
            _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_prints_what_would_move()
    {
        _cli.Client.Operations.Enqueue(Running with { Plan = [new MoveInfo(5, 1, 4, "drain", "waiting for room")] });

        Assert.Equal(0, await _cli.RunAsync("node", "remove", "1", "--dry-run"));

        Assert.True(Assert.Single(_cli.Client.Changes).IsDryRun);
        Assert.StartsWith("replicas that would move: 1; nothing was changed\n", _cli.Output, StringComparison.Ordinal);
        Assert.Matches("\n5 +1 +4 +drain +waiting for room", _cli.Output);
    }

    [Fact]
    public async Task Waiting_ends_with_the_operation_whichever_node_is_left_to_tell()
    {
        _cli.Client.Operations.Enqueue(Running);
        _cli.Client.Operations.Enqueue(Running with { Done = 3 });
        _cli.Client.Operations.Enqueue(Running with { State = "done" });

        Assert.Equal(0, await _cli.RunAsync("node", "remove", "1", "--wait", "--endpoint", "b:1", "--json"));

        using var operation = JsonDocument.Parse(_cli.Output);
        Assert.Equal("done", operation.RootElement.GetProperty("state").GetString());
        Assert.Equal([new Endpoint("b", 1), new Endpoint("localhost", 8000)], _cli.Connected[^1].Endpoints);
    }

    [Theory]
    [InlineData("failed", "the operation failed: no room")]
    [InlineData("cancelled", "the operation was cancelled")]
    public async Task An_operation_that_comes_to_nothing_is_exit_status_3(string state, string what)
    {
        _cli.Client.Operations.Enqueue(Running);
        _cli.Client.Operations.Enqueue(Running with { State = state, Error = "no room" });

        Assert.Equal(3, await _cli.RunAsync("node", "drain", "1", "--wait"));
        Assert.Contains(what, _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_an_operation_waits_for_is_told()
    {
        _cli.Client.Operations.Enqueue(Running with { Error = "node 4 is down" });

        Assert.Equal(0, await _cli.RunAsync("node", "drain", "1"));
        Assert.EndsWith("waiting: node 4 is down\n", _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_the_cluster_refuses_is_exit_status_3_in_its_words()
    {
        _cli.Client.Failure = new HoldfastException(new Fault(FaultCode.NotEnoughNodes, Outcome.NotApplied, "3 copies need 3 nodes; add one first"));

        Assert.Equal(3, await _cli.RunAsync("node", "remove", "1"));
        Assert.Contains("not-enough-nodes: 3 copies need 3 nodes; add one first; nothing was changed", _cli.Error, StringComparison.Ordinal);
    }
}
