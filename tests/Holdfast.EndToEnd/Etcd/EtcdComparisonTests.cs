using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tools;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

/// <summary>
/// Sends the same random requests to a real etcd and to Holdfast. HOLDFAST_ETCD_SEEDS (N or FIRST-LAST) and HOLDFAST_ETCD_STEPS
/// choose other or longer runs.
/// </summary>
[Trait("Tier", "Extended")]
public sealed class EtcdComparisonTests(ITestOutputHelper output)
{
    private static readonly string Script = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Etcd", "comparison");

    [FactNeeding(ReferenceEtcd.Program, RedisPy.Python)]
    public Task Random_grpc_calls_get_the_same_replies_as_from_etcd() => CompareAsync("grpc", defaultSeeds: "1");

    [FactNeeding(ReferenceEtcd.Program, RedisPy.Python)]
    public Task Random_gateway_calls_get_the_same_replies_as_from_etcd() => CompareAsync("http", defaultSeeds: "2");

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private async Task CompareAsync(string scheme, string defaultSeeds)
    {
        int[] seeds = [.. (Environment.GetEnvironmentVariable("HOLDFAST_ETCD_SEEDS") ?? defaultSeeds).Split('-').Select(Number)];
        int steps = Number(Environment.GetEnvironmentVariable("HOLDFAST_ETCD_STEPS") ?? (LongRun.IsOn ? "1500" : "600"));
        await using var etcd = new ReferenceEtcd();
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        await etcd.ReadyAsync();

        for (int seed = seeds[0]; seed <= seeds[^1]; seed++)
        {
            // The node changes with the seed, so that both the leader and the followers serve requests.
            string[] endpoints = [$"{scheme}://127.0.0.1:{etcd.Port}", $"{scheme}://127.0.0.1:{cluster.PortOf(seed % cluster.Count)}"];
            string[] arguments = ["-B", Script, .. endpoints, "--seed", $"{seed}", "--seeds", "1", "--steps", $"{steps}", "--counts"];
            Ended ended = await Tool.RunAsync(RedisPy.Python, arguments, patience: Patience.Bound + TimeSpan.FromSeconds(steps / 10.0));
            Assert.Equal("ok", ended.Succeeded().Lines[^1]);
            output.WriteLine(ended.Out);
        }
    }
}
