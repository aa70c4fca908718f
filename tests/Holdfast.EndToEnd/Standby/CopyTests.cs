using System.Net;
using System.Text.Json.Nodes;
using Holdfast.Client;
using Holdfast.EndToEnd.EtcdApi;
using Holdfast.EndToEnd.Harness;
using Holdfast.Redis;
using Xunit.Abstractions;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.Standby;

[Trait("Tier", "Extended")]
public sealed class CopyTests(ITestOutputHelper output)
{
    /// <summary>Each write runs once per round, with the round in place of <c>#</c>, and must change the reply to its read.</summary>
    private static readonly (string Write, string Read)[] Cases =
    [
        ("APPEND string #", "GET string"),
        ("MSET gone1 x gone2 x; DEL gone#", "MGET gone1 gone2"),
        ("RPUSH list a# b#; LPOP list", "LRANGE list 0 -1"),
        ("SADD set m#", "SMISMEMBER set m1 m2"),
        ("ZINCRBY scores #.5 ada", "ZRANGE scores 0 -1 WITHSCORES"),
        ("HINCRBY hash count #", "HGETALL hash"),
        ("HSET fields f# v; HPEXPIREAT fields 410244480000# FIELDS 1 f#", "HPEXPIRETIME fields FIELDS 2 f1 f2"),
        ("XADD stream #-1 field value", "XRANGE stream - +"),
        ("XGROUP CREATE stream g# 0; XREADGROUP GROUP g# ada STREAMS stream >", "XINFO GROUPS stream"),
        ("XREADGROUP GROUP g1 eve# STREAMS stream >", "XPENDING stream g1"),
        ("SETBIT bits 10# 1", "BITCOUNT bits"),
        ("PFADD visitors v#", "PFCOUNT visitors"),
        ("GEOADD places # # p#", "GEOHASH places p1 p2"),
        ("JSON.MERGE document $ {\"f#\":[#]}", "JSON.GET document"),
        ("SELECT 3; RPUSH list other#", "SELECT 3; LRANGE list 0 -1"),
        ("ACL SETUSER ada on >secret# ~shop#:* +get", "ACL GETUSER ada"),
        ("FT.CREATE index# PREFIX 1 item: SCHEMA color TAG; HSET item:# color red", "FT.SEARCH index# @color:{red} LIMIT 0 0"),
    ];

    [Fact]
    public async Task A_standby_has_every_kind_of_data_after_the_full_copy_and_after_later_changes()
    {
        using var folder = new TemporaryFolder();
        await using Site primary = await Site.StartAsync(output, partitions: 4, flags: ["--cluster-secret-file", folder["a"]]);
        await using Site standby = await Site.StartAsync(output, partitions: 2, flags: ["--cluster-secret-file", folder["b"]]);
        string[] before = [.. Cases.Select(_ => "")];

        foreach ((string round, string policy) in new[] { ("1", "volatile-ttl"), ("2", "allkeys-lru") })
        {
            foreach ((string write, _) in Cases)
            {
                (await primary.CallAsync(Parse(write, round))).OrThrow();
            }

            (await primary.CallAsync($"CONFIG SET maxmemory-policy {policy}")).OrThrow();
            (await primary.CallAsync([["FUNCTION", "LOAD", "REPLACE", Library(round)]])).OrThrow();
            long deadline = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds();
            (await primary.CallAsync($"SET expiring value PXAT {deadline}")).OrThrow();
            string lease = await primary.Etcd.GrantAsync();
            await primary.Etcd.PutAsync($"etcd/leased{round}", round, lease);
            await primary.Etcd.PutAsync("etcd/plain", round);

            await (round == "1" ? standby.FollowAsync(primary) : standby.CatchUpAsync());

            // An index is built in the background.
            await standby.Cluster.UntilAsync("the index has all hashes", async () =>
                Show(await standby.CallAsync($"FT.SEARCH index{round} * LIMIT 0 0")) == $"[{round}]");
            foreach ((int i, (_, string read)) in Cases.Index())
            {
                string expected = $"{read}: {Show((await primary.CallAsync(Parse(read, round))).OrThrow())}";
                Assert.NotEqual(before[i], expected);
                Assert.Equal(before[i] = expected, $"{read}: {Show(await standby.CallAsync(Parse(read, round)))}");
            }
            Assert.Equal(deadline, (await standby.CallAsync("PEXPIRETIME expiring")).Number);
            Assert.Equal(round, (await standby.CallAsync("FCALL_RO f 0")).Text);
            Assert.Equal("OK", (await standby.CallAsync($"AUTH ada secret{round}")).Text);
            Assert.Equal($"[maxmemory-policy {policy}]", Show(await standby.CallAsync("CONFIG GET maxmemory-policy")));
            Assert.Equal(await ReadEtcdAsync(primary), await ReadEtcdAsync(standby));
            JsonNode leased = await standby.Etcd.CallAsync("lease/timetolive", new { ID = lease, keys = true });
            Assert.Equal(("600", $"etcd/leased{round}"), ((string?)leased["grantedTTL"], Decode(leased["keys"]![0])));
        }

        Assert.Equal(1, standby.FullCopies);
    }

