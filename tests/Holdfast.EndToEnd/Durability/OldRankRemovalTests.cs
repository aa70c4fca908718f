using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Durability;

[Trait("Tier", "Extended")]
public sealed class OldRankRemovalTests
{
    [Fact]
    public async Task A_removal_by_rank_of_level_18_is_replayed()
    {
        using var folder = new TemporaryFolder();
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", "data-97865dc.tar.gz");
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        await using var cluster = new Cluster(null, nodes: 1, []) { DataFolders = [folder["node"]] };
        await cluster.StartAllAsync();

        // A script removed the scores 1 to 997 from 1,000 members.
        using var reply = JsonDocument.Parse(await cluster.Clients[0].CommandAsync("""["ZRANGE","jobs","0","-1"]"""));
        Assert.Equal(["job0", "job998", "job999"], reply.RootElement.GetProperty("result").EnumerateArray().Select(job => job.GetString()));
    }
}
