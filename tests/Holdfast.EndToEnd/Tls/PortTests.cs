using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tls;

/// <summary>What real clients find at a port with a certificate.</summary>
public sealed class PortTests(ITestOutputHelper output) : IDisposable
{
    private readonly Certificates _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [FactNeeding("curl", "redis-cli", "openssl")]
    public async Task Every_client_gets_in_with_tls_and_without_on_one_port()
    {
        await using Cluster cluster = await Cluster.StartDefaultAsync(output, nodes: 1, _certificates.Flags);
        int port = cluster.PortOf(0);
        string[] own = ["--cert", _certificates.ClientFile, "--key", _certificates.ClientKeyFile];
        string[] trust = ["--cacert", _certificates.AuthorityFile];

        Assert.Equal("OK", (await RedisAsync(["SET", "key", "value"])).Trim());
        Assert.Equal("value", (await RedisAsync(["--tls", .. trust, "GET", "key"])).Trim());
        Assert.Equal("value", (await RedisAsync(["--tls", .. trust, .. own, "GET", "key"])).Trim());

        Assert.Equal("value 1.1", await CurlAsync("http"));
        Assert.Equal("value 2", await CurlAsync("https", trust));
        Assert.Equal("value 1.1", await CurlAsync("https", ["--http1.1", .. trust, .. own]));

        Assert.Equal("value", await HoldfastAsync("get", "key"));
        Assert.Equal("value", await HoldfastAsync("get", "key", "--tls-ca", _certificates.AuthorityFile));
        string[] asAda = ["--tls-ca", _certificates.AuthorityFile, "--tls-cert", _certificates.ClientFile, "--tls-key", _certificates.ClientKeyFile];
        Assert.Contains(", 1 node, 1 partition", await HoldfastAsync(["status", .. asAda]), StringComparison.Ordinal);

        Ended shown = await Tool.RunAsync("openssl", ["s_client", "-connect", $"localhost:{port}", "-CAfile", _certificates.AuthorityFile, "-verify_return_error"], string.Empty);
        Assert.Contains("Verify return code: 0 (ok)", shown.Succeeded().Out, StringComparison.Ordinal);

        // One that waits in vain for a busy processor tries again.
        Task<string> HoldfastAsync(params string[] arguments) => Patience.ForAsync(
            $"'{arguments[0]}' works",
            async () => await cluster.HoldfastAsync(0, arguments) is { Status: 0 } ended ? ended.Out.Trim() : null,
            cluster.Story);
        async Task<string> RedisAsync(string[] arguments) => (await Tool.RunAsync("redis-cli", ["-h", "localhost", "-p", $"{port}", .. arguments])).Succeeded().Out;
        async Task<string> CurlAsync(string scheme, params string[] arguments) =>
            (await Tool.RunAsync("curl", ["-sS", "-w", " %{http_version}", .. arguments, $"{scheme}://localhost:{port}/v1/kv/key"])).Succeeded().Out;
    }

    [FactNeeding("curl", "redis-cli")]
    [Trait("Tier", "Extended")]
    public async Task A_certificate_is_a_login_over_every_protocol()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster =
            await Cluster.StartDefaultAsync(output, nodes: 1, [.. _certificates.Flags, "--cluster-secret-file", folder["secret"]]);
        (await cluster.HoldfastAsync(0, ["put", "app/a", "1"])).Succeeded();
        (await cluster.HoldfastAsync(0, ["user", "add", "ada", "--role", "reader", "--prefix", "app/", "--rule", "cert"])).Succeeded();
        (await cluster.HoldfastAsync(0, ["user", "set", "default", "--off", "--yes"])).Succeeded();
        string redis = $"-h localhost -p {cluster.PortOf(0)} --tls --cacert {_certificates.AuthorityFile}";
        string own = $"--cert {_certificates.ClientFile} --key {_certificates.ClientKeyFile}";
        Assert.Equal("ada", (await Tool.RunAsync("redis-cli", $"{redis} {own} ACL WHOAMI".Split(' '))).Out.Trim());
        Assert.Contains("NOPERM", (await Tool.RunAsync("redis-cli", $"{redis} {own} SET app/a 2".Split(' '))).Out, StringComparison.Ordinal);
        Assert.Contains("NOAUTH", (await Tool.RunAsync("redis-cli", $"{redis} GET app/a".Split(' '))).Out, StringComparison.Ordinal);
        Assert.Equal("1", (await Tool.RunAsync("curl", $"-sS --cacert {_certificates.AuthorityFile} {own} https://localhost:{cluster.PortOf(0)}/v1/kv/app/a".Split(' '))).Out);

