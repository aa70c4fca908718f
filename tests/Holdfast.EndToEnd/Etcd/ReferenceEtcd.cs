using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Etcd;

/// <summary>One member of a real etcd, with an empty store.</summary>
internal sealed class ReferenceEtcd : IAsyncDisposable
{
    public const string Program = "etcd-3.5";

    private readonly TemporaryFolder _folder = new();
    private readonly NodeProcess _process;

    public ReferenceEtcd()
    {
        Port = FreePorts.Take(2);
        string peerUrl = $"http://127.0.0.1:{Port + 1}";
        _process = NodeProcess.Run(
        [
            Program, "--data-dir", _folder["data"], "--unsafe-no-fsync", "--log-level", "error",
            "--listen-client-urls", Url, "--advertise-client-urls", Url,
            "--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl, "--initial-cluster", $"default={peerUrl}",
        ]);
    }

    public int Port { get; }

    public string Url => $"http://127.0.0.1:{Port}";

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
}
