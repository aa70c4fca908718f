using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

[Trait("Tier", "Extended")]
public sealed class SnapshotFileTests(ITestOutputHelper output)
{
    private static readonly Uri ConfigMaps = new("/api/v1/namespaces/default/configmaps", UriKind.Relative);

    [FactNeeding("kube-apiserver", ReferenceEtcd.Program, Etcdctl.Program)]
    public async Task The_data_of_an_api_server_moves_from_etcd_to_Holdfast_and_back()
    {
        using var folder = new TemporaryFolder();
        await using var source = new ReferenceEtcd();
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        await source.ReadyAsync();
        string[] objects;
        await using (var server = new ApiServer(source.Url))
        {
            await server.ReadyAsync();
            foreach (string name in (string[])["a", "b"])
            {
                await Patience.UntilAsync($"{name} is created", async () =>
                {
                    using HttpResponseMessage response = await server.Client.PostAsJsonAsync(ConfigMaps, new { metadata = new { name } });
                    return response.IsSuccessStatusCode;
                });
            }

            objects = await ListAsync(server);
        }

        (var old, var holdfast) = (new Etcdctl(source.Url), Etcdctl.For(cluster));
        await old.LinesAsync("snapshot", "save", folder["in.db"]);
        (await cluster.HoldfastAsync(0, ["etcd", "import", "--from", folder["in.db"]])).Succeeded();
        Assert.Equal((await ReadAllAsync(old)).Keys, (await ReadAllAsync(holdfast)).Keys);

        string lease = (await holdfast.LinesAsync("lease", "grant", "600"))[0].Split(' ')[1];
        await holdfast.LinesAsync("put", "leased", "1", "--lease", lease);
        await holdfast.LinesAsync("put", "leased", "2", "--lease", lease);
        await holdfast.PutAsync("deleted", "1");
        await holdfast.LinesAsync("del", "deleted");
        await holdfast.LinesAsync("snapshot", "save", folder["out.db"]);
        (long revision, string keys) = await ReadAllAsync(holdfast);
        Assert.Equal(revision, (await holdfast.JsonAsync("snapshot", "status", folder["out.db"])).GetProperty("revision").GetInt64());

        await using ReferenceEtcd target = await ReferenceEtcd.RestoreAsync(folder["out.db"]);
        await target.ReadyAsync();
        var restored = new Etcdctl(target.Url);
        Assert.Equal((revision, keys), await ReadAllAsync(restored));
        Assert.Contains("compacted", await restored.ErrorAsync("get", "deleted", $"--rev={revision - 1}"), StringComparison.Ordinal);
        string ttl = (await restored.LinesAsync("lease", "timetolive", lease, "--keys"))[0];
        Assert.Matches(@"granted with TTL\(600s\).*keys\(\[leased\]\)", ttl);

        await using var again = new ApiServer(target.Url);
        await again.ReadyAsync();
        Assert.Equal(objects, await ListAsync(again));
    }

    private static async Task<string[]> ListAsync(ApiServer server) =>
    [
        .. JsonElement.Parse(await server.Client.GetStringAsync(ConfigMaps)).GetProperty("items").EnumerateArray()
            .Select(static item => item.GetRawText()),
    ];

    private static async Task<(long Revision, string Keys)> ReadAllAsync(Etcdctl store)
    {
        JsonElement range = await store.JsonAsync("get", "", "--prefix");
        return (range.GetProperty("header").GetProperty("revision").GetInt64(), range.GetProperty("kvs").GetRawText());
    }
}
