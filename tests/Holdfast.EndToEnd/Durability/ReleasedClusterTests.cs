using System.Net;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Durability;

/// <summary>
/// Three-node clusters that each released program wrote before it was killed (<c>Fixtures/record.py</c>). They have snapshots, logs, and
/// a write that only its leader logged. From 0.2.0 on, they also have a backup, and a decided and an undecided prepared transaction.
/// </summary>
[Trait("Tier", "Extended")]
public sealed class ReleasedClusterTests(ITestOutputHelper output) : IDisposable
{
    /// <summary>The nodes of a cluster can't change their addresses.</summary>
    private const int FirstPort = 7930;

    private const string Secret = "the-secret-of-the-user-in-the-sample";

    private readonly TemporaryFolder _folder = new();

    public static IEnumerable<object[]> Starts() =>
        from release in Release.All
        from keepsTail in (bool[])[false, true]
        select new object[] { release.Version, keepsTail };

    public static TheoryData<string> VersionsWithBackups() => [.. Release.All.Skip(1).Select(release => release.Version)];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Starts))]
    public async Task A_killed_cluster_opens_whole_and_finishes_its_transactions(string version, bool keepsTail)
    {
        JsonElement expected = await ExtractAsync(version);
        await using FileStream ports = await LockPortsAsync();
        string[] secret = File.Exists(_folder["secret"]) ? ["--cluster-secret-file", _folder["secret"]] : [];
        await using var cluster = Cluster.AtPorts(output, 3, FirstPort, ["--resp-cluster-port", "off", "--idle-poll", "off", .. secret]);
        cluster.DataFolders = [.. cluster.Ids.Select(id => _folder[$"node-{id}"])];

        // The node with the uncommitted entries wins the election if it takes part. Otherwise the new leader overwrites them.
        int late = (expected.GetProperty("tail_node").GetInt32() + (keepsTail ? 1 : 0)) % 3;
        int[] early = [.. cluster.Ids.Where(id => id != late)];
        Array.ForEach(early, id => cluster.Start(id));
        await cluster.LedAsync(early);
        await cluster.UntilAsync("the two nodes have the same logs", () => HaveSameLogsAsync(cluster.Clients[early[0]], early));
        cluster.Start(late);
        await cluster.ReadyAsync();

        string tail = expected.GetProperty("tail_key").GetString()!;
        string[] decided = KeysOf(expected, "decided");
        string[] undecided = KeysOf(expected, "undecided");
        await cluster.UntilAsync("the node serves reads", async () => await cluster.Clients[late].GetAsync(tail) is not null);
        Assert.Equal(keepsTail ? "uncommitted-tail" : "old", await cluster.Clients[late].GetAsync(tail));
        await CheckAsync(cluster.Clients[late], version, expected);
        if (version != Release.First.Version)
        {
            string?[] values = await Task.WhenAll(decided.Concat(undecided).Select(cluster.Clients[late].GetAsync));
            Assert.Equal("decided-home decided-other old old", string.Join(' ', values));
        }

        // No lock is left, and the old and the new entries replay together.
        string[] keys = [tail, .. decided, .. undecided];
        foreach (string key in keys)
        {
            await cluster.PutAsync(late, key, "new");
        }

        await Task.WhenAll(cluster.Ids.Select(id => cluster[id].KillAsync()));
        await cluster.StartAllAsync();
        await cluster.LedAsync([.. cluster.Ids]);
        Assert.All(await Task.WhenAll(keys.Select(cluster.Clients[early[0]].GetAsync)), value => Assert.Equal("new", value));
        await CheckAsync(cluster.Clients[early[0]], version, expected);
    }

    [Theory]
    [MemberData(nameof(VersionsWithBackups))]
    public async Task A_backup_is_restored_whole(string version)
    {
        JsonElement expected = await ExtractAsync(version);
        string source = Path.GetFileName(Directory.GetDirectories(_folder["backups"]).Single());
        await using Cluster cluster = await Cluster.StartAsync(
            output, 1, "--backups", _folder["backups"], "--cluster-secret-file", _folder["secret"]);

        (await cluster.HoldfastAsync(0, ["restore", "--cluster", source, "--users"])).Succeeded();

        await CheckAsync(cluster.Clients[0], version, expected);
    }

    // Until then, a leader that stalls can lose the next election, and the fate of the uncommitted entries is open again.
    private static async Task<bool> HaveSameLogsAsync(NodeClient node, int[] ids) =>
        (await node.JsonAsync("/v1/cluster/partitions")).GetProperty("partitions").EnumerateArray().All(partition =>
            partition.GetProperty("replicas").EnumerateArray()
                .Where(replica => ids.Contains(replica.GetProperty("node").GetInt32()))
                .Select(replica => replica.GetProperty("match").GetUInt64())
                .ToArray() is [> 0 and var first, var second] && first == second);

    private static string[] KeysOf(JsonElement expected, string name) =>
        [.. expected.GetProperty(name).EnumerateArray().Select(key => key.GetString()!)];

    /// <summary>Compares a node's replies with those that the release gave.</summary>
    private static async Task CheckAsync(NodeClient node, string version, JsonElement expected)
    {
        JsonElement[] reads = [.. expected.GetProperty("reads").EnumerateArray()];
        string pipeline = $"[{string.Join(',', reads.Select(read => read.GetProperty("command")))}]";
        using var replies = JsonDocument.Parse(await node.CommandAsync(pipeline, "/v1/command/pipeline"));
        Assert.Equal(reads.Length, replies.RootElement.GetArrayLength());
        Assert.All(reads.Zip(replies.RootElement.EnumerateArray()), pair => Assert.True(
            pair.Second.TryGetProperty("result", out JsonElement result)
                && JsonElement.DeepEquals(pair.First.GetProperty("result"), result),
            $"expected {pair.First}, but got {pair.Second}"));

        if (expected.TryGetProperty("etcd", out JsonElement pairs))
        {
            using var range = JsonDocument.Parse(await node.CommandAsync("""{"key":"AA==","range_end":"AA=="}""", "/v3/kv/range"));
            JsonElement found = range.RootElement.GetProperty("kvs");
            Assert.True(JsonElement.DeepEquals(pairs, found), $"expected {pairs}, but got {found}");
        }

        if (version != Release.First.Version)
        {
            Assert.Equal(HttpStatusCode.OK, await node.ReadAsAsync(Secret, "text1"));
            Assert.Equal(HttpStatusCode.Forbidden, await node.ReadAsAsync(Secret, "counter"));
        }
    }

    /// <summary>Waits until no other test run on this machine uses the ports.</summary>
    private static Task<FileStream> LockPortsAsync()
    {
        string path = Path.Combine(Path.GetTempPath(), $"holdfast-{FirstPort}.lock");
        return Patience.ForAsync(
            "the ports of the samples are free",
            () => Task.FromResult<FileStream?>(File.Open(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None)));
    }

    private async Task<JsonElement> ExtractAsync(string version)
    {
        string archive = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Fixtures", $"cluster-{version}.tar.gz");
        Assert.True(File.Exists(archive), $"Release {version} has no sample cluster. See docs/internals/releasing.md.");
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", _folder.Path])).Succeeded();
        using var expected = JsonDocument.Parse(await File.ReadAllTextAsync(_folder["expected.json"]));
        return expected.RootElement.Clone();
    }
}
