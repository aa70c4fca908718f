using System.Net;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

[Trait("Tier", "Extended")]
public sealed class TraefikTests(ITestOutputHelper output)
{
    [FactNeeding("traefik", Etcdctl.Program)]
    public async Task Traefik_loads_its_routes_and_follows_changes_after_a_node_is_killed()
    {
        await using Cluster cluster = await EtcdClusters.StartAsync(output);
        var etcdctl = Etcdctl.For(cluster);
        await etcdctl.PutAsync("traefik/http/routers/shop/service", "ping@internal");
        await etcdctl.PutAsync("traefik/http/routers/shop/rule", "Path(`/first`)");

        int port = FreePorts.Take(1);
        await using var traefik = NodeProcess.Run(
        [
            "traefik", $"--entrypoints.web.address=127.0.0.1:{port}", "--ping.manualrouting", "--ping.entrypoint=web",
            $"--providers.etcd.endpoints={cluster.EtcdHosts()}", "--providers.providersthrottleduration=100ms",
            "--global.checknewversion=false", "--global.sendanonymoususage=false",
        ]);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        await WaitForStatusAsync("/first", HttpStatusCode.OK);

        await etcdctl.PutAsync("traefik/http/routers/shop/rule", "Path(`/second`)");
        await WaitForStatusAsync("/second", HttpStatusCode.OK);
        await WaitForStatusAsync("/first", HttpStatusCode.NotFound);

        await cluster[await cluster.EtcdLeaderAsync()].KillAsync();
        await etcdctl.PutWithRetriesAsync("traefik/http/routers/shop/rule", "Path(`/third`)");
        await WaitForStatusAsync("/third", HttpStatusCode.OK);

        Task WaitForStatusAsync(string path, HttpStatusCode status) => Patience.UntilAsync(
            $"{path} returns {status}",
            async () =>
            {
                using HttpResponseMessage response = await http.GetAsync(new Uri(path, UriKind.Relative));
                return response.StatusCode == status;
            },
            () => traefik.Log);
    }
}
