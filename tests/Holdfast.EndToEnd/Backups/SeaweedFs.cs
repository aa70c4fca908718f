using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Backups;

/// <summary>A real S3 server on loopback, with one bucket and dummy credentials.</summary>
internal sealed class SeaweedFs : IAsyncDisposable
{
    public const string Program = "weed";

    private const string Identities = """
        {"identities":[{"name":"test","credentials":[{"accessKey":"dummy","secretKey":"dummy"}],"actions":["Admin","Read","Write","List"]}]}
        """;

    private static readonly string[] Services = ["s3", "filer", "master", "volume"];

    private readonly TemporaryFolder _folder = new();
    private readonly int _port = FreePorts.Take(2 * Services.Length);
    private readonly NodeProcess _process;

    public SeaweedFs()
    {
        File.WriteAllText(_folder["s3.json"], Identities);
        _process = NodeProcess.Run(
            [
                "env", "-i", Tool.Find(Program)!, "-logtostderr", "server", $"-dir={_folder.Path}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=64", "-volume.max=16", "-volume.minFreeSpace=0",
                "-s3", $"-s3.config={_folder["s3.json"]}", "-s3.port.iceberg=0",
                $"-s3.localSocket={_folder["s3.sock"]}", $"-filer.localSocket={_folder["filer.sock"]}",
                .. Services.Select((name, i) => $"-{name}.port={_port + (2 * i)}"),
                .. Services.Select((name, i) => $"-{name}.port.grpc={_port + (2 * i) + 1}"),
            ],
            _folder.Path);
    }

    /// <summary>Runs a command with this server as its only source of AWS settings.</summary>
    public string[] Wrapper =>
    [
        "env", "AWS_EC2_METADATA_DISABLED=true", "AWS_ACCESS_KEY_ID=dummy", "AWS_SECRET_ACCESS_KEY=dummy", "AWS_REGION=us-east-1",
        $"AWS_CONFIG_FILE={_folder["none"]}", $"AWS_SHARED_CREDENTIALS_FILE={_folder["none"]}", "NO_PROXY=127.0.0.1", "no_proxy=127.0.0.1",
        $"AWS_ENDPOINT_URL=http://127.0.0.1:{_port}", $"AWS_ENDPOINT_URL_S3=http://127.0.0.1:{_port}",
    ];

    /// <summary>Waits until <c>s3://bucket</c> stores data.</summary>
    public async Task ReadyAsync()
    {
        string filer = $"http://127.0.0.1:{_port + 2}";
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Patience.UntilAsync(
            "SeaweedFS stores a file",
            async () =>
            {
                using var content = new ByteArrayContent(new byte[4_096]);
                using HttpResponseMessage stored = await http.PutAsync(new Uri($"{filer}/buckets/bucket/ready"), content);
                using HttpResponseMessage status = await http.GetAsync(new Uri($"http://127.0.0.1:{_port}/status"));
                return stored.IsSuccessStatusCode && status.IsSuccessStatusCode;
            },
            () => _process.Log);
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _folder.Dispose();
    }
}
