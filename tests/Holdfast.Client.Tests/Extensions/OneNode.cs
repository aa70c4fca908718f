using System.Net;
using System.Net.Sockets;
using Holdfast.Client;
using Holdfast.Server;

namespace Holdfast.Extensions.Tests;

/// <summary>A cluster of one node in this process, with a client.</summary>
public sealed class OneNode : IAsyncLifetime, IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("holdfast-extensions-");
    private readonly CancellationTokenSource _stop = new();
    private Task<int> _node = Task.FromResult(0);

    public HoldfastClientOptions Options { get; private set; } = new();

    public HoldfastClient Client { get; private set; } = new("localhost");

    public Task InitializeAsync()
    {
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        int port = ((IPEndPoint)free.LocalEndpoint).Port;
        free.Stop();
        var options = new ServerOptions { Port = port, RespClusterPort = 0, Data = _data.FullName, Partitions = 16, Replicas = 1 };
        _node = ServerProgram.RunAsync(options, _stop.Token);
        Options = new HoldfastClientOptions
        {
            Endpoints = [new Endpoint("127.0.0.1", port)],
            Timeout = TimeSpan.FromSeconds(60),
            RetryUnreachable = true, // The node is starting.
        };
        Client = new HoldfastClient(Options);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await Client.DisposeAsync();
        await _stop.CancelAsync();
        Assert.Equal(0, await _node);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _data.Delete(recursive: true);
    }
}
