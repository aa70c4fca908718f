using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class TokenTests(EtcdNode node)
{
    private static readonly GatewayError Denied = new(403, 7, "etcdserver: permission denied");
    private static readonly GatewayError InvalidToken = new(401, 16, "etcdserver: invalid auth token");

    [Theory]
    [InlineData("kXbQwTzLmNpRsUvY.12")]
    [InlineData("Bearer eyJhbGciOiJSUzI1NiJ9.eyJ1c2VybmFtZSI6ImEifQ.c2ln")]
    public async Task A_token_of_another_etcd_is_ignored_while_authentication_is_off(string token) =>
        Assert.True(await (node.Gateway with { Token = token }).AcceptsAsync("kv/range", new { key = Utf8("ready") }));

    [Fact]
    public async Task A_token_gives_access_only_to_the_keys_of_its_user()
    {
        GatewayClient shop = await node.AddUserAsync("shop");
        string foreign = await node.Gateway.GrantAsync();
        await node.Gateway.PutAsync("private", lease: foreign);

        string own = await shop.GrantAsync();
        await shop.PutAsync("shop/a", lease: own);
        Assert.Equal("shop/a", Assert.Single(await shop.ListAsync("shop")));
        await shop.CallAsync("lease/revoke", new { ID = own });

        Assert.Equal(Denied, await shop.FailAsync("kv/put", new { key = Utf8("private") }));
        Assert.Equal(Denied, await shop.FailAsync("kv/range", new { key = Utf8("shop/"), range_end = Utf8("\0") }));
        Assert.Equal(Denied, await shop.FailAsync("kv/compaction", new { revision = 1 }));
        Assert.Equal(Denied, await shop.FailAsync("kv/put", new { key = Utf8("shop/b"), lease = foreign }));
        Assert.Equal(Denied, await shop.FailAsync("lease/revoke", new { ID = foreign }));
        Assert.Equal(Denied, await shop.FailAsync("lease/timetolive", new { ID = foreign, keys = true }));
        Assert.Equal(Denied, await shop.FailAsync("lock/lock", new { name = Utf8("private"), lease = foreign }));
        Assert.Equal(Denied, await shop.FailAsync("election/observe", new { name = Utf8("private") }));
        Assert.Equal(Denied, await (shop with { Port = node.EventsPort }).FailAsync("kv/put", new { key = Utf8("shop/a") }));
        using GrpcCall range = node.Open("KV/RangeStream", [Proto.Of((1, "private"))], shop.Token);
        Assert.Equal((Denied.Code, Denied.Message), await range.ReadStatusAsync());

        Assert.Equal(
            new GatewayError(400, 3, "etcdserver: authentication failed, invalid user ID or password"),
            await node.Gateway.FailAsync("auth/authenticate", new { name = "shop", password = "wrong" }));
        Assert.Equal(InvalidToken, await (shop with { Token = shop.Token![..^4] }).FailAsync("kv/range", new { key = Utf8("shop/a") }));
    }

    [Fact]
    public async Task A_watch_survives_a_refused_watcher_and_other_users_changes_but_ends_when_its_user_is_disabled()
    {
        GatewayClient user = await node.AddUserAsync("leaver");
        using GrpcCall watch = node.Open(
            "Watch/Watch", [Proto.Of((1, Proto.Of((1, "private")))), Proto.Of((1, Proto.Of((1, "leaver/a"))))], user.Token);
        Assert.Equal("rpc error: code = PermissionDenied desc = etcdserver: permission denied", (await watch.ReadAsync()).Text(6));
        Assert.Equal(1, (await watch.ReadAsync()).Number(3));

        await node.AddUserAsync("bystander");
        await node.Gateway.PutAsync("leaver/a", "visible");
        Assert.Equal("visible", (await watch.ReadAsync())[11][2].Text(5));

        var read = new { key = Utf8("leaver/a") };
        (await node.Cluster.HoldfastAsync(0, ["user", "set", "leaver", "--off", "--yes"])).Succeeded();
        await node.Cluster.UntilAsync("the user is disabled", async () => !await user.AcceptsAsync("kv/range", read));
        await node.Gateway.PutAsync("leaver/a", "hidden");

        Assert.Equal((14, "etcdserver: the login has expired, or the user's permissions have changed"), await watch.ReadStatusAsync());
        Assert.Equal(InvalidToken, await user.FailAsync("kv/range", read));
    }
}
