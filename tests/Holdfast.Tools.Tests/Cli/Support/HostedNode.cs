using Holdfast.Client;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Support;

/// <summary>A cluster of one node in this process, with a client.</summary>
internal sealed class HostedNode : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task<int> _node;

    /// <param name="change">What its options have beyond the usual ones.</param>
    /// <param name="port">Its first port; zero for any that is free.</param>
    public HostedNode(Func<ServerOptions, ServerOptions>? change = null, int port = 0)
    {
        port = port == 0 ? PortRange.Default.FindFree() : port;
        Endpoint = new Endpoint("127.0.0.1", port);
        var options = new ServerOptions
        {
            Port = port,
            RespClusterPort = 0,
            Data = _directory.PathOf("data"),
            Partitions = 16,
            Replicas = 1,
            Fsync = false,
        };
        _node = ServerProgram.RunAsync(change?.Invoke(options) ?? options, _stop.Token);
        Client = new HoldfastClient(ServedNode.ClientOptionsFor(Endpoint));
    }

    public Endpoint Endpoint { get; }

    public HoldfastClient Client { get; }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _stop.CancelAsync();
        Assert.Equal(0, await _node);
        _stop.Dispose();
        _directory.Dispose();
    }
}
