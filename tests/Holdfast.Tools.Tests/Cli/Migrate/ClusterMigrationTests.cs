using System.Diagnostics;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>A cluster that takes over from another one.</summary>
[Trait("Tier", "Extended")]
public sealed class ClusterMigrationTests
{
    [Fact]
    public async Task A_cluster_takes_over_from_one_with_other_partitions_while_that_is_written_to()
    {
        await using SampleNode source = await SampleNode.StartAsync(KeyType.String, static options => options with { Partitions = 3 });
        await using SampleNode target = await SampleNode.StartAsync(KeyType.String, static options => options with { Partitions = 5 });
        (HostedNode old, HostedNode node) = (source.Node, target.Node);
        await using ServerKeys from = await ServerKeys.OpenAsync(old.Endpoint);
        await using ServerKeys to = await ServerKeys.OpenAsync(node.Endpoint);
        await from.GiveAsync(Enumerable.Range(0, 500).Select(i => $"SET key{i} {i}"));
        await from.GiveAsync("RPUSH list a b c", "HSET hash f v", "ZADD board 1.5 ann", "SADD tags x y", "SET short 1 EX 9000");
        await from.GiveAsync("SELECT 7", "SADD far 1", "SELECT 0");
        await from.GiveAsync([.. StreamSamples.Making, .. StreamSamples.Long(fieldBytes: 1)]);
        await from.AskAsync("FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('buy', function() return 7 end)");
        await to.GiveAsync("SET mine 1");

        string address = $"holdfast://{old.Endpoint}";
        var refused = new CliRun { HasNodes = true };
        Assert.Equal(1, await refused.RunAsync("migrate", "follow", address, "--endpoint", node.Endpoint.ToString()));
        Assert.Contains("has keys, which a standby would lose; to accept that, use --replace", refused.Error, StringComparison.Ordinal);

        await FollowAsync(node, address, async () =>
        {
            await from.GiveAsync("LPUSH list 0", "DEL key1", "INCR key2");
            await SameAsync(from, to);
        });
        await from.GiveAsync("LINSERT list BEFORE b new", "DEL key3", "HSET hash g w", "SET passing 1 PX 1", "SUNIONSTORE all tags tags");
        await from.GiveAsync([.. StreamSamples.Changing, "DEL long"]);
        string said = await FollowAsync(node, address, async () =>
        {
            await SameAsync(from, to);
            await from.GiveAsync("INCR key2");
            var run = new CliRun { HasNodes = true };
            Assert.True(await run.RunAsync("migrate", "switch", "--endpoint", node.Endpoint.ToString()) == 0, run.Error);
            Assert.Contains("had acknowledged", run.Output, StringComparison.Ordinal);
        });
        Assert.Contains("resuming from where it stopped", said, StringComparison.Ordinal);
        await SameAsync(from, to);
        Assert.Equal("7", await to.AskAsync("FCALL", "buy", "0"));

        // What clients wrote since is theirs.
        var late = new CliRun { HasNodes = true };
        Assert.Equal(1, await late.RunAsync("migrate", "follow", address, "--replace", "--endpoint", node.Endpoint.ToString()));
        Assert.Contains("has already taken over from holdfast://", late.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_switch_fails_while_the_source_receives_writes()
    {
        await using SampleNode old = await SampleNode.StartAsync(KeyType.String);
        await using SampleNode node = await SampleNode.StartAsync(KeyType.String);
        await using var follower = new RunningFollower($"holdfast://{old.Node.Endpoint}", node.Node);
        await follower.SaysAsync("in sync");

        var run = new CliRun { HasNodes = true };
        Task<int> refused = run.RunAsync("migrate", "switch", "--endpoint", $"{node.Node.Endpoint}");
        long writes = 0;
        while (!refused.IsCompleted)
        {
            writes = (await old.CallAsync("INCR", "writes")).Number;
        }

        Assert.Equal(1, await refused);
        Assert.Contains("is still receiving writes", run.Error, StringComparison.Ordinal);
        await node.RunAsync("migrate", "switch");
        Assert.Equal(writes + 1, (await node.CallAsync("INCR", "writes")).Number);
        Assert.Equal(writes + 1, (await old.CallAsync("INCR", "writes")).Number);
        Assert.Equal(0, await follower.Status);
    }

    [Fact]
    public async Task A_lost_source_is_reported_and_the_switch_needs_neither_it_nor_the_follow_command()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.String);
        RunningFollower follower;
        await using (SampleNode old = await SampleNode.StartAsync(KeyType.String))
        {
            await old.CallAsync("SET", "order", "paid");
            follower = new RunningFollower($"holdfast://{old.Node.Endpoint}", node.Node);
            await follower.SaysAsync("in sync");
        }

        await using (follower)
        {
            await follower.SaysAsync("gets no changes");
        }

        var run = new CliRun { HasNodes = true };
        Assert.Equal(1, await run.RunAsync("migrate", "switch", "--endpoint", $"{node.Node.Endpoint}"));
        Assert.Contains("add --lost", run.Error, StringComparison.Ordinal);
        await node.RunAsync("migrate", "switch", "--lost");
        Assert.Equal("paid", (await node.CallAsync("GETDEL", "order")).Text);
    }