    [Fact]
    public async Task A_standby_refuses_writes_on_every_protocol()
    {
        await using Site primary = await Site.StartAsync(output);
        await using Site standby = await Site.StartAsync(output);
        await primary.Cluster.PutAsync(0, "key", "primary");
        await primary.Etcd.PutAsync("etcd/key", "primary");
        await standby.FollowAsync(primary);

        string[][] writes =
        [
            ["SET", "key", "x"], ["DEL", "key"], ["EXPIRE", "key", "1"], ["FLUSHALL"], ["BLPOP", "list", "0"],
            ["EVAL", "return redis.call('SET', KEYS[1], 'x')", "1", "key"], ["FT.CREATE", "index", "SCHEMA", "color", "TAG"],
            ["FUNCTION", "LOAD", Library("1")],
        ];
        foreach (string[] write in writes)
        {
            Assert.StartsWith($"{write[0]}: READONLY", $"{write[0]}: {Show(await standby.CallAsync([write]))}", StringComparison.Ordinal);
        }

        Assert.True((await standby.CallAsync("MULTI", "SET key x", "EXEC")).IsError);
        await standby.AssertRefusesWritesAsync();
        using HttpResponseMessage deletion = await standby.Cluster.Clients[0].DeleteAsync("key");
        Assert.Equal(HttpStatusCode.Conflict, deletion.StatusCode);

        await using var client = new HoldfastClient(standby.ClientOptions);
        HoldfastException refusal = await Assert.ThrowsAsync<HoldfastException>(async () => await client.PutAsync("key", "x"));
        Assert.Contains("is a standby", refusal.Message, StringComparison.Ordinal);

        object pair = new { key = Utf8("etcd/key") };
        foreach ((string route, object request) in new[] { ("kv/put", pair), ("kv/deleterange", pair), ("lease/grant", new { TTL = 60 }) })
        {
            GatewayError error = await standby.Etcd.FailAsync(route, request);
            Assert.Contains("standby", error.Message, StringComparison.Ordinal);
        }

        Assert.Equal("primary", await standby.Cluster.Clients[0].GetAsync("key"));
        Assert.Equal(await ReadEtcdAsync(primary), await ReadEtcdAsync(standby));
    }

    private static string Library(string result) =>
        $"#!lua name=lib\nredis.register_function{{function_name='f', flags={{'no-writes'}}, callback=function() return {result} end}}";

    private static string[] Parse(string commands, string round) => commands.Replace("#", round, StringComparison.Ordinal).Split("; ");

    private static string Show(RedisReply reply) =>
        reply.Items.Count > 0 ? $"[{string.Join(' ', reply.Items.Select(Show))}]" : reply.Text ?? "nil";

    /// <summary>The keys with their values, revisions and leases.</summary>
    private static async Task<string> ReadEtcdAsync(Site site) =>
        (await site.Etcd.CallAsync("kv/range", new { key = Utf8("etcd/"), range_end = Utf8("etcd0") }))["kvs"]!.ToJsonString();
}
