using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Durability;

[Trait("Tier", "Extended")]
public sealed class OldLongWritesTests
{
    [Fact]
    public async Task Long_writes_of_level_18_are_replayed_at_their_start_time()
    {
        using var folder = new TemporaryFolder();
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", "data-a30981b.tar.gz");
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        await using var cluster = new Cluster(null, nodes: 1, []) { DataFolders = [folder["node"]] };
        await cluster.StartAllAsync();

        // Each key was written by an HSETEX with a relative time, while another client's writes moved group time.
        foreach ((string key, long deadlineMs) in new[] { ("whole", 4798799331823), ("pieces", 4798799332187) })
        {
            using var reply = JsonDocument.Parse(await cluster.Clients[0].CommandAsync($"""["HPEXPIRETIME","{key}","FIELDS","1","99"]"""));
            Assert.Equal(deadlineMs, reply.RootElement.GetProperty("result")[0].GetInt64());
        }
    }
}
