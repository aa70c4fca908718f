using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tls;

/// <summary>Certificates that change while a node runs.</summary>
[Trait("Tier", "Extended")]
public sealed class RenewalTests(ITestOutputHelper output) : IDisposable
{
    private readonly Certificates _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [Fact]
    public async Task A_new_certificate_is_taken_under_load_without_an_error_and_an_unfit_one_is_not()
    {
        await using Cluster cluster = await Cluster.StartDefaultAsync(output, nodes: 1, _certificates.Flags);
        var seen = new ConcurrentQueue<string>();
        using HttpClient https = _certificates.CreateClient(seen.Enqueue);
        using var over = new CancellationTokenSource();
        Task[] load = [.. Enumerable.Range(0, 4).Select(writer => WriteAsync(writer, over.Token))];

        await SeesAsync("CN=node");
        _certificates.Renew("second");
        await SeesAsync("CN=second");
        await File.WriteAllTextAsync(_certificates.NodeKeyFile, "no key");
        await SaysAsync("does not match the certificate");
        _certificates.Renew("third", days: -0.001);
        await SaysAsync("is valid from");
        _certificates.Renew("fourth", days: 10);
        await SeesAsync("CN=fourth");
        await SaysAsync("replace the file; no restart is needed");

        await over.CancelAsync();
        await Task.WhenAll(load);
        Assert.Equal(["CN=node", "CN=second", "CN=fourth"], seen.Distinct());
        Assert.Single(cluster[0].Log.Split('\n'), line => line.Contains("does not match the certificate", StringComparison.Ordinal));

        async Task WriteAsync(int writer, CancellationToken cancellationToken)
        {
            for (int i = 0; !cancellationToken.IsCancellationRequested; i++)
            {
                using HttpResponseMessage put = await https.PutAsync(
                    new Uri($"https://localhost:{cluster.PortOf(0)}/v1/kv/{writer}/{i}"), new StringContent("value"), CancellationToken.None);
                Assert.True(put.IsSuccessStatusCode, $"{put.StatusCode}");
            }
        }

        Task SeesAsync(string subject) => HoldsAsync($"a client sees {subject}", () => seen.Contains(subject));
        Task SaysAsync(string what) => HoldsAsync($"the node says '{what}'", () => cluster[0].Log.Contains(what, StringComparison.Ordinal));
        Task HoldsAsync(string what, Func<bool> condition) => cluster.UntilAsync(what, () => Task.FromResult(condition() || Array.Exists(load, task => task.IsFaulted)));
    }

    [FactNeeding("redis-cli")]
    public async Task A_new_bundle_of_authorities_decides_which_clients_get_in()
    {
        await using Cluster cluster = await Cluster.StartDefaultAsync(output, nodes: 1, _certificates.Flags);
        using var other = TestAuthority.Create("another authority");
        using var folder = new TemporaryFolder();
        using (X509Certificate2 eve = other.Issue("eve"))
        {
            TestAuthority.Write(eve, folder["eve.pem"], folder["eve.key"]);
        }

        Assert.Contains("not signed by a CA", await PingAsync(), StringComparison.Ordinal);
        await File.WriteAllTextAsync(_certificates.AuthorityFile + ".new", _certificates.Authority.Pem + "\n" + other.Pem);
        File.Move(_certificates.AuthorityFile + ".new", _certificates.AuthorityFile, overwrite: true);
        await cluster.UntilAsync("the new authority counts", async () => (await PingAsync()).Trim() == "PONG");
        await File.WriteAllTextAsync(_certificates.AuthorityFile, _certificates.Authority.Pem);
        await cluster.UntilAsync("it counts no more", async () => (await PingAsync()).Contains("not signed by a CA", StringComparison.Ordinal));
        Assert.Contains("CN=eve", cluster[0].Log, StringComparison.Ordinal);

        async Task<string> PingAsync() => (await Tool.RunAsync(
            "redis-cli",
            ["-h", "localhost", "-p", $"{cluster.PortOf(0)}", "--tls", "--cacert", _certificates.AuthorityFile, "--cert", folder["eve.pem"], "--key", folder["eve.key"], "PING"])).Out;
    }
}
