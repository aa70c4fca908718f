using System.Net;
using System.Net.Sockets;
using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Cli.Tests.Support;

/// <summary>Passes connections on to a node, and breaks the first of them after some bytes, of requests or of replies.</summary>
internal sealed class CuttingRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _over = new();
    private readonly SeededRandom _random;
    private readonly int _cuts;
    private readonly Task _accepting;

    public CuttingRelay(Endpoint target, SeededRandom random, int cuts)
    {
        (Target, _random, _cuts) = (target, random, cuts);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public Endpoint Endpoint => new("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port);

    /// <summary>Where new connections lead.</summary>
    public Endpoint Target { get; set; }

    public int Connections { get; private set; }

    public async ValueTask DisposeAsync()
    {
        await _over.CancelAsync();
        await _accepting;
        _listener.Stop();
        _over.Dispose();
    }

    private async Task AcceptAsync()
    {
        var passing = new List<Task>();
        try
        {
            while (true)
            {
                TcpClient client = await _listener.AcceptTcpClientAsync(_over.Token);
                bool isCut = ++Connections <= _cuts;
                bool isReply = _random.Chance(0.7);
                passing.Add(PassAsync(client, isCut && !isReply ? _random.Next(20_000) : long.MaxValue, isCut && isReply ? _random.Next(4_000) : long.MaxValue));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(passing);
        }
    }

    private async Task PassAsync(TcpClient client, long requests, long replies)
    {
        using (client)
        {
            using var node = new TcpClient();
            try
            {
                await node.ConnectAsync(Target.Host, Target.Port, _over.Token);
            }
            catch (Exception failure) when (failure is SocketException or OperationCanceledException)
            {
                return;
            }

            await Task.WhenAny(CopyAsync(client, node, requests), CopyAsync(node, client, replies));
        }
    }

    private async Task CopyAsync(TcpClient from, TcpClient to, long most)
    {
        byte[] buffer = new byte[4096];
        try
        {
            while (most > 0 && await from.GetStream().ReadAsync(buffer, _over.Token) is > 0 and var read)
            {
                await to.GetStream().WriteAsync(buffer.AsMemory(0, (int)Math.Min(read, most)), _over.Token);
                most -= read;
            }
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException or OperationCanceledException or InvalidOperationException)
        {
            // The other side, or the test, is over.
        }
    }
}
