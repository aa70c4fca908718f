using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Etcd;

/// <summary>One member of a real etcd, with an empty store or a restored snapshot.</summary>
internal sealed class ReferenceEtcd : IAsyncDisposable
{
    public const string Program = "etcd-3.5";

    private readonly TemporaryFolder _folder;
    private readonly NodeProcess _process;

    public ReferenceEtcd()
        : this(new TemporaryFolder(), FreePorts.Take(2))
    {
    }

    private ReferenceEtcd(TemporaryFolder folder, int port)
    {
        (_folder, Port) = (folder, port);
        _process = NodeProcess.Run(
        [
            Program, "--data-dir", _folder["data"], "--unsafe-no-fsync", "--log-level", "error",
            "--listen-client-urls", Url, "--advertise-client-urls", Url,
            "--listen-peer-urls", PeerUrlOf(port), .. ClusterFlags(port),
        ]);
    }

    public int Port { get; }

    public string Url => $"http://127.0.0.1:{Port}";

    public static async Task<ReferenceEtcd> RestoreAsync(string snapshot)
    {
        (var folder, int port) = (new TemporaryFolder(), FreePorts.Take(2));
        (await Tool.RunAsync(Etcdctl.Program, ["snapshot", "restore", snapshot, "--data-dir", folder["data"], .. ClusterFlags(port)]))
            .Succeeded();
        return new ReferenceEtcd(folder, port);
    }

    public async Task ReadyAsync()
    {
        using var http = new HttpClient();
        await Patience.UntilAsync(
            "etcd is healthy",
            async () => (await http.GetStringAsync(new Uri($"{Url}/health"))).Contains("true", StringComparison.Ordinal),
            () => _process.Log);
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _folder.Dispose();
    }

    private static string PeerUrlOf(int port) => $"http://127.0.0.1:{port + 1}";

    private static string[] ClusterFlags(int port) =>
        ["--initial-advertise-peer-urls", PeerUrlOf(port), "--initial-cluster", $"default={PeerUrlOf(port)}"];
}
