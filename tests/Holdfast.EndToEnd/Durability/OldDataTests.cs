using System.Globalization;
using System.Net;
using System.Reflection;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Durability;

/// <summary>
/// Data directories of earlier programs. Each fixture is the directory of a node, alone in its cluster, that was killed: with a snapshot
/// of each partition and a log that goes on after it.
/// </summary>
[Trait("Tier", "Extended")]
public sealed class OldDataTests(ITestOutputHelper output)
{
    private const int First = -1;

    /// <param name="fixture">The directory; of each level that of the one before, with what came with it.</param>
    /// <param name="level">Its feature level.</param>
    /// <param name="has">What it has besides.</param>
    [Theory]
    [InlineData("data-0.1.tar.gz", First, "no times to live, batches, sessions or watches: it is of the first version")]
    [InlineData("data-d89fa4f.tar.gz", 0, "format version 1 of everything: it is of release 0.1.0")]
    [InlineData("data-6ee2e50.tar.gz", 1, "calls in the log and snapshots of version 2")]
    [InlineData("data-0922553.tar.gz", 2, "users")]
    [InlineData("data-3438bb6.tar.gz", 3, "events and a name")]
    [InlineData("data-52e0d90.tar.gz", 4, "transactions over both partitions, right before it was killed")]
    [InlineData("data-96ca554.tar.gz", 5, "transactions in its histories, and one that was about all keys, right before it was killed")]
    [InlineData("data-7504b8c.tar.gz", 6, "revisions that a restore raised")]
    [InlineData("data-9727af1.tar.gz", 7, "collections, and keys in several databases, which were changed after the snapshots")]
    [InlineData("data-1977770.tar.gz", 8, "locks in its log")]
    [InlineData("data-095f7ad.tar.gz", 9, "libraries of functions")]
    [InlineData("data-8ad5d21.tar.gz", 10, "streams, which were changed after the snapshots, and evictions in its log")]
    [InlineData("data-64a20c3.tar.gz", 11, "the logs of two engines, copied from one, and a transaction over both after that")]
    [InlineData("data-77220a1.tar.gz", 12, "moves between partitions that their home prepared, and a rotated session key")]
    [InlineData("data-a33119b.tar.gz", 13, "a long string that was changed in place before and after a snapshot, and a leader mode")]
    [InlineData("data-72464f7.tar.gz", 14, "the effects of scripts, merged transactions and a packed pipeline in its log")]
    [InlineData("data-963c664.tar.gz", 15, "field deadlines, idempotent producers, the empty key and a long one, in snapshots and log")]
    [InlineData("data-d284eec.tar.gz", 16, "stream settings, a refused XSETID and a hash that expired as it was created, in its log")]
    [InlineData("data-e80bc64.tar.gz", 17, "two etcd keyspaces with history, compactions and leases, in snapshots and log")]
    [InlineData("data-7d3be12.tar.gz", 18, "marks of watched absent keys and transactions that limits aborted, in snapshots and log")]
    [InlineData("data-75560dd.tar.gz", 19, "settings, selectors, logouts, long ordered hashes and claims, in snapshots and log")]
    public async Task A_directory_of_an_earlier_version_is_read_written_and_read_again(string fixture, int level, string has)
    {
        output.WriteLine($"a directory with {has}");
        using var folder = new TemporaryFolder();
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", fixture);
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        int eventsPort = FreePorts.Take(1);
        string[] flags = level >= 17 ? ["--etcd-port", $"events={eventsPort}", "--etcd-history", "off"] : [];
        await using var cluster = new Cluster(null, nodes: 1, flags) { DataFolders = [folder["node"]] };
        await cluster.StartAllAsync();
        await CheckAsync(cluster.Clients[0], level, counter: 43);

        using HttpResponseMessage incremented = await cluster.Clients[0].SendAsync(HttpMethod.Post, "/v1/kv/counter?op=increment", "10s");
        incremented.EnsureSuccessStatusCode();
        await cluster[0].KillAsync();
        await cluster.StartAllAsync();
        await CheckAsync(cluster.Clients[0], level, counter: 44);
        if (level >= 17)
        {
            await OldKeyspaces.CheckAsync(cluster.PortOf(0), "default", compacted: 3);
            await OldKeyspaces.CheckAsync(eventsPort, "events", compacted: 10);
        }
    }

