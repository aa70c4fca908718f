using Holdfast.EndToEnd.Etcd;
using Holdfast.EndToEnd.Tls;

namespace Holdfast.EndToEnd.Harness;

/// <summary>A Kubernetes API server that stores its objects in a cluster. No controllers run.</summary>
internal sealed class ApiServer : IAsyncDisposable
{
    private readonly Certificates _certificates = new();
    private readonly TemporaryFolder _folder = new();
    private readonly string _token = Guid.NewGuid().ToString("N");
    private readonly NodeProcess _process;

    public ApiServer(Cluster cluster)
        : this(cluster.EtcdEndpoints())
    {
    }

    public ApiServer(string etcdEndpoints)
    {
        int port = FreePorts.Take(1);
        File.WriteAllText(_folder["tokens"], $"{_token},admin,1,system:masters\n");
        _process = NodeProcess.Run(
        [
            "kube-apiserver", $"--etcd-servers={etcdEndpoints}", $"--secure-port={port}", $"--cert-dir={_folder.Path}",
            "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--external-hostname=127.0.0.1",
            "--endpoint-reconciler-type=none", "--service-cluster-ip-range=127.77.0.0/24",
            $"--tls-cert-file={_certificates.NodeFile}", $"--tls-private-key-file={_certificates.NodeKeyFile}",
            $"--service-account-issuer=https://127.0.0.1:{port}", $"--service-account-key-file={_certificates.NodeFile}",
            $"--service-account-signing-key-file={_certificates.NodeKeyFile}",
            $"--token-auth-file={_folder["tokens"]}", "--anonymous-auth=false", "--authorization-mode=RBAC",
        ]);
        Client = _certificates.CreateClient();
        Client.BaseAddress = new Uri($"https://127.0.0.1:{port}");
        Client.DefaultRequestHeaders.Authorization = new("Bearer", _token);
    }

    /// <summary>A client that is logged in as an administrator.</summary>
    public HttpClient Client { get; }

    public string Log => _process.Log;

    public Task ReadyAsync() => Patience.UntilAsync(
        "the API server is ready", async () => await Client.GetStringAsync(new Uri("/readyz", UriKind.Relative)) == "ok", () => Log);

    /// <summary>Runs Helm against this server, without the user's kubeconfig.</summary>
    public Task<Ended> HelmAsync(params string[] arguments) => Tool.RunAsync(
        "env",
        [
            "KUBECONFIG=/dev/null", $"KUBECACHEDIR={_folder["cache"]}", "helm", $"--kube-apiserver={Client.BaseAddress}",
            $"--kube-token={_token}", $"--kube-ca-file={_certificates.AuthorityFile}", "--namespace=default", .. arguments,
        ]);

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _process.DisposeAsync();
        _folder.Dispose();
        _certificates.Dispose();
    }
}
