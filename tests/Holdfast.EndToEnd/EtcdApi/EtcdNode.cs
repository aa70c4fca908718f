using System.Globalization;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

/// <summary>One node for the tests of the etcd API, with a port for the keyspace <c>events</c>. Each test has keys of its own.</summary>
public sealed class EtcdNode : IAsyncLifetime, IDisposable
{
    internal const string Name = "A node for etcd clients";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    public EtcdNode()
    {
        string[] flags = ["--etcd-port", $"events={EventsPort}", "--resp-cluster-port", "off", "--cluster-secret-file", _folder["secret"]];
        Cluster = new Cluster(null, nodes: 1, flags);
    }

    internal Cluster Cluster { get; }

    internal int Port => Cluster.PortOf(0);

    internal int EventsPort { get; } = FreePorts.Take(1);

    internal GatewayClient Gateway => new(_http, Port);

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        await Cluster.StartAllAsync();
        await Cluster.UntilAsync("the node takes etcd writes", () => Gateway.AcceptsAsync("kv/put", new { key = Utf8("ready") }));
    }

    /// <inheritdoc/>
    public async Task DisposeAsync() => await Cluster.DisposeAsync();

    /// <inheritdoc/>
    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    internal GrpcCall Call(string method, params byte[][] requests) => new(_http, Port, method, requests);

    /// <summary>Starts a call whose client keeps its side of the stream open.</summary>
    internal GrpcCall Open(string method, byte[][] requests, string? token = null) =>
        new(_http, Port, method, requests, staysOpen: true, token);

    /// <summary>Adds a writer for the keys under <c>NAME/</c> in the default keyspace, and returns a client with its token.</summary>
    internal async Task<GatewayClient> AddUserAsync(string name)
    {
        Ended added = await Cluster.HoldfastAsync(0, ["user", "add", name, "--role", "writer", "--prefix", $"etcd:default:{name}/"]);
        return await Gateway.LogInAsync(name, added.Succeeded().Out.Trim());
    }

    /// <summary>The value of a metric, whose name is given without <c>holdfast_etcd_</c>.</summary>
    internal async Task<double> MetricAsync(string name)
    {
        string start = $"holdfast_etcd_{name} ";
        string[] lines = (await _http.GetStringAsync($"http://127.0.0.1:{Port}/metrics")).Split('\n');
        string line = Assert.Single(lines, line => line.StartsWith(start, StringComparison.Ordinal));
        return double.Parse(line[start.Length..], CultureInfo.InvariantCulture);
    }

    internal Task UntilMetricAsync(string name, int value) =>
        Cluster.UntilAsync($"{name} is {value}", async () => (int)await MetricAsync(name) == value);
}

[CollectionDefinition(EtcdNode.Name)]
public sealed class EtcdNodeTests : ICollectionFixture<EtcdNode>;
