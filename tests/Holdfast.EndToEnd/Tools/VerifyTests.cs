using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tools;

/// <summary><c>holdfast verify</c> with a small load. How long clients were held up is printed, and decides nothing.</summary>
[Trait("Tier", "Extended")]
public sealed class VerifyTests(ITestOutputHelper output)
{
    private const int Broken = 4;

    /// <summary>Above the bounds of the command itself, which say what it waited for.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);

    [Fact]
    public async Task All_nodes_of_a_cluster_are_replaced_and_every_acknowledged_write_is_there_once()
    {
        Ended ended = await VerifyAsync("grow", "--rate", "200");
        Assert.Contains("passed: every acknowledged write took effect exactly once", ended.Succeeded().Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clients_that_fight_for_a_lock_through_kills_of_nodes_have_it_one_at_a_time()
    {
        Ended ended = await VerifyAsync("locks", "--for", "5s", "--seed", "3");
        Assert.Contains("passed: fencing tokens only increased", ended.Succeeded().Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_that_is_killed_parted_and_loses_power_tells_its_clients_the_truth()
    {
        Ended ended = await VerifyAsync("--for", "6s", "--faults", "kill,partition,power", "--seed", "2");
        Assert.Contains("passed: all operations were linearizable", ended.Succeeded().Out, StringComparison.Ordinal);
        Assert.Matches("pipelines +[1-9][0-9,]* commands were checked", ended.Out);
    }

    [Fact]
    public async Task Writes_that_are_acknowledged_before_their_sync_are_missed_after_a_power_cut()
    {
        Ended ended = await VerifyAsync("--for", "2s", "--nodes", "1", "--faults", "power", "--node-flags", "--fsync off");
        Assert.Equal(Broken, ended.Status);
        Assert.Contains("BROKEN: ", ended.Out, StringComparison.Ordinal);
        Assert.Contains("the cluster violated a guarantee: ", ended.Error, StringComparison.Ordinal);
        RemoveEvidence(ended);
    }

    [Fact]
    public async Task On_a_cluster_that_runs_it_touches_its_own_keys_alone_lets_a_hook_do_harm_and_notices_stale_reads()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(3);
        string address = string.Create(CultureInfo.InvariantCulture, $"localhost:{port},localhost:{port + 1},localhost:{port + 2}");
        await using NodeProcess cluster = NodeProcess.Start(["dev", "--port", $"{port}", "--resp-cluster-port", "off", "--data", folder["data"]]);
        await Patience.UntilAsync("a key is put", async () => (await Tool.HoldfastAsync(["put", "holdfast-verify:mine", "stays", "--endpoint", address])).Status == 0, () => cluster.Log);

        Ended ended = await VerifyAsync("--endpoint", address, "--for", "2s", "--faults", "hiccup", "--hook", $"echo >>{folder["calls"]}");
        Assert.Contains("passed: ", ended.Succeeded().Out, StringComparison.Ordinal);
        Assert.Equal(["hiccup begin", "hiccup end"], (await File.ReadAllLinesAsync(folder["calls"])).Take(2));
        Assert.Equal(["holdfast-verify:mine"], (await Tool.HoldfastAsync(["list", "--keys-only", "--endpoint", address])).Succeeded().Lines);

        // A replica is outdated for only a moment after each write, so a short run may contain no stale read.
        Ended stale = await Patience.ForAsync("a run contains a stale read", async () =>
            await VerifyAsync("--endpoint", address, "--for", "2s", "--stale-reads") is { Status: not 0 } failed ? failed : null);
        Assert.Equal(Broken, stale.Status);
    }

    private async Task<Ended> VerifyAsync(params string[] arguments)
    {
        Ended ended = await Tool.HoldfastAsync(["verify", .. arguments], patience: Longest);
        output.WriteLine(ended.Out + ended.Error);
        return ended;
    }

    /// <summary>It is kept for people, and here nobody looks at it.</summary>
    private static void RemoveEvidence(Ended ended) =>
        Directory.Delete(ended.Error.Split(' ').Single(word => word.Contains("holdfast-verify-", StringComparison.Ordinal)).TrimEnd(';'), recursive: true);
}
