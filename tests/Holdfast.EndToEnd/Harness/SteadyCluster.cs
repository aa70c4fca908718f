namespace Holdfast.EndToEnd.Harness;

/// <summary>One cluster with a proxy for all tests that leave it as it is: no node is stopped, and each test has keys of its own.</summary>
public sealed class SteadyCluster : IAsyncLifetime
{
    internal const string Name = "A steady cluster";

    private NodeProcess? _proxy;

    internal Cluster Nodes { get; } = new();

    internal int ProxyPort { get; } = FreePorts.Take(1);

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        await Nodes.StartAllAsync();
        await Nodes.SettledAsync();
        _proxy = NodeProcess.Start(["proxy", "--port", $"{ProxyPort}", "--join", Nodes.AddressOf(2)]);
        using var through = new NodeClient(ProxyPort);
        await Patience.UntilAsync("the proxy is ready", through.IsReadyAsync, () => _proxy.Log);
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await (_proxy?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Nodes.DisposeAsync();
    }
}

/// <summary>The tests that share the cluster.</summary>
[CollectionDefinition(SteadyCluster.Name)]
public sealed class SteadyClusterTests : ICollectionFixture<SteadyCluster>;

/// <summary>The console's tests share a browser and another such cluster, because other tests' keys would fill its lists.</summary>
[CollectionDefinition(nameof(ConsoleTests))]
public sealed class ConsoleTests : ICollectionFixture<SteadyCluster>, ICollectionFixture<Browser>;
