using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Durability;

[Trait("Tier", "Extended")]
public sealed class OldDamagedEntryTests
{
    // The node ran out of memory while it proposed large writes, and 0.4.0 can't start on this directory.
    [Fact]
    public async Task A_directory_with_a_damaged_entry_opens_with_all_its_keys()
    {
        using var folder = new TemporaryFolder();
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", "damaged-b988ce4.tar.gz");
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", folder.Path])).Succeeded();
        await using var cluster = new Cluster(null, nodes: 1, []) { DataFolders = [folder["node"]] };
        await cluster.StartAllAsync();

        Assert.Equal("1", await cluster.Clients[0].GetAsync("precious"));
        Assert.Equal("""{"result":6}""", (await cluster.Clients[0].CommandAsync("""["DBSIZE"]""")).Trim());
        Assert.Equal(2_500_000, (await cluster.Clients[0].GetAsync("other:2500000"))?.Length);
    }
}
