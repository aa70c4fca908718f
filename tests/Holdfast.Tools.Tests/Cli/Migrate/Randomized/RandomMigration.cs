using System.Globalization;
using Holdfast.Cli.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Cli.Tests.Migrate.Randomized;

/// <summary>Random commands on a real server, which a cluster follows or imports through failures. No difference may remain.</summary>
internal sealed class RandomMigration(SourceKind kind, ulong seed)
{
    private static readonly int CommandsPerRound = LongRun.Count(250, 500);

    private readonly SeededRandom _random = new(seed);

    /// <summary>Seed 1, or the range in HOLDFAST_MIGRATION_SEEDS, such as <c>2-50</c>.</summary>
    public static TheoryData<string, ulong> Cases()
    {
        ulong[] range = [.. (Environment.GetEnvironmentVariable("HOLDFAST_MIGRATION_SEEDS") ?? "1")
            .Split('-').Select(text => ulong.Parse(text, CultureInfo.InvariantCulture))];
        var cases = new TheoryData<string, ulong>();
        for (ulong seed = range[0]; seed <= range[^1]; seed++)
        {
            Array.ForEach(["primary", "replica", "append-only file"], from => cases.Add(from, seed));
        }

        return cases;
    }

    public static Task RunAsync(SourceKind kind, string from, ulong seed)
    {
        var migration = new RandomMigration(kind, (seed * 100) + ((ulong)kind * 20) + (ulong)from.Length);
        return from == "append-only file" ? migration.ImportAsync() : migration.FollowAsync(from == "replica");
    }

    private string YesOrNo() => _random.Chance(0.5) ? "yes" : "no";

    private string[] Encodings() => _random.Chance(0.5) ? [] :
    [
        "--hash-max-listpack-entries", "2", "--zset-max-listpack-entries", "2", "--set-max-intset-entries", "2", "--list-max-listpack-size",
        "2",
        "--stream-node-max-entries", "3",
    ];

    private async Task FollowAsync(bool fromReplica)
    {
        string[] settings = ["--repl-diskless-sync", YesOrNo(), "--repl-backlog-size", "20mb", .. Encodings()];
        using var primary = new SourceServer(kind, settings);
        await (await primary.OpenAsync()).DisposeAsync();
        using SourceServer? replica = fromReplica
            ? new SourceServer(kind, [.. settings, "--replicaof", "127.0.0.1", $"{primary.Endpoint.Port}"])
            : null;
        SourceServer source = replica ?? primary;
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await Workload.AssertCoversAsync(primary.Endpoint);
        var workload = new Workload(_random);
        await AwaitReplicaAsync(primary, replica);
        await workload.RunAsync(primary.Endpoint, CommandsPerRound);

        var follower = new RunningFollower(source.Address, node);
        try
        {
            string earlier = "";
            string[] failures = [.. ((string[])["source link", "cluster link", "follower", "source"]).OrderBy(_ => _random.Next(1000))];
            foreach (string failure in (string[])["none", .. failures])
            {
                await workload.RunAsync(primary.Endpoint, CommandsPerRound / 2);
                switch (failure)
                {
                    case "source link":
                        await using (ServerKeys keys = await source.OpenAsync())
                        {
                            await keys.AskAsync("CLIENT", "KILL", "TYPE", "replica");
                        }

                        break;
                    case "cluster link":
                        await cluster.AskAsync("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
                        break;
                    case "follower":
                        await follower.DisposeAsync();
                        earlier += follower.Output;
                        follower = new RunningFollower(source.Address, node);
                        break;
                    case "source":
                        await source.StopAsync(replica is null || _random.Chance(0.5) ? "SAVE" : "NOSAVE");
                        source.Start();
                        await (await source.OpenAsync()).DisposeAsync();
                        break;
                }

                await workload.RunAsync(primary.Endpoint, CommandsPerRound / 2);
                await KeyspaceSnapshot.AssertSameAsync(
                    primary.Endpoint, node.Endpoint, KeyspaceSnapshot.Day, () => $"after '{failure}': {follower.Output}");
            }

            var switching = new CliRun { HasNodes = true };
            Assert.True(await switching.RunAsync("migrate", "switch", "--hold", "100ms", "--endpoint", node.Endpoint.ToString()) == 0,
                switching.Error);
            Assert.Equal(0, await follower.Status);
            await KeyspaceSnapshot.AssertSameAsync(primary.Endpoint, node.Endpoint);
            AssertNothingIsSkipped(earlier + follower.Output);
        }
        finally
        {
            await follower.DisposeAsync();
        }
    }

    /// <summary>Then the replica's stream has selected a database before the follower connects.</summary>
    private static async Task AwaitReplicaAsync(SourceServer primary, SourceServer? replica)
    {
        await using ServerKeys keys = await primary.OpenAsync();
        while (replica is not null && await keys.AskAsync("WAIT", "1", "100") != "1")
        {
            // WAIT has waited.
        }
    }

    private async Task ImportAsync()
    {
        using var source = new SourceServer(
            kind, ["--appendonly", "yes", "--aof-use-rdb-preamble", YesOrNo(), "--aof-timestamp-enabled", YesOrNo(), .. Encodings()]);
        var workload = new Workload(_random);
        for (int round = 0; round < 5; round++)
        {
            await using ServerKeys keys = await source.OpenAsync();
            await workload.RunAsync(source.Endpoint, CommandsPerRound);
            if (round == 1)
            {
                await keys.RewriteLogAsync();
            }

            if (round >= 3)
            {
                await source.StopAsync("NOSAVE");
                source.Start();
            }
        }

        // The server has loaded the same file. It only appends deletions of expired keys now.
        await (await source.OpenAsync()).DisposeAsync();
        await using var node = new HostedNode();
        await (await ServerKeys.OpenAsync(node.Endpoint)).DisposeAsync();
        await using var relay = new CuttingRelay(node.Endpoint, _random.Fork(), 3);
        string folder = source.PathOf("appendonlydir");
        var import = new CliRun { HasNodes = true };

        // An import gives up at once if its very first call reaches no node.
        string endpoints = $"{relay.Endpoint},{node.Endpoint}";
        foreach (string path in _random.Chance(0.5)
            ? [folder] : (string[])[.. Directory.GetFiles(folder, "*.base.*"), .. Directory.GetFiles(folder, "*.incr.*")])
        {
            Assert.True(
                await import.RunAsync("import", path, "--endpoint", endpoints, "--timeout", "60s") == 0, import.Error);
        }

        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint, context: () => import.Error);
        AssertNothingIsSkipped(import.Error);
    }

    private static void AssertNothingIsSkipped(string output) => Assert.DoesNotContain("skipped", output, StringComparison.Ordinal);
}
