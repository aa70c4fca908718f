using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Holdfast.Client;
using Holdfast.EndToEnd.EtcdApi;
using Holdfast.EndToEnd.Harness;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Standby;

/// <summary>A cluster that the other site reaches only through a <see cref="Relay"/>, with the operator's commands on it.</summary>
internal sealed class Site : IAsyncDisposable
{
    private readonly HttpClient _http = new() { Timeout = Patience.Bound };

    private Site(Cluster cluster, TimeSpan roundTrip)
    {
        Cluster = cluster;
        Inbound = new Relay(cluster, roundTrip / 2);
    }

    public Cluster Cluster { get; }

    /// <summary>Carries the connections that the other site opens.</summary>
    public Relay Inbound { get; }

    public GatewayClient Etcd => new(_http, Cluster.PortOf(0));

    public HoldfastClientOptions ClientOptions =>
        new() { Endpoints = [new Endpoint("127.0.0.1", Cluster.PortOf(0))], Timeout = Patience.Bound };

    /// <summary>How many full copies the nodes have logged.</summary>
    public int FullCopies => Cluster.Story().AsSpan().Count("the full copy of ");

    public static async Task<Site> StartAsync(
        ITestOutputHelper output, int nodes = 1, int partitions = 1, TimeSpan roundTrip = default, params string[] flags) =>
        new(await Cluster.StartAsync(output, nodes, [$"--partitions={partitions}", .. flags]), roundTrip);

    /// <summary>Runs <c>holdfast standby</c> against this cluster.</summary>
    public Task<Ended> StandbyAsync(params string[] arguments) => Cluster.HoldfastAsync(id: null, ["standby", .. arguments]);

    public Task<Ended> TryFollowAsync(Site primary, params string[] flags) => StandbyAsync(
        ["follow", $"holdfast://{string.Join(',', primary.Inbound.Endpoints)}", "--self", string.Join(',', Inbound.Endpoints), .. flags]);

    public async Task FollowAsync(Site primary, params string[] flags)
    {
        (await TryFollowAsync(primary, flags)).Succeeded();
        await CatchUpAsync();
    }

    /// <summary>On a busy machine, the standby can be too far behind for a switchover, which then changes nothing.</summary>
    public async Task SwitchOverAsync(params string[] flags)
    {
        Ended ended = null!;
        await Cluster.UntilAsync("the standby is in sync", async () =>
            !(ended = await StandbyAsync(["switchover", .. flags])).Error.Contains("the standby is not in sync", StringComparison.Ordinal));
        ended.Succeeded();
    }

    /// <summary>Returns the time up to which the cluster says that it has its former primary's writes.</summary>
    public async Task<DateTimeOffset> PromoteAsync()
    {
        (await StandbyAsync("promote", "--yes")).Succeeded();
        JsonNode takeover = (await StatusAsync())["took_over"]!;
        Assert.False((bool)takeover["lossless"]!);
        return (DateTimeOffset)takeover["data_until"]!;
    }

    public Task<JsonNode> StatusAsync() => Patience.ForAsync(
        "the status is read", () => _http.GetFromJsonAsync<JsonNode>($"http://127.0.0.1:{Cluster.PortOf(0)}/v1/standby"), Cluster.Story);

    /// <summary>Waits until the standby says that it has all writes that were acknowledged before this call.</summary>
    public Task CatchUpAsync()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        return WaitAsync(
            "has caught up", standby => (string?)standby["state"] == "following" && (DateTimeOffset?)standby["data_until"] > now);
    }

    public Task WaitForStateAsync(string state) => WaitAsync($"is {state}", standby => (string?)standby["state"] == state);

    /// <summary>Sends commands on one connection, and returns the last reply. Words are separated by spaces.</summary>
    public async Task<RedisReply> CallAsync(params string[] commands) =>
        await CallAsync([.. commands.Select(command => command.Split(' '))]);

    public async Task<RedisReply> CallAsync(IReadOnlyList<string[]> commands)
    {
        await using RedisLink link = await RedisLink.OpenAsync(ClientOptions, CancellationToken.None);
        RedisReply reply = null!;
        foreach (string[] words in commands)
        {
            link.Add([.. words.Select(word => (RedisWord)word)]);
            await link.SendAsync(CancellationToken.None);
            reply = await link.ReadAsync(CancellationToken.None);
        }

        return reply;
    }

    public async Task AssertRefusesWritesAsync()
    {
        foreach (NodeClient node in Cluster.Clients)
        {
            await Cluster.UntilAsync("the node replies to a write", async () =>
            {
                using HttpResponseMessage response = await node.PutAsync("stray", "write");
                Assert.False(response.IsSuccessStatusCode, "a standby accepted a write");
                return response.StatusCode == HttpStatusCode.Conflict && (await response.FaultAsync()).Code == "read-only";
            });
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Inbound.DisposeAsync();
        await Cluster.DisposeAsync();
        _http.Dispose();
    }

    private async Task WaitAsync(string what, Func<JsonNode, bool> condition)
    {
        JsonNode? status = null;
        await Patience.UntilAsync(
            $"the standby {what}", async () => (status = await StatusAsync())["standby"] is { } standby && condition(standby),
            () => $"{status}\n{Cluster.Story()}");
    }
}