    [Fact]
    public void Every_released_level_has_a_directory()
    {
        MethodInfo theory = typeof(OldDataTests).GetMethod(nameof(A_directory_of_an_earlier_version_is_read_written_and_read_again))!;
        IEnumerable<int> levels = theory.GetCustomAttributes<InlineDataAttribute>().Select(row => (int)row.GetData(theory).Single()[1]);

        int[] missing = [.. Enumerable.Range(0, (int)Release.Newest.Level + 1).Except(levels)];
        Assert.True(missing.Length == 0, $"Level {string.Join(", ", missing)} has no sample directory. See docs/internals/releasing.md.");
    }

    private static async Task CheckAsync(NodeClient node, int level, int counter)
    {
        Assert.Equal("value", await node.GetAsync("plain"));
        Assert.Equal(counter.ToString(CultureInfo.InvariantCulture), await node.GetAsync("counter"));
        Assert.Equal("ab", await node.GetAsync("list"));
        Assert.Equal("snapshot", await node.GetAsync("after"));
        Assert.Equal("one", await node.GetAsync("{t}1"));
        Assert.Null(await node.GetAsync("gone"));
        Assert.Equal(1_000, (await node.GetAsync("key:000000000007"))!.Length);
        if (level > First)
        {
            // Batches and retried writes of before the snapshots and after them, and a key that expires in the year 2100.
            Assert.Equal("2", await node.GetAsync("{t}2"));
            Assert.Equal("oncetwice", await node.GetAsync("repeated"));
            Assert.Equal("once", await node.GetAsync("client"));
            using HttpResponseMessage expires = await node.AskAsync("expires");
            var left = TimeSpan.FromMilliseconds(double.Parse(expires.Headers.GetValues("Holdfast-Ttl").Single(), CultureInfo.InvariantCulture));
            Assert.Equal(2100, (DateTimeOffset.UtcNow + left).Year);
        }

        if (level == 4)
        {
            string?[] values = await Task.WhenAll(Enumerable.Range(1, 6).Select(i => node.GetAsync($"spread:{i}")));
            Assert.Equal(", deux, trois, four, five, one", string.Join(", ", values));
        }

        if (level >= 6)
        {
            Assert.Equal("treize", await node.GetAsync("restored/spread:13"));
        }

        if (level >= 5)
        {
            string?[] values = await Task.WhenAll(Enumerable.Range(1, 13).Select(i => node.GetAsync($"spread:{i}")));
            Assert.Equal("un, deux, trois, four, five, one, sept, huit, neuf, dix, onze, douze, treize", string.Join(", ", values));
        }

        if (level >= 3)
        {
            JsonElement cluster = await node.JsonAsync("/v1/cluster");
            Assert.Equal(("shop", "staging"), (cluster.GetProperty("name").GetString(), cluster.GetProperty("label").GetString()));
            string events = (await node.JsonAsync("/v1/events")).ToString();
            const string Named = """
                "time":"2026-12-23T21:02:40.939Z","kind":"cluster","level":"info","code":null,"node":null,
                "what":"The cluster was named 'shop'","user":"default"
                """;
            Assert.Contains(Named.ReplaceLineEndings(""), events, StringComparison.Ordinal);
        }

        if (level >= 2)
        {
            Assert.Equal(HttpStatusCode.OK, await node.ReadAsAsync("the-secret-of-bob-in-the-fixture", "plain"));
            Assert.Equal(HttpStatusCode.Forbidden, await node.ReadAsAsync("the-secret-of-bob-in-the-fixture", "counter"));
            Assert.Equal(HttpStatusCode.OK, await node.ReadAsAsync("the-secret-of-ada-in-the-fixture", "counter"));
            Assert.Equal(HttpStatusCode.Unauthorized, await node.ReadAsAsync("the-secret-of-eve-in-the-fixture", "plain"));
        }

        if (level >= 7)
        {
            await CheckTypesAsync(node);
        }

        if (level >= 8)
        {
            // One was released and taken again, one was the fence of a batch over both partitions.
            Assert.Equal((329, "web-4"), await HolderOfAsync(node, "jobs/hourly"));
            Assert.Equal((330, "web-3"), await HolderOfAsync(node, "jobs/nightly"));
            Assert.Equal("fenced fenced", $"{await node.GetAsync("jobs/report")} {await node.GetAsync("jobs/copy")}");
        }

        if (level >= 9)
        {
            Assert.Equal("""{"result":12}""", await node.CommandAsync("""["FCALL","buy","1","stock","0"]"""));
            Assert.Equal("""{"result":"12"}""", await node.CommandAsync("""["FCALL_RO","left","1","stock"]"""));
            Assert.Equal("""{"result":["running_script",null,"engines",["LUA",["libraries_count",1,"functions_count",2]]]}""", await node.CommandAsync("""["FUNCTION","STATS"]"""));
        }

        if (level >= 10)
        {
            Assert.Equal("""{"result":[5,"1-0","6-0",[["ada","3"],["eve","2"]]]}""", await node.CommandAsync("""["XPENDING","streams/long","billing"]"""));
            Assert.Equal("""{"result":498}""", await node.CommandAsync("""["XLEN","streams/long"]"""));
            Assert.Equal("""{"result":[["1-1",["a","b"]],["1-2",["c","d"]]]}""", await node.CommandAsync("""["XRANGE","streams/short","-","+"]"""));
            Assert.Equal("""{"result":"stream"}""", await node.CommandAsync("""["TYPE","streams/empty"]"""));
            Assert.Equal((null, 4_000), (await node.GetAsync("cache/0"), (await node.GetAsync("cache/299"))?.Length));
        }

        if (level >= 11)
        {
            Assert.Equal("""{"result":["one","two","three","four"]}""", await node.CommandAsync("""["MGET","engines/a","engines/b","engines/c","engines/d"]"""));
        }

        if (level >= 12)
        {
            Assert.Equal("""{"result":["three"]}""", await node.CommandAsync("""["LRANGE","moves/a","0","-1"]"""));
            Assert.Equal("""{"result":["one","two"]}""", await node.CommandAsync("""["LRANGE","moves/b","0","-1"]"""));
        }

        if (level >= 13)
        {
            Assert.Equal("""{"result":"..before..after..."}""", await node.CommandAsync("""["GETRANGE","{edits}long","98","115"]"""));
            Assert.Equal("spread", (await node.JsonAsync("/v1/cluster")).GetProperty("leaders").GetProperty("mode").GetString());
        }

        if (level >= 14)
        {
            Assert.Equal("3", await node.GetAsync("scripts/count"));
            foreach (char name in "abcd")
            {
                Assert.Equal("""{"result":["one","two"]}""", await node.CommandAsync($"""["LRANGE","scripts/{name}","0","-1"]"""));
                Assert.Equal("100", await node.GetAsync($"rounds/{name}"));
            }

            string packed = await node.CommandAsync("""["MGET","packs/a","packs/b","packs/c","packs/d"]""");
            Assert.Equal("""{"result":["one","two!","three","four"]}""", packed);
        }

        if (level >= 15)
        {
            await CheckNewerRedisAsync(node);
        }

        if (level >= 16)
        {
            Assert.Equal("""{"result":14}""", await node.CommandAsync("""["XLEN","settings/stream"]"""));
            Assert.Matches("\"35-0\".*\"35-0\".*idmp-maxsize\"[,:]7,", await node.CommandAsync("""["XINFO","STREAM","settings/stream"]"""));
        }

        if (level >= 18)
        {
            await CheckMarksAndLimitsAsync(node);
        }

        if (level >= 1)
        {
            // Each was changed before the snapshots and after them.
            Assert.Equal("\u0001\u0001", await node.GetAsync("bits"));
            Assert.Equal("\0\0abcd", await node.GetAsync("range"));
        }
    }

