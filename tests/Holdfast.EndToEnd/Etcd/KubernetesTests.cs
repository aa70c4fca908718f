using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

[Trait("Tier", "Extended")]
public sealed class KubernetesTests(ITestOutputHelper output)
{
    private const string ConfigMaps = "/api/v1/namespaces/shop/configmaps";

    [FactNeeding("kube-apiserver")]
    public async Task The_api_server_keeps_its_objects_pages_and_watches_when_the_leader_is_killed()
    {
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        await using var server = new ApiServer(cluster);
        await server.ReadyAsync();
        HttpClient api = server.Client;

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

    private static Uri Url(string path) => new(path, UriKind.Relative);

    private static string NameOf(JsonElement item) => item.GetProperty("metadata").GetProperty("name").GetString()!;

    private static string[] NamesIn(JsonElement list) => [.. list.GetProperty("items").EnumerateArray().Select(NameOf)];
}