        string[] asAda = ["--tls-ca", _certificates.AuthorityFile, "--tls-cert", _certificates.ClientFile, "--tls-key", _certificates.ClientKeyFile];
        Assert.Equal("1", (await cluster.HoldfastAsync(0, ["get", "app/a", .. asAda])).Succeeded().Out.Trim());
        Assert.NotEqual(0, (await cluster.HoldfastAsync(0, ["get", "app/a"])).Status);
        Assert.NotEqual(0, (await cluster.HoldfastAsync(0, ["put", "app/a", "2", .. asAda])).Status);
    }

    [FactNeeding("curl", "redis-cli")]
    [Trait("Tier", "Extended")]
    public async Task Clear_text_is_told_why_it_is_refused_where_tls_is_required()
    {
        await using var cluster = new Cluster(output, nodes: 1, [.. _certificates.Flags, "--tls", "require"]);
        cluster.Start(0);
        using HttpClient https = _certificates.CreateClient();
        await cluster.UntilAsync("the node is ready", () => IsReadyAsync(https, cluster.PortOf(0)));

        const string cause = "accepts only TLS";
        Assert.Contains(cause, (await Tool.RunAsync("redis-cli", ["-p", $"{cluster.PortOf(0)}", "PING"])).Out, StringComparison.Ordinal);
        Assert.Contains(cause, (await Tool.RunAsync("curl", ["-sS", $"http://{cluster.AddressOf(0)}/health/ready"])).Out, StringComparison.Ordinal);
        foreach (string command in (string[])["put key value", "status", "backup list", "user list"])
        {
            Ended refused = await cluster.HoldfastAsync(0, command.Split(' '));
            Assert.NotEqual(0, refused.Status);
            Assert.Contains($"{cause} on this port; enable TLS with --tls,", refused.Error, StringComparison.Ordinal);
        }

        Assert.Contains("uses plaintext, but this node accepts only TLS", cluster[0].Log, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_client_with_tls_is_told_that_the_node_has_no_certificate()
    {
        await using Cluster cluster = await Cluster.StartDefaultAsync(output, nodes: 1);
        Ended refused = await cluster.HoldfastAsync(0, ["get", "key", "--tls"]);
        Assert.Contains("check that the node uses TLS on this port", refused.Error, StringComparison.Ordinal);
        Assert.Contains("it uses TLS, but this node has no certificate", cluster[0].Log, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Dev_makes_a_certificate_that_works_as_it_says()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(3);
        await using var dev = NodeProcess.Start(["dev", "--port", $"{port}", "--tls"], folder: folder.Path);
        await Patience.UntilAsync("dev says what to try", () => Task.FromResult(dev.Log.Contains("status --endpoint", StringComparison.Ordinal)), () => dev.Log);
        string authority = Path.Combine("data", "tls", "ca.pem");
        Assert.Contains($"curl --cacert {authority} -X PUT https://localhost:{port}/v1/kv/greeting -d hello", dev.Log, StringComparison.Ordinal);
        Assert.Contains($"redis-cli --tls --cacert {authority} -p {port + 2} GET greeting", dev.Log, StringComparison.Ordinal);
        Assert.Contains($"status --endpoint localhost:{port} --tls-ca {authority}", dev.Log, StringComparison.Ordinal);
        (await Tool.HoldfastAsync(["put", "greeting", "hello", "--endpoint", $"localhost:{port}", "--tls-ca", folder[authority]])).Succeeded();
        await dev.SignalAsync("TERM");
        Assert.Equal(0, await dev.ExitAsync());
    }

    internal static async Task<bool> IsReadyAsync(HttpClient https, int port)
    {
        using HttpResponseMessage answer = await https.GetAsync(new Uri($"https://localhost:{port}/health/ready"));
        return answer.IsSuccessStatusCode;
    }
}