    [Fact]
    public async Task After_an_interrupted_switch_a_mirror_also_carries_the_first_writes()
    {
        await using SampleNode old = await SampleNode.StartAsync(KeyType.String);
        await using SampleNode node = await SampleNode.StartAsync(KeyType.String);
        string since = await WatchPosition.NowAsync(old.Node.Client, default);
        await old.CallAsync("SET", Migration.Key, new Migration("redis://older", MigrationState.Switched, "") { Since = since }.ToBytes());
        await using var follower = new RunningFollower($"holdfast://{old.Node.Endpoint}", node.Node);
        await follower.SaysAsync("in sync");
        await node.RunAsync("standby", "promote", "--detach", "--yes");
        await node.CallAsync("SET", "first", "1");

        await node.RunAsync("migrate", "switch");
        using var interrupt = new CancellationTokenSource();
        var run = new CliRun { HasNodes = true, Interrupt = interrupt.Token };
        Task<int> mirror = run.RunAsync("migrate", "mirror", $"redis://{old.Node.Endpoint}", "--endpoint", $"{node.Node.Endpoint}");
        await SampleNode.UntilAsync(async () => mirror.IsCompleted || (await old.CallAsync("GET", "first")).Text == "1");
        Assert.False(mirror.IsCompleted, run.Error);
        await interrupt.CancelAsync();
        await mirror;
    }

    [Theory]
    [InlineData(1, 3, false)]
    [InlineData(1, 3, true)]
    [InlineData(3, 1, true)]
    public async Task A_copy_is_complete_although_its_source_is_resized_meanwhile(int before, int after, bool isMirror)
    {
        await using SampleNode source = await SampleNode.StartAsync(KeyType.String, options => options with { Partitions = before });
        await using SampleNode target = await SampleNode.StartAsync(KeyType.String);
        (HostedNode old, HostedNode node) = (source.Node, target.Node);
        await using ServerKeys from = await ServerKeys.OpenAsync(old.Endpoint);
        await using ServerKeys to = await ServerKeys.OpenAsync(node.Endpoint);
        string[] pairs = [.. Enumerable.Range(0, 20_000).Select(static number => $"key{number} {number}")];
        await from.GiveAsync(pairs.Chunk(1_000).Select(static some => $"MSET {string.Join(' ', some)}"));

        var update = new CliRun { HasNodes = true };
        Task<int> resize = update.RunAsync("cluster", "update", $"--partitions={after}", "--wait", "--endpoint", old.Endpoint.ToString());
        await using RunningFollower follower =
            isMirror ? await RunningFollower.MirrorAsync(old, node) : new RunningFollower($"holdfast://{old.Endpoint}", node);

        // A change of a list that is lost, repeated or out of order stays visible.
        for (int round = 0; !resize.IsCompleted; round++)
        {
            await from.GiveAsync(Enumerable.Range(0, 100).Select(list => $"RPUSH list{list} {round}").Append($"DEL key{round}"));
        }

        Assert.True(await resize == 0, update.Error);
        await follower.SaysAsync("in sync");
        await SameAsync(from, to);
    }

    private static async Task SameAsync(ServerKeys from, ServerKeys to)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var waited = Stopwatch.StartNew();
        while (await from.ListAsync() is var wanted && await to.ListAsync() is var found && wanted != found)
        {
            if (waited.Elapsed > TimeSpan.FromSeconds(60))
            {
                Assert.Equal(wanted, found);
            }

            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Follows for as long as something takes, or until clients have switched; gives what it said.</summary>
    private static async Task<string> FollowAsync(HostedNode node, string address, Func<Task> work)
    {
        await using var follower = new RunningFollower(address, node, "--replace");
        await follower.SaysAsync("in sync");
        await work();
        return follower.Output;
    }
}
