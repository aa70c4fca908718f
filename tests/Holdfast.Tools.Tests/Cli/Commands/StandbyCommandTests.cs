using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Cli.Tests.Commands;

public sealed class StandbyCommandTests
{
    [Theory]
    [InlineData("must have the form holdfast://", "redis://:canary@localhost:1")]
    [InlineData("the port must be a number", "holdfast://link:canary@localhost:x")]
    [InlineData("can't read the CA certificates", "holdfast://link:canary@localhost:1", "--primary-ca", "absent.pem")]
    [InlineData("cannot be used together", "holdfast://localhost:1", "--primary-ca", "absent.pem", "--primary-tls", "no")]
    public async Task A_wrong_link_is_refused_without_printing_its_secret(string error, params string[] arguments)
    {
        var cli = new CliRun();

        Assert.Equal(ExitStatus.Usage, await cli.RunAsync(["standby", "follow", .. arguments]));
        Assert.Contains(error, cli.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("canary", cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_standby_shows_its_role_and_is_promoted_only_after_a_confirmation()
    {
        await using SampleNode primary = await SampleNode.StartAsync(KeyType.String);
        await using SampleNode standby = await SampleNode.StartAsync(KeyType.String);
        await RunAsync(standby, ExitStatus.Failed, "this cluster is not a standby", "standby", "promote", "--yes");
        await FollowAsync(standby, primary);

        await RunAsync(standby, ExitStatus.Done, $"standby of {primary.Node.Endpoint}: following, lag ", "status");
        await RunAsync(standby, ExitStatus.Done, "\"role\":\"standby\"", "standby", "status", "--json");
        await RunAsync(standby, ExitStatus.Refused, "'holdfast standby status' shows the primary", "put", "k", "v");
        await RunAsync(standby, ExitStatus.Failed, "use 'holdfast standby switchover'", "migrate", "switch");
        await RunAsync(standby, ExitStatus.Usage, "add --yes to confirm", "standby", "promote");
        foreach ((string key, int status) in new[] { ("n", ExitStatus.Failed), ("y", ExitStatus.Done) })
        {
            var cli = new CliRun { HasNodes = true, Terminal = new FakeTerminal(key) };
            Assert.Equal(status, await cli.RunAsync("standby", "promote", "--endpoint", $"{standby.Node.Endpoint}"));
            Assert.Contains("it has all writes that the primary acknowledged before ", cli.Output, StringComparison.Ordinal);
        }

        await RunAsync(standby, ExitStatus.Done, "primary: this cluster accepts writes", "standby", "status");
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    [Trait("Tier", "Extended")]
    public async Task A_watch_gets_gaps_when_its_endpoint_leads_to_the_cluster_that_took_over(int before, int after)
    {
        await using SampleNode standby = await SampleNode.StartAsync(KeyType.String, options => options with { Partitions = after });
        SampleNode primary = await SampleNode.StartAsync(KeyType.String, options => options with { Partitions = before });
        await using var relay = new CuttingRelay(primary.Node.Endpoint, new SeededRandom(1), cuts: 0);
        await using var client = new HoldfastClient(ServedNode.ClientOptionsFor(relay.Endpoint));
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        await using IAsyncEnumerator<WatchEvent> watch = client.WatchAsync(cancellationToken: timeout.Token)
            .Where(static change => change.Kind != WatchEventKind.Progress).GetAsyncEnumerator();
        Task<bool> next;
        await using (primary)
        {
            await FollowAsync(standby, primary);
            next = watch.MoveNextAsync().AsTask();
            while (!next.IsCompleted)
            {
                await primary.CallAsync("SET", "early", "1");
            }
        }

        await standby.RunAsync("standby", "promote", "--yes", "--detach");
        relay.Target = standby.Node.Endpoint;
        Assert.True(await next);
        for (int gaps = 0; gaps < after; gaps += watch.Current.Gap?.Reason == WatchGapReason.Epoch ? 1 : 0)
        {
            Assert.True(await watch.MoveNextAsync());
        }

        await standby.CallAsync("MSET", "a", 1, "b", 1, "c", 1);
        HashSet<uint> partitions = [];
        for (int i = 0; i < 3 && await watch.MoveNextAsync(); i++)
        {
            Assert.Equal(WatchEventKind.Put, watch.Current.Kind);
            partitions.Add(watch.Current.Partition.Value);
        }

        Assert.Equal(after, partitions.Count);
    }

    private static async Task FollowAsync(SampleNode standby, SampleNode primary)
    {
        string address = $"holdfast://{primary.Node.Endpoint}";
        await RunAsync(standby, ExitStatus.Done, "users replace this cluster's", "standby", "follow", address);
        await SampleNode.UntilAsync(async () =>
            (await standby.Node.Client.GetClusterAsync()).Standby is { State: "following", LagMs: not null });
    }

    private static async Task RunAsync(SampleNode node, int status, string expected, params string[] arguments)
    {
        var cli = new CliRun { HasNodes = true };
        int actual = await cli.RunAsync([.. arguments, "--endpoint", $"{node.Node.Endpoint}", "--timeout", "60s"]);
        Assert.True(actual == status, $"exit status {actual}: {cli.Output}{cli.Error}");
        Assert.Contains(expected, cli.Output + cli.Error, StringComparison.Ordinal);
    }
}
