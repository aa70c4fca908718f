using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Packages;

/// <summary>The chart for Kubernetes: its pods' command lines run here as processes, with ports of this machine in the place of pods' names.</summary>
[Trait("Tier", "Extended")]
public sealed partial class ChartTests : IAsyncLifetime, IDisposable
{
    private const int Pods = 4;
    private const string Name = "kv-holdfast";

    private static readonly string Chart = Path.Combine(Repository.Root, "deploy", "helm", "holdfast");

    private readonly TemporaryFolder _folder = new();
    private readonly int _port = FreePorts.Take(Pods);
    private readonly NodeProcess?[] _pods = new NodeProcess?[Pods];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (NodeProcess pod in _pods.OfType<NodeProcess>())
        {
            await pod.DisposeAsync();
        }
    }

    public void Dispose() => _folder.Dispose();

    [FactNeeding("helm")]
    public async Task Pods_form_a_cluster_and_one_comes_back_without_its_disk_and_another_one_joins()
    {
        string[] arguments = ArgumentsIn((await Tool.RunAsync("helm", ["template", "kv", Chart, "--set", "insecure=true"])).Succeeded().Out);
        for (int pod = 0; pod < 3; pod++)
        {
            Start(pod, arguments);
        }

        using var client = new NodeClient(_port);
        await ReadyAsync(0, 1, 2);
        (await client.PutAsync("greeting", "hello")).EnsureSuccessStatusCode();

        await _pods[1]!.KillAsync();
        Directory.Delete(DataOf(1), recursive: true);
        Start(1, arguments);
        Start(3, arguments);
        await ReadyAsync(1, 3);

        foreach (int pod in (int[])[1, 3])
        {
            using var other = new NodeClient(_port + pod);
            Assert.Equal("hello", await other.GetAsync("greeting"));
        }

        Assert.Equal(Pods, (await client.JsonAsync("/v1/cluster/nodes")).GetProperty("nodes").GetArrayLength());
    }

    [FactNeeding("helm")]
    public async Task The_chart_asks_whether_everybody_is_to_be_let_in()
    {
        Ended ended = await Tool.RunAsync("helm", ["template", "kv", Chart]);
        Assert.NotEqual(0, ended.Status);
        Assert.Contains("or insecure=true to allow any client that can reach the nodes", ended.Error, StringComparison.Ordinal);

        string[] guarded = ArgumentsIn((await Tool.RunAsync("helm", ["template", "kv", Chart, "--set", "tls.secretName=t,clusterSecret.secretName=c"])).Succeeded().Out);
        Assert.DoesNotContain("--insecure", guarded);
        Assert.Contains("--tls=require", guarded);
        (await Tool.RunAsync("helm", ["lint", "--strict", Chart, "--set", "insecure=true,networkPolicy.enabled=true,serviceMonitor.enabled=true,prometheusRule.enabled=true"])).Succeeded();
    }

    [FactNeeding("helm")]
    public async Task A_backup_volume_is_mounted_at_the_backup_folder()
    {
        string manifests = (await RenderAsync("backups=/backups,backupVolume.persistentVolumeClaim.claimName=shared")).Succeeded().Out;
        Assert.Contains("--backups=/backups", ArgumentsIn(manifests));
        Assert.Contains("""- { name: backups, mountPath: "/backups" }""", manifests, StringComparison.Ordinal);
        Assert.Matches(@"- name: backups\n +persistentVolumeClaim:\n +claimName: shared", manifests);
    }

    [FactNeeding("helm")]
    public async Task The_service_monitor_scrapes_the_partitions_as_a_job_of_their_own()
    {
        string manifests =
            (await RenderAsync("serviceMonitor.enabled=true,serviceMonitor.authorization.credentials.name=reader")).Succeeded().Out;
        string partitions = manifests.Split("- path: /metrics/partitions\n")[1];
        Assert.Contains("name: reader", partitions, StringComparison.Ordinal);
        Assert.Contains("targetLabel: job, replacement: \"kv-partitions\"", partitions, StringComparison.Ordinal);
    }

    [FactNeeding("helm")]
    public async Task Values_that_cannot_work_together_are_refused()
    {
        Assert.Contains("requires clusterSecret.secretName", (await RenderAsync("admin.secretName=a")).Error, StringComparison.Ordinal);
        Assert.Contains(
            "set backups to a path", (await RenderAsync("backups=s3://b,backupVolume.nfs.server=n")).Error, StringComparison.Ordinal);
        (await RenderAsync("admin.secretName=a,clusterSecret.secretName=c")).Succeeded();
    }

    [FactNeeding("helm")]
    public async Task The_Sentinel_port_is_in_both_services_and_in_the_network_policy()
    {
        string manifests = (await RenderAsync("sentinel.enabled=true,networkPolicy.enabled=true")).Succeeded().Out;
        Assert.Equal(2, manifests.AsSpan().Count("{ name: sentinel, port: 26379, targetPort: sentinel }"));
        Assert.Contains("- { port: sentinel }", manifests, StringComparison.Ordinal);
        Assert.Contains("- { port: redis-replica }", manifests, StringComparison.Ordinal);
    }

    [FactNeeding("helm")]
    public async Task A_deleted_pod_keeps_serving_for_a_while() =>
        Assert.Matches(@"preStop:\n +exec: \{ command: \[sleep, ""5""\] \}", (await RenderAsync("replicas=3")).Succeeded().Out);

    [FactNeeding("helm")]
    public async Task The_values_of_an_older_chart_get_the_defaults_of_the_new_keys() => Assert.Equal(
        (await RenderAsync("replicas=3")).Succeeded().Out,
        (await RenderAsync("scaleGuard=null,preStopSeconds=null,sentinel=null,zoneFromLabel=null,zoneLookup=null")).Succeeded().Out);

    [FactNeeding("helm")]
    public async Task The_zone_label_does_not_override_the_zones_of_the_user()
    {
        string manifests = (await RenderAsync("env[0].name=HOLDFAST_ZONE,env[0].value=hall")).Succeeded().Out;
        Assert.Equal(1, manifests.AsSpan().Count("HOLDFAST_ZONE"));
        Assert.DoesNotContain("HOLDFAST_ZONE", (await RenderAsync("zoneFromLabel=false")).Succeeded().Out, StringComparison.Ordinal);
    }

    private static Task<Ended> RenderAsync(string values) =>
        Tool.RunAsync("helm", ["template", "kv", Chart, "--set", $"insecure=true,{values}"]);

    private static string[] ArgumentsIn(string manifests) =>
        [.. Arguments().Match(manifests).Groups["line"].Captures.Select(line => line.Value.Trim('"'))];

    private string DataOf(int pod) => _folder[string.Create(CultureInfo.InvariantCulture, $"data-{pod}")];

    private void Start(int pod, string[] arguments)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"{Name}-{pod}");
        IEnumerable<string> here = arguments
            .Where(argument => argument is not ("--bind=::" or "--insecure"))
            .Select(argument => argument.Replace("$(HOLDFAST_ID)", name, StringComparison.Ordinal).Replace("=/data", $"={DataOf(pod)}", StringComparison.Ordinal))
            .Select(argument => PodAddress().Replace(argument, match => $"localhost:{_port + int.Parse(match.Groups["pod"].ValueSpan, CultureInfo.InvariantCulture)}"));
        _pods[pod] = NodeProcess.Run(
            ["env", $"HOLDFAST_ID={name}", .. Repository.Command, .. here, $"--port={_port + pod}", "--resp-cluster-port=off"]);
    }

    private async Task ReadyAsync(params int[] pods)
    {
        foreach (int pod in pods)
        {
            using var client = new NodeClient(_port + pod);
            await Patience.UntilAsync($"pod {pod} is ready", client.IsReadyAsync, () => string.Concat(_pods.Select(one => one?.Log)));
        }
    }

    [GeneratedRegex(@"^ +args:\n( +- (?<line>.+)\n)+", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Arguments();

    [GeneratedRegex(@"kv-holdfast-(?<pod>[0-9]+)\.kv-holdfast-nodes\.default\.svc\.cluster\.local:8000",
        RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex PodAddress();
}
