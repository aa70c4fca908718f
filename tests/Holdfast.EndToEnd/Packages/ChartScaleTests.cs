using System.Text;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Packages;

/// <summary>Installs the chart on a real API server. No kubelet runs, so the test reports the pods' states itself.</summary>
[Trait("Tier", "Extended")]
public sealed class ChartScaleTests(ITestOutputHelper output)
{
    private const string Scale = "/apis/apps/v1/namespaces/default/statefulsets/kv-holdfast/scale";
    private const string Pods = "/api/v1/namespaces/default/pods";
    private const string Values = "insecure=true,sentinel.enabled=true,networkPolicy.enabled=true,zoneLookup=true";

    [FactNeeding("kube-apiserver", "helm")]
    public async Task An_upgrade_keeps_the_scale_and_only_the_pods_of_removed_nodes_can_be_scaled_away()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        await using var server = new ApiServer(cluster);
        await server.ReadyAsync();
        (await UpgradeAsync(3)).Succeeded();

        // Helm 4 needs this flag to change a number that another tool has set. Helm 3 doesn't know it.
        string version = (await server.HelmAsync("version", "--short")).Succeeded().Out;
        string[] force = version.StartsWith("v3.", StringComparison.Ordinal) ? [] : ["--force-conflicts"];

        Assert.True(await PatchAsync(Scale, """{"spec":{"replicas":5}}"""));
        (await UpgradeAsync(3)).Succeeded();
        Assert.Equal(5, await ReplicasAsync());

        await Patience.UntilAsync(
            "the policy refuses to scale down", async () => !await PatchAsync($"{Scale}?dryRun=All", """{"spec":{"replicas":4}}"""));

        // Two ordinary stops, such as after failed liveness probes, also end with status 0.
        await CreateAsync(
            Pods,
            """
            { "metadata": { "name": "kv-holdfast-4" },
              "spec": { "serviceAccountName": "kv-holdfast", "containers": [{ "name": "holdfast", "image": "holdfast" }] } }
            """);
        await ReportCrashLoopAsync(message: "");
        Assert.Contains("would delete the pod kv-holdfast-4", (await UpgradeAsync(4)).Error, StringComparison.Ordinal);

        await ReportCrashLoopAsync("removed: node 4 was removed from its cluster");
        (await UpgradeAsync(4, force)).Succeeded();
        Assert.Equal(4, await ReplicasAsync());
        Assert.Contains("would delete the pod kv-holdfast-3", (await UpgradeAsync(3)).Error, StringComparison.Ordinal);

        // The surplus pod goes although the value is unchanged.
        Assert.True(await PatchAsync(Scale, """{"spec":{"replicas":5}}"""));
        (await UpgradeAsync(4, force)).Succeeded();
        Assert.Equal(4, await ReplicasAsync());

        // A stopped cluster keeps its members.
        Assert.True(await PatchAsync(Scale, """{"spec":{"replicas":0}}"""));
        await Patience.UntilAsync(
            "the policy refuses too few pods", async () => !await PatchAsync($"{Scale}?dryRun=All", """{"spec":{"replicas":3}}"""));
        Assert.Contains("would delete the pod kv-holdfast-3", (await UpgradeAsync(3)).Error, StringComparison.Ordinal);
        await CreateAsync(
            "/api/v1/namespaces/default/persistentvolumeclaims",
            """
            { "metadata": { "name": "data-kv-holdfast-5" },
              "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } } }
            """);
        (await UpgradeAsync(4, force)).Succeeded();
        Assert.Equal(6, await ReplicasAsync());

        Task<Ended> UpgradeAsync(int replicas, params string[] flags) => server.HelmAsync(
        [
            "upgrade", "--install", "kv", Path.Combine(Repository.Root, "deploy", "helm", "holdfast"),
            "--set", $"{Values},replicas={replicas}", .. flags,
        ]);

        async Task<int> ReplicasAsync() =>
            JsonElement.Parse(await server.Client.GetStringAsync(Url(Scale))).GetProperty("spec").GetProperty("replicas").GetInt32();

        async Task ReportCrashLoopAsync(string message) => Assert.True(await PatchAsync(
            $"{Pods}/kv-holdfast-4/status",
            $$"""
            { "status": { "containerStatuses": [{
                "name": "holdfast",
                "state": { "waiting": { "reason": "CrashLoopBackOff" } },
                "lastState": { "terminated": { "exitCode": 0, "message": "{{message}}" } }
            }] } }
            """));

        async Task CreateAsync(string path, string json)
        {
            using var content = new StringContent(json, Encoding.UTF8, "application/json");
            using HttpResponseMessage response = await server.Client.PostAsync(Url(path), content);
            response.EnsureSuccessStatusCode();
        }

        async Task<bool> PatchAsync(string path, string patch)
        {
            using var content = new StringContent(patch, Encoding.UTF8, "application/merge-patch+json");
            using HttpResponseMessage response = await server.Client.PatchAsync(Url(path), content);
            return response.IsSuccessStatusCode;
        }
    }

    private static Uri Url(string path) => new(path, UriKind.Relative);
}
