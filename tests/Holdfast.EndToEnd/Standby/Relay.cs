using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Standby;

/// <summary>Forwards a port to each node of a cluster. It stands for the network between two sites, or for a load balancer.</summary>
internal sealed class Relay : IAsyncDisposable
{
    private readonly TimeSpan _delay;
    private readonly Task[] _accepting;
    private readonly CancellationTokenSource _stop = new();
    private volatile TaskCompletionSource _disconnection = new();
    private volatile Cluster _target;
    private volatile bool _isCut;
    private long _forwardedBytes;

    /// <param name="target">The cluster.</param>
    /// <param name="delay">The delay in each direction.</param>
    public Relay(Cluster target, TimeSpan delay = default)
    {
        (_target, _delay) = (target, delay);
        Ports = [.. Enumerable.Range(FreePorts.Take(target.Count), target.Count)];
        _accepting = [.. target.Ids.Select(AcceptAsync)];
    }

    public IReadOnlyList<int> Ports { get; }

    public string[] Endpoints => [.. Ports.Select(port => $"127.0.0.1:{port}")];

    /// <summary>The bytes that it has passed on in both directions.</summary>
    public long ForwardedBytes => Volatile.Read(ref _forwardedBytes);

    /// <summary>Sends new connections to another cluster, as a change in DNS does.</summary>
    public void MoveTo(Cluster target) => _target = target;

    /// <summary>Makes every connection hang at its next bytes, until <see cref="Heal"/> closes it.</summary>
    public void Cut() => _isCut = true;

    public void Heal()
    {
        _isCut = false;
        CloseConnections();
    }

    public void CloseConnections() => Interlocked.Exchange(ref _disconnection, new TaskCompletionSource()).SetResult();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_accepting);
        _stop.Dispose();
    }

    private async Task AcceptAsync(int node)
    {
        using var listener = new TcpListener(IPAddress.Loopback, Ports[node]);
        listener.Start();
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await listener.AcceptSocketAsync(_stop.Token), _target.PortOf(node)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ForwardAsync(Socket accepted, int port)
    {
        Task disconnection = _disconnection.Task;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        using Socket near = accepted;
        using var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            near.NoDelay = true;
            await far.ConnectAsync(IPAddress.Loopback, port, ending.Token);
            Task[] directions = [CopyAsync(near, far, ending.Token), CopyAsync(far, near, ending.Token)];
            await Task.WhenAny([disconnection, .. directions]);
            await ending.CancelAsync();
            await Task.WhenAll(directions);
        }
        catch (Exception closed) when (closed is SocketException or OperationCanceledException)
        {
            // Either end may close at any time.
        }
    }

    private async Task CopyAsync(Socket from, Socket to, CancellationToken cancellation)
    {
        var inFlight = Channel.CreateUnbounded<(byte[] Bytes, long Sent)>();
        Task receiving = ReceiveAsync();
        await foreach ((byte[] bytes, long sent) in inFlight.Reader.ReadAllAsync(cancellation))
        {
            await Task.Delay(new[] { TimeSpan.Zero, _delay - Stopwatch.GetElapsedTime(sent) }.Max(), cancellation);
            await (_isCut ? Task.Delay(Timeout.Infinite, cancellation) : to.SendAsync(bytes, cancellation).AsTask());
            Interlocked.Add(ref _forwardedBytes, bytes.Length);
        }

        await receiving;

        async Task ReceiveAsync()
        {
            try
            {
                byte[] buffer = new byte[64 << 10];
                while (await from.ReceiveAsync(buffer, cancellation) is > 0 and int count)
                {
                    inFlight.Writer.TryWrite((buffer[..count], Stopwatch.GetTimestamp()));
                }
            }
            finally
            {
                inFlight.Writer.Complete();
            }
        }
    }
}
