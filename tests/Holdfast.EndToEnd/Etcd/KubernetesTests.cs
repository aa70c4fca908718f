using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tls;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

[Trait("Tier", "Extended")]
public sealed class KubernetesTests(ITestOutputHelper output)
{
    private const string ConfigMaps = "/api/v1/namespaces/shop/configmaps";

    [FactNeeding("kube-apiserver")]
    public async Task The_api_server_keeps_its_objects_pages_and_watches_when_the_leader_is_killed()
    {
        using var certificates = new Certificates();
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        int port = FreePorts.Take(1);
        string token = Guid.NewGuid().ToString("N");
        await File.WriteAllTextAsync(folder["tokens"], $"{token},admin,1,system:masters\n");
        await using NodeProcess server = StartApiServer(cluster, certificates, folder, port);
        using HttpClient api = certificates.CreateClient();
        api.BaseAddress = new Uri($"https://127.0.0.1:{port}");
        api.DefaultRequestHeaders.Authorization = new("Bearer", token);
        await Patience.UntilAsync(
            "the API server is ready", async () => await api.GetStringAsync(Url("/readyz")) == "ok", () => server.Log);

        await CreateAsync("/api/v1/namespaces", "shop");
        foreach (string name in (string[])["a", "b", "c"])
        {
            await CreateAsync(ConfigMaps, name);
        }

        JsonElement firstPage = await GetAsync($"{ConfigMaps}?limit=2");
        JsonElement list = firstPage.GetProperty("metadata");
        Assert.Equal(["a", "b"], NamesIn(firstPage));
        Assert.Equal(1, list.GetProperty("remainingItemCount").GetInt32());
        using var events = new StreamReader(
            await api.GetStreamAsync(Url($"{ConfigMaps}?watch=1&resourceVersion={list.GetProperty("resourceVersion")}")));

        await cluster[await cluster.EtcdLeaderAsync()].KillAsync();
        await CreateAsync(ConfigMaps, "d");
        using HttpResponseMessage deleted = await api.DeleteAsync(Url($"{ConfigMaps}/c"));
        deleted.EnsureSuccessStatusCode();

        Assert.Equal(["a", "b", "d"], NamesIn(await GetAsync(ConfigMaps)));
        Assert.Equal(["c"], NamesIn(await GetAsync($"{ConfigMaps}?limit=2&continue={list.GetProperty("continue")}")));
        foreach (string expected in (string[])["ADDED d", "DELETED c"])
        {
            var change = JsonElement.Parse((await events.ReadLineAsync().WaitAsync(Patience.Bound))!);
            Assert.Equal(expected, $"{change.GetProperty("type")} {NameOf(change.GetProperty("object"))}");
        }

        async Task<JsonElement> GetAsync(string path) =>
            JsonElement.Parse(await Patience.ForAsync<string>(path, async () => await api.GetStringAsync(Url(path)), () => server.Log));

        // An attempt that failed during an election may have been applied, so a conflict also counts.
        Task CreateAsync(string path, string name) => Patience.UntilAsync(
            $"{name} is created",
            async () =>
            {
                using HttpResponseMessage response = await api.PostAsJsonAsync(Url(path), new { metadata = new { name } });
                return response.StatusCode is HttpStatusCode.Created or HttpStatusCode.Conflict;
            },
            () => server.Log);
    }

    private static NodeProcess StartApiServer(Cluster cluster, Certificates certificates, TemporaryFolder folder, int port) =>
        NodeProcess.Run(
        [
            "kube-apiserver", $"--etcd-servers={cluster.EtcdEndpoints()}", $"--secure-port={port}", $"--cert-dir={folder.Path}",
            "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--external-hostname=127.0.0.1",
            "--endpoint-reconciler-type=none", "--service-cluster-ip-range=127.77.0.0/24",
            $"--tls-cert-file={certificates.NodeFile}", $"--tls-private-key-file={certificates.NodeKeyFile}",
            $"--service-account-issuer=https://127.0.0.1:{port}", $"--service-account-key-file={certificates.NodeFile}",
            $"--service-account-signing-key-file={certificates.NodeKeyFile}",
            $"--token-auth-file={folder["tokens"]}", "--anonymous-auth=false", "--authorization-mode=RBAC",
        ]);

    private static Uri Url(string path) => new(path, UriKind.Relative);

    private static string NameOf(JsonElement item) => item.GetProperty("metadata").GetProperty("name").GetString()!;

    private static string[] NamesIn(JsonElement list) => [.. list.GetProperty("items").EnumerateArray().Select(NameOf)];
}
