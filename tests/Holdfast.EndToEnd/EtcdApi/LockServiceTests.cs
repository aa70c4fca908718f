using System.Text.Json.Nodes;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class LockServiceTests(EtcdNode node)
{
    private readonly GatewayClient _gateway = node.Gateway;

    [Fact]
    public async Task Waiters_get_a_lock_one_at_a_time_in_the_order_of_their_arrival()
    {
        List<Task<JsonNode>> calls = [];
        for (int i = 0; i < 4; i++)
        {
            // The keys sort in the opposite order.
            await _gateway.CallAsync("lease/grant", new { ID = 209 - i, TTL = 600 });
            calls.Add(LockAsync("fifo", $"{209 - i}"));
            await UntilKeysAsync("fifo", i + 1);
        }

        while (calls.Count > 0)
        {
            Assert.Same(calls[0], await Task.WhenAny(calls));
            JsonNode key = (await calls[0])["key"]!;
            calls.RemoveAt(0);
            Assert.Contains(Decode(key), await _gateway.ListAsync("fifo"));
            Assert.DoesNotContain(calls, call => call.IsCompleted);
            await _gateway.CallAsync("lock/unlock", new { key });
        }

        Assert.Empty(await _gateway.ListAsync("fifo"));
    }

    [Fact]
    public async Task A_waiter_whose_lease_has_ended_does_not_get_the_lock()
    {
        JsonNode owner = await LockAsync("expired", await _gateway.GrantAsync());
        string lease = await _gateway.GrantAsync();
        Task<GatewayError> waiter = _gateway.FailAsync("lock/lock", new { name = Utf8("expired"), lease });
        await UntilKeysAsync("expired", 2);

        await _gateway.CallAsync("lease/revoke", new { ID = lease });
        await _gateway.CallAsync("lock/unlock", new { key = owner["key"] });

        Assert.Equal("mutex: session is expired", (await waiter).Message);
    }

    [Fact]
    public async Task A_waiter_that_disconnects_gives_up_its_place()
    {
        await LockAsync("left", await _gateway.GrantAsync());
        using var leave = new CancellationTokenSource();
        Task<JsonNode> waiter = LockAsync("left", await _gateway.GrantAsync(), leave.Token);
        await UntilKeysAsync("left", 2);

        await leave.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiter);
        await UntilKeysAsync("left", 1);
    }

    [Fact]
    public async Task An_observer_sees_each_leader_and_each_value_that_it_proclaims()
    {
        byte[] name = Utf8("election");
        async Task<JsonNode> CampaignAsync(string value)
        {
            var request = new { name, lease = await _gateway.GrantAsync(), value = Utf8(value) };
            return (await _gateway.CallAsync("election/campaign", request))["leader"]!;
        }

        Assert.Equal("election: no leader", (await _gateway.FailAsync("election/leader", new { name })).Message);
        Task<GatewayResponses> observing = _gateway.OpenAsync("election/observe", new { name });

        JsonNode leader = await CampaignAsync("first");
        using GatewayResponses observer = await observing;
        Assert.Equal("first", Decode((await observer.ReadResultAsync())["kv"]!["value"]));

        Task<JsonNode> successor = CampaignAsync("second");
        await UntilKeysAsync("election", 2);
        await _gateway.CallAsync("election/proclaim", new { leader, value = Utf8("news") });
        Assert.Equal("news", Decode((await observer.ReadResultAsync())["kv"]!["value"]));
        Assert.False(successor.IsCompleted);

        await _gateway.CallAsync("election/resign", new { leader });
        Assert.Equal("second", Decode((await observer.ReadResultAsync())["kv"]!["value"]));
        Assert.Equal(Decode((await successor)["key"]), Decode((await _gateway.CallAsync("election/leader", new { name }))["kv"]!["key"]));
        Assert.Equal("election: not leader", (await _gateway.FailAsync("election/proclaim", new { leader })).Message);
    }

    private Task<JsonNode> LockAsync(string name, string lease, CancellationToken cancellation = default) =>
        _gateway.CallAsync("lock/lock", new { name = Utf8(name), lease }, cancellation);

    private Task UntilKeysAsync(string name, int count) =>
        node.Cluster.UntilAsync($"{name} has {count} keys", async () => (await _gateway.ListAsync(name)).Length == count);
}
