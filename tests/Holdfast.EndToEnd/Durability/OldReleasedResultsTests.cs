using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Durability;

[Trait("Tier", "Extended")]
public sealed class OldReleasedResultsTests
{
    [Fact]
    public async Task Releases_of_results_of_level_18_are_loaded_and_replayed()
    {
        using var folder = new TemporaryFolder();
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", "data-2a234e1.tar.gz");
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        await using var cluster = new Cluster(null, nodes: 1, []) { DataFolders = [folder["node"]] };
        await cluster.StartAllAsync();

        // Before and after the snapshot, 80 pops through a proxy passed a slow script.
        using var reply = JsonDocument.Parse(await cluster.Clients[0].CommandAsync("""["MGET","slow","popped"]"""));
        Assert.Equal(["2", "160"], reply.RootElement.GetProperty("result").EnumerateArray().Select(count => count.GetString()));
    }
}
