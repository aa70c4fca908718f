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
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", "data-75560dd.tar.gz");
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        await using var cluster = new Cluster(null, nodes: 1, []) { DataFolders = [folder["node"]] };
        await cluster.StartAllAsync();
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
}
