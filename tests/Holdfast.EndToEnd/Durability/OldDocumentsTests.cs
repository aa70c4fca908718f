using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Durability;

/// <summary>In the sample directory, the names that end with 1 are in snapshots, and those that end with 2 are only in the log.</summary>
[Trait("Tier", "Extended")]
public sealed class OldDocumentsTests
{
    [Fact]
    public async Task Documents_and_index_definitions_of_level_18_are_read_from_snapshots_and_the_log()
    {
        using var folder = new TemporaryFolder();
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", "data-b861699.tar.gz");
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        await using var cluster = new Cluster(null, nodes: 1, []) { DataFolders = [folder["node"]] };
        await cluster.StartAllAsync();
        NodeClient node = cluster.Clients[0];

        Assert.Equal("[1,2]", await RunAsync(node, "JSON.GET", "docs/1", "$.parts[301:]"));
        foreach (char n in "12")
        {
            string parts = await RunAsync(node, "JSON.GET", $"docs/{n}", "$.parts[0,150,300]");
            Assert.Equal("""[{"id":0,"new":true},{"id":-1},{"id":299,"text":"part 299"}]""", parts);
            Assert.Equal("""["name","price","parts"]""", await RunAsync(node, "JSON.OBJKEYS", $"docs/{n}"));
            Assert.Equal("[1.0]", await RunAsync(node, "JSON.GET", $"small/a{n}"));
            string found = await RunAsync(node, "FT.SEARCH", $"alias{n}", $"kettles @price:[{n}.5 {n}.5]", "NOCONTENT");
            Assert.Equal($"""[1,"docs/{n}"]""", found);
        }
    }

    private static async Task<string> RunAsync(NodeClient node, params string[] command)
    {
        using var reply = JsonDocument.Parse(await node.CommandAsync($"[\"{string.Join("\",\"", command)}\"]"));
        Assert.True(reply.RootElement.TryGetProperty("result", out JsonElement result), reply.RootElement.ToString());
        return result.ToString();
    }
}
