using System.Diagnostics;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>A cluster that takes over from another one.</summary>
[Trait("Tier", "Extended")]
public sealed class HoldfastFollowerTests
{
    [Fact]
    public async Task A_cluster_takes_over_from_one_with_other_partitions_while_that_is_written_to()
    {
        await using var old = new HostedNode(options => options with { Partitions = 3 });
        await using var node = new HostedNode(options => options with { Partitions = 5 });
        await using ServerKeys from = await ServerKeys.OpenAsync(old.Endpoint);
        await using ServerKeys to = await ServerKeys.OpenAsync(node.Endpoint);
        await from.GiveAsync(Enumerable.Range(0, 500).Select(i => $"SET key{i} {i}"));
        await from.GiveAsync("RPUSH list a b c", "HSET hash f v", "ZADD board 1.5 ann", "SADD tags x y", "SET short 1 EX 9000", "SELECT 7", "SADD far 1", "SELECT 0");
        await from.GiveAsync([.. StreamSamples.Making, .. StreamSamples.Long(fieldBytes: 1)]);
        await from.AskAsync("FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('buy', function() return 7 end)");
        await to.GiveAsync("SET mine 1");

        string address = $"holdfast://{old.Endpoint}";
        var refused = new CliRun { HasNodes = true };
        Assert.Equal(1, await refused.RunAsync("migrate", "follow", address, "--endpoint", node.Endpoint.ToString()));
        Assert.Contains("the cluster already has 1 key: add --replace to empty it first", refused.Error, StringComparison.Ordinal);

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

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    public async Task A_copy_is_complete_although_its_source_is_resized_meanwhile(int before, int after)
    {
        await using var old = new HostedNode(options => options with { Partitions = before });
        await using var node = new HostedNode();
        await using ServerKeys from = await ServerKeys.OpenAsync(old.Endpoint);
        await using ServerKeys to = await ServerKeys.OpenAsync(node.Endpoint);
        string[] pairs = [.. Enumerable.Range(0, 20_000).Select(static number => $"key{number} {number}")];
        await from.GiveAsync(pairs.Chunk(1_000).Select(static some => $"MSET {string.Join(' ', some)}"));

        var update = new CliRun { HasNodes = true };
        Task<int> resize = update.RunAsync("cluster", "update", $"--partitions={after}", "--wait", "--endpoint", old.Endpoint.ToString());
        await FollowAsync(node, $"holdfast://{old.Endpoint}", async () =>
        {
            // A change of a list that is lost, repeated or out of order stays visible.
            for (int round = 0; !resize.IsCompleted; round++)
            {
                await from.GiveAsync(Enumerable.Range(0, 100).Select(list => $"RPUSH list{list} {round}").Append($"DEL key{round}"));
            }

            Assert.True(await resize == 0, update.Error);
            await SameAsync(from, to);
        });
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
        using var interrupt = new CancellationTokenSource();
        var run = new CliRun { HasNodes = true, Interrupt = interrupt.Token };
        Task<int> follower = run.RunAsync("migrate", "follow", address, "--replace", "--endpoint", node.Endpoint.ToString());
        Task working = work();
        if (await Task.WhenAny(working, follower) == follower)
        {
            Assert.True(await follower == 0, run.Error);
        }

        await working;
        await interrupt.CancelAsync();
        await follower;
        return run.Output;
    }
}
