using System.Net;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Durability;

[Trait("Tier", "Extended")]
public sealed class OldLevel19Tests
{
    [Fact]
    public async Task Settings_selectors_ordered_hashes_and_claims_are_loaded_and_replayed()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await StartAsync(folder, "data-75560dd.tar.gz");
        NodeClient node = cluster.Clients[0];

        // Round 1 is in the snapshots, and round 2 in the log.
        for (int round = 1; round <= 2; round++)
        {
            using var fields = JsonDocument.Parse(await node.CommandAsync($"""["HKEYS","ordered/{round}"]"""));
            Assert.Equal(
                Enumerable.Range(1, 300).Reverse().Select(static i => $"f{i}"),
                fields.RootElement.GetProperty("result").EnumerateArray().Select(static field => field.GetString()));
            Assert.Equal(
                """{"result":[3,"1-0","3-0",[["first","1"],["second","1"],["third","1"]]]}""",
                await node.CommandAsync($"""["XPENDING","limited/{round}","g"]"""));
            Assert.Equal(HttpStatusCode.OK, await node.ReadAsAsync($"the-secret-of-sel{round}-in-the-fixture", "plain"));
        }

        Assert.Contains("\"2\"", await node.CommandAsync("""["CONFIG","GET","search-default-dialect"]"""), StringComparison.Ordinal);
        Assert.Contains("\"7\"", await node.CommandAsync("""["CONFIG","GET","maxmemory-samples"]"""), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resizes_scripts_that_searched_and_split_arrays_are_loaded_and_replayed()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await StartAsync(folder, "data-ad68b22.tar.gz");
        NodeClient node = cluster.Clients[0];

        // A split into four partitions is in the snapshots, and a merge into three in the log.
        Assert.Equal(3, (await node.JsonAsync("/v1/cluster")).GetProperty("partitions").GetInt32());
        Assert.Equal("""{"result":[12]}""", await node.CommandAsync("""["FT.SEARCH","late","*","LIMIT","0","0"]"""));
        for (int round = 1; round <= 2; round++)
        {
            Assert.Equal($"{6 * round}", await node.GetAsync($"found/{round}"));
            Assert.Equal(
                """{"result":"[2500,12501,2502]"}""", await node.CommandAsync($"""["JSON.GET","numbers/{round}","$[2499:2502]"]"""));
        }

        Assert.Equal("value", await node.GetAsync("plain"));
    }

    [Fact]
    public async Task A_standby_stays_read_only_until_it_is_promoted()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await StartAsync(folder, "standby-ad68b22.tar.gz");
        NodeClient node = cluster.Clients[0];

        Assert.Equal(("full", "change"), (await node.GetAsync("copied"), await node.GetAsync("followed")));
        using HttpResponseMessage refused = await node.PutAsync("copied", "again");
        Assert.Equal("read-only", (await refused.FaultAsync()).Code);

        (await cluster.HoldfastAsync(0, ["standby", "promote", "--detach", "--yes"])).Succeeded();

        Assert.Equal("""{"result":4}""", await node.CommandAsync("""["RPUSH","list","d"]"""));
    }

    private static async Task<Cluster> StartAsync(TemporaryFolder folder, string fixture)
    {
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", fixture);
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        var cluster = new Cluster(null, nodes: 1, []) { DataFolders = [folder["node"]], HasDefaultPartitions = true };
        await cluster.StartAllAsync();
        return cluster;
    }
}
