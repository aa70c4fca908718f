using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Backups;

[Trait("Tier", "Extended")]
public sealed class BackupTests(ITestOutputHelper output)
{
    private const int Writers = 4;
    private const int Accounts = 10;

    [Fact]
    public async Task A_cluster_that_was_destroyed_is_restored_with_other_nodes_and_partitions()
    {
        using var folder = new TemporaryFolder();
        string place = folder["backups"];
        string id;
        string secret;
        List<DateTimeOffset>[] acknowledged = [.. Enumerable.Range(0, Writers).Select(static _ => new List<DateTimeOffset>())];
        await using (Cluster cluster = await Cluster.StartAsync(output, 3, "--backups", place, "--cluster-secret-file", folder["secret"]))
        {
            (await cluster.HoldfastAsync(0, ["backup", "schedule", "--every", "1s"])).Succeeded();
            secret = (await cluster.HoldfastAsync(0, ["user", "add", "shop", "--role", "writer", "--prefix", "writer/"])).Succeeded().Out.Trim();
            (await cluster.HoldfastAsync(0, ["cluster", "update", "--name", "shop"])).Succeeded();
            id = (await cluster.Clients[0].JsonAsync("/v1/cluster")).GetProperty("id").GetString()!;
            await Task.WhenAll(Enumerable.Range(0, Accounts).Select(account => cluster.PutAsync(0, $"account/{account}", "100")));

            using var stopping = new CancellationTokenSource();
            Task[] writing = [.. acknowledged.Select((times, writer) => WriteAsync(cluster, writer, times, stopping.Token)), TransferAsync(cluster, stopping.Token)];
            DateTimeOffset began = await BackedUpAfterAsync(cluster, 0, DateTimeOffset.UtcNow);

            // Whoever takes the backups goes, and another node takes them up.
            int leader = 0;
            await cluster.UntilAsync("the system group has a leader", async () =>
                (await cluster.Clients[0].JsonAsync("/v1/cluster")).GetProperty("system").GetProperty("leader") is
                { ValueKind: JsonValueKind.Number } known && known.TryGetInt32(out leader));
            await cluster[leader].KillAsync();
            await BackedUpAfterAsync(cluster, (leader + 1) % 3, DateTimeOffset.UtcNow);
            await stopping.CancelAsync();
            await Task.WhenAll(writing);
            Assert.All(acknowledged, times => Assert.True(times.Count(time => time > began) > 1));
        }

        await using Cluster other = await Cluster.StartAsync(output, 1, "--partitions", "5", "--backups", place, "--cluster-secret-file", folder["secret"]);
        Ended restored = (await other.HoldfastAsync(0, ["restore", "--cluster", id, "--users"])).Succeeded();
        string moment = restored.Out.Split(" as of ")[1].Split(',', ' ', '\n')[0];
        DateTimeOffset until = DateTimeOffset.Parse(moment, CultureInfo.InvariantCulture);
        SortedDictionary<string, string> pairs = await other.ExportAsync(0);
        for (int writer = 0; writer < Writers; writer++)
        {
            // One after the other was written, so of one moment there are the first ones, without a hole.
            int found = pairs.Keys.Count(key => key.StartsWith($"writer/{writer}/", StringComparison.Ordinal));
            Assert.Equal(found, Enumerable.Range(0, found).Count(i => pairs.ContainsKey($"writer/{writer}/{i}")));
            Assert.True(found >= acknowledged[writer].Count(time => time < until), $"{found} of writer {writer} are there as of {moment}");
        }

        Assert.Equal(100 * Accounts, Enumerable.Range(0, Accounts).Sum(account => int.Parse(pairs[$"account/{account}"], CultureInfo.InvariantCulture)));
        Assert.Equal("shop", (await other.Clients[0].JsonAsync("/v1/cluster")).GetProperty("name").GetString());
        Assert.Equal(HttpStatusCode.OK, await other.Clients[0].ReadAsAsync(secret, "writer/0/0"));
        Assert.Equal(HttpStatusCode.Forbidden, await other.Clients[0].ReadAsAsync(secret, "account/0"));
        Assert.StartsWith($"the backup of cluster {id} is intact", (await Tool.HoldfastAsync(["backup", "verify", "--backups", place, "--cluster", id])).Succeeded().Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_list_in_a_new_cluster_prints_the_command_that_restores_the_lost_one()
    {
        using var folder = new TemporaryFolder();
        string[] flags = ["--backups", folder["backups"], "--partitions", "1"];
        string lostId;
        await using (Cluster lost = await Cluster.StartAsync(output, 1, flags))
        {
            lostId = (await lost.Clients[0].JsonAsync("/v1/cluster")).GetProperty("id").GetString()!;
            await lost.PutAsync(0, "a", "1");
            (await lost.HoldfastAsync(0, ["backup", "now"])).Succeeded();
            string own = (await lost.HoldfastAsync(0, ["backup", "list"])).Succeeded().Out;
            Assert.DoesNotContain("holdfast restore", own, StringComparison.Ordinal);
        }

        await using Cluster cluster = await Cluster.StartAsync(output, 1, flags);
        string id = (await cluster.Clients[0].JsonAsync("/v1/cluster")).GetProperty("id").GetString()!;
        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();

        Ended list = (await cluster.HoldfastAsync(0, ["backup", "list"])).Succeeded();

        Assert.Contains($"this cluster is {id}; the location has backups of 1 other cluster", list.Lines);
        Assert.Contains($"the latest backup of cluster {lostId} has 1 key, as of ", list.Out, StringComparison.Ordinal);
        string command = Assert.Single(list.Lines, static line => line.Contains("holdfast restore", StringComparison.Ordinal));
        (await cluster.HoldfastAsync(0, command.Trim().Split(' ')[1..])).Succeeded();
        Assert.Equal(["a"], (await cluster.ExportAsync(0)).Keys);
    }

    [Fact]
    public async Task A_place_that_can_not_be_written_to_is_a_problem_that_every_node_shows()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["file"], "a file, and no folder");
        await using Cluster cluster = await Cluster.StartAsync(output, 3, "--backups", folder["file"]);
        foreach (int node in cluster.Ids)
        {
            await cluster.UntilAsync($"node {node} tells it", async () => (await cluster.HoldfastAsync(node, ["status"])).Out.Contains("backup-failing", StringComparison.Ordinal));
        }

        File.Delete(folder["file"]);
        (await cluster.HoldfastAsync(1, ["backup", "schedule", "--every", "1s"])).Succeeded();
        await BackedUpAfterAsync(cluster, 0, DateTimeOffset.UtcNow);
        await cluster.UntilAsync("nothing is wrong any more", async () => !(await cluster.HoldfastAsync(2, ["status"])).Out.Contains("backup-failing", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_flush_at_any_node_is_undone_exactly_and_the_restore_is_recorded()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await Cluster.StartAsync(
            output, 3, "--backups", folder["backups"], "--cluster-secret-file", folder["secret"], "--audit-log", "-");
        (await cluster.HoldfastAsync(0, ["user", "add", "fired", "--role", "writer"])).Succeeded();
        await BackedUpAfterAsync(cluster, 0, DateTimeOffset.UnixEpoch);
        await cluster.Clients[1].CommandAsync("""["MSET","a","1","b","2"]""");
        await cluster.Clients[2].CommandAsync("""["FLUSHALL"]""");
        await cluster.PutAsync(0, "after", "3");
        await cluster.UntilAsync("the restore point is listed", async () =>
            (await cluster.Clients[1].JsonAsync("/v1/backups")).GetProperty("clusters")[0].GetProperty("points").GetArrayLength() == 1);
        (await cluster.HoldfastAsync(0, ["backup", "schedule", "--pause"])).Succeeded();

        Ended restored = (await cluster.HoldfastAsync(1, ["restore", "--point", "before-flushall", "--replace", "--users"])).Succeeded();
        Assert.Contains("1 key deleted, 2 keys restored", restored.Lines);
        Assert.Equal(["a", "b"], (await cluster.ExportAsync(2)).Keys);
        await cluster.UntilAsync("the events have the restore and its users", async () =>
            (await cluster.Clients[2].JsonAsync("/v1/events")).ToString() is var events
            && events.Contains("was restored: 2 keys restored, 1 deleted", StringComparison.Ordinal)
            && Regex.IsMatch(events, "Users were restored[^}]*fired", RegexOptions.None, Patience.Bound));
        await cluster.UntilAsync("the node's log and the audit log have it", () => Task.FromResult(
            Regex.IsMatch(cluster[1].Log, "restore finished: .*users: .*fired", RegexOptions.None, Patience.Bound)
            && Regex.IsMatch(cluster[1].Log, "\"event\":\"restore\".*users: .*fired", RegexOptions.None, Patience.Bound)));
        await cluster.UntilAsync("the pause is a problem", async () =>
            (await cluster.Clients[2].JsonAsync("/v1/cluster")).ToString().Contains("backup-paused", StringComparison.Ordinal));

        (await cluster.HoldfastAsync(2, ["restore", "--point", "before-restore", "--replace"])).Succeeded();
        Assert.Equal(["after"], (await cluster.ExportAsync(0)).Keys);
    }

    [FactNeeding(SeaweedFs.Program)]
    public async Task Backups_are_taken_listed_verified_and_restored_in_a_real_S3_store()
    {
        const string Place = "s3://bucket/holdfast";
        await using var s3 = new SeaweedFs();
        await s3.ReadyAsync();
        await using var cluster = new Cluster(output, 1, "--backups", Place);
        cluster.Start(0, s3.Wrapper);
        await cluster.ReadyAsync(0);
        await cluster.PutAsync(0, "copied", "1");
        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        await cluster.PutAsync(0, "changed", "2");
        await cluster.Clients[0].CommandAsync("""["FLUSHALL"]""");
        await cluster.PutAsync(0, "later", "3");
        await cluster.UntilAsync("the restore point is listed", async () =>
            (await cluster.HoldfastAsync(0, ["backup", "list"])).Out.Contains("before-flushall", StringComparison.Ordinal));

        string[] verify = [.. s3.Wrapper[1..], .. Repository.Command, "backup", "verify", "--backups", Place, "--point", "before-flushall"];
        Assert.Contains("is intact: 2 keys", (await Tool.RunAsync(s3.Wrapper[0], verify)).Succeeded().Out, StringComparison.Ordinal);
        (await cluster.HoldfastAsync(0, ["restore", "--point", "before-flushall", "--replace"])).Succeeded();
        Assert.Equal(["changed", "copied"], (await cluster.ExportAsync(0)).Keys);
    }

    [FactNeeding(Needs.Tracing)]
    public async Task Each_folder_that_gets_a_new_name_is_synced()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(output, 1, "--backups", folder["backups"]);
        cluster.Start(0, ["strace", "-f", "--seccomp-bpf", "-y", "-e", "trace=fsync", "-o", folder["trace"]]);
        await cluster.ReadyAsync(0);
        await cluster.PutAsync(0, "a", "1");
        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        await cluster.UntilAsync("all folders were synced", async () =>
        {
            string trace = await File.ReadAllTextAsync(folder["trace"]);
            return Directory.EnumerateDirectories(folder["backups"], "*", SearchOption.AllDirectories).Append(folder["backups"])
                .All(path => trace.Contains($"<{path}>", StringComparison.Ordinal));
        });
    }

    private static async Task<DateTimeOffset> BackedUpAfterAsync(Cluster cluster, int node, DateTimeOffset time)
    {
        await cluster.UntilAsync($"all until {time:O} is backed up", async () =>
            (await cluster.Clients[node].JsonAsync("/v1/cluster")).TryGetProperty("backup", out JsonElement backup)
            && backup.GetProperty("until") is { ValueKind: JsonValueKind.String } until && until.GetDateTimeOffset() > time);
        return time;
    }

    private static async Task WriteAsync(Cluster cluster, int writer, List<DateTimeOffset> acknowledged, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await cluster.PutAnywhereAsync($"writer/{writer}/{acknowledged.Count}", "x");
            acknowledged.Add(DateTimeOffset.UtcNow);
        }
    }

    private static async Task TransferAsync(Cluster cluster, CancellationToken stopping)
    {
        using var client = new Failures.RepeatingWriter(cluster, 0);
        for (int i = 0; !stopping.IsCancellationRequested; i++)
        {
            string operations = $$"""{"ops":[{"op":"increment","key":"account/{{i % Accounts}}","by":-3},{"op":"increment","key":"account/{{(i * 7 + 1) % Accounts}}","by":3}]}""";
            await client.BatchAsync(operations, $"transfer-{i}");
        }
    }
}
