using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Commands;

[Trait("Tier", "Extended")]
public sealed class PartitionCommandTests
{
    private readonly CliRun _cli = new();

    [Fact]
    public async Task The_list_has_a_line_a_partition()
    {
        Assert.Equal(0, await _cli.RunAsync("partition", "list"));

        string[] lines = _cli.Output.TrimEnd().Split('\n');
        Assert.Equal(3, lines.Length);
        Assert.Matches(@"^0 +0-8191 +0 .* 0\* 1\[down\]", lines[1]);
    }

    [Fact]
    public async Task The_list_in_json_has_the_words_of_the_http_api()
    {
        Assert.Equal(0, await _cli.RunAsync("partition", "list", "--json"));

        using var list = JsonDocument.Parse(_cli.Output);
        Assert.Equal("under-replicated", list.RootElement.GetProperty("partitions")[0].GetProperty("state").GetString());
    }

    [Fact]
    public async Task Transactions_and_who_waits_for_them_stand_beside_their_partition_where_there_are_any()
    {
        Assert.Equal(0, await _cli.RunAsync("status"));
        Assert.DoesNotContain("waiting", _cli.Output, StringComparison.Ordinal);

        _cli.Client.Locked = (1, 12);
        Assert.Equal(0, await _cli.RunAsync("status"));

        Assert.Matches(@"\n0 .* 0\* 1\[down\] +1 +12 *\n1 .* 0 +0 *\n", _cli.Output);
    }

    [Fact]
    public async Task Moves_stand_beside_their_partitions_and_in_a_list_of_their_own()
    {
        _cli.Client.Placement = new MovesInfo(Paused: true, null, [new MoveInfo(0, 1, 4, "drain", "running 43 %"), new MoveInfo(1, null, 2, "repair", "waiting")]);
        foreach (string[] command in new string[][] { ["partition", "list"], ["status"], ["partition", "moves"] })
        {
            Assert.Equal(0, await _cli.RunAsync(command));
        }

        Assert.Equal(2, Regex.Count(_cli.Output, @"\n0 .* 0\* 1\[down\] 1>4"));
        Assert.Equal(3, Regex.Count(_cli.Output, "replicas to move: 2; moves are paused"));
        Assert.Matches("\n0 +1 +4 +drain +running 43 %", _cli.Output);
        Assert.Matches("\n1 +- +2 +repair +waiting", _cli.Output);
    }

    [Fact]
    public async Task Moves_are_paused_and_resumed()
    {
        Assert.Equal(0, await _cli.RunAsync("partition", "moves", "--pause"));
        Assert.Equal(0, await _cli.RunAsync("partition", "moves", "--resume"));

        Assert.Equal([PlacementChangeKind.Pause, PlacementChangeKind.Resume], _cli.Client.Changes.Select(change => change.Kind));
    }

    [Fact]
    public async Task A_replica_and_a_leader_go_where_they_are_told()
    {
        Assert.Equal(0, await _cli.RunAsync("partition", "move", "1", "--from", "0", "--to", "2"));
        Assert.Equal(0, await _cli.RunAsync("partition", "transfer", "1", "--to", "2"));

        Assert.Equal([(1u, 0u, 2u), (1u, 2u, 2u)], _cli.Client.Moves);
        Assert.Contains("moving partition 1 from node 0 to node 2", _cli.Output, StringComparison.Ordinal);
    }
}