    private static async Task CheckNewerRedisAsync(NodeClient node)
    {
        Assert.Equal("""{"result":["12","12",null]}""", await node.CommandAsync($"""["MGET","","newer/{new string('k', 5000)}","x"]"""));

        // The first keys are in the snapshots, the second in the log.
        foreach (char n in "12")
        {
            string deadlines = await node.CommandAsync($"""["HPEXPIRETIME","newer/renamed{n}","FIELDS","2","f37","f0"]""");
            Assert.Equal("""{"result":[7258118400000,-1]}""", deadlines);
            string fields = await node.CommandAsync($"""["HKEYS","newer/renamed{n}"]""");
            Assert.StartsWith("""{"result":["f0","f37","f74","f10",""", fields, StringComparison.Ordinal);
            string stream = await node.CommandAsync($"""["XINFO","STREAM","newer/stream{n}"]""");
            Assert.Matches("iids-added\"[,:]1,", stream);
        }
    }

    private static async Task CheckMarksAndLimitsAsync(NodeClient node)
    {
        // The key's mark is in a snapshot, and the transaction that checks the mark is in the log.
        Assert.Equal("""{"result":"yes"}""", await node.CommandAsync("""["GET","{marks}held"]"""));
        Assert.Equal("""{"result":["2","2","2","2"]}""", await node.CommandAsync("""["MGET","marks/a","marks/b","marks/c","marks/d"]"""));

        // The first keys are in the snapshots, the second in the log. One transaction on 'limited' exceeded only the result limit in
        // its entry, which is lower than this node's.
        foreach (string prefix in new[] { "{marks}1", "{marks}2" })
        {
            string written = await node.CommandAsync($"""["MGET","{prefix}/claimed","{prefix}/script"]""");
            Assert.Equal("""{"result":["yes","yes"]}""", written);
            string absent = await node.CommandAsync($"""["MGET","{prefix}/temp","{prefix}/aborted","{prefix}/limited"]""");
            Assert.Equal("""{"result":[null,null,null]}""", absent);
        }
    }

    private static async Task<(int Token, string? Owner)> HolderOfAsync(NodeClient node, string key)
    {
        JsonElement held = await node.JsonAsync($"/v1/locks/{key}");
        return (held.GetProperty("token").GetInt32(), held.GetProperty("owner").GetString());
    }

    private static async Task CheckTypesAsync(NodeClient node)
    {
        foreach ((string command, string result) in new[]
        {
            ("""["LRANGE","types/queue","0","-1"]""", """["a","b","c"]"""),
            ("""["HGET","types/cart","plums"]""", "\"5\""),
            ("""["SMEMBERS","types/tags"]""", """["green"]"""),
            ("""["LLEN","types/long"]""", "1998"),
            ("""["LINDEX","types/long","0"]""", "\"element 2\""),
            ("""["LRANGE","types/moved","0","-1"]""", """["element 1"]"""),
            ("""["ZRANGE","types/board","0","1"]""", """["first","member 0"]"""),
            ("""["ZCARD","types/board"]""", "2000"),
            ("""["ZRANK","types/copy","member 1999"]""", "2000"),
        })
        {
            Assert.Equal($$"""{"result":{{result}}}""", await node.CommandAsync(command));
        }

        string third = await node.CommandAsync("""[["SELECT","3"],["GET","types/other"],["DBSIZE"],["SELECT","5"],["DBSIZE"]]""", "/v1/command/pipeline");
        Assert.Equal("""[{"result":"OK"},{"result":"three"},{"result":2},{"result":"OK"},{"result":0}]""", third);
    }
}
