using System.Net;
using Holdfast.Net.Loop;
using Holdfast.Net.Tls;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.Net.Kestrel;

/// <summary>
/// Brings accepted connections to Kestrel, whose bytes were only peeked at. Kestrel alone can't serve HTTP/1 and clear-text
/// HTTP/2 on one port, hence two endpoints. They refuse connections until Kestrel has bound them. Thread-safe.
/// </summary>
public sealed class HandoffListenerFactory : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    private readonly HandoffQueue _http1 = new();
    private readonly HandoffQueue _http2 = new();
    private int _connections;
    private int _turn;

    /// <summary>The loops of a node's engines, which take turns with watching connections. Without any, the one that accepted a connection does.</summary>
    public IReadOnlyList<EventLoop> Loops { get; init; } = [];

    /// <summary>How many connections Kestrel has, or is about to take.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>Makes Kestrel listen on both endpoints of this factory.</summary>
    public void Configure(IWebHostBuilder builder)
    {
        builder.ConfigureServices(services => services.AddSingleton<IConnectionListenerFactory>(this));
        builder.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(HandoffEndPoint.Http1, listen => listen.Protocols = HttpProtocols.Http1);
            kestrel.Listen(HandoffEndPoint.Http2, listen => listen.Protocols = HttpProtocols.Http2);
        });
    }

    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => endpoint is HandoffEndPoint;

    /// <inheritdoc/>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var handoff = (HandoffEndPoint)endpoint;
        HandoffQueue queue = QueueOf(handoff);
        queue.Open();
        return ValueTask.FromResult<IConnectionListener>(new HandoffListener(handoff, queue));
    }

    /// <summary>
    /// Gives a descriptor away, on the thread of the loop that accepted it. False when nobody serves the endpoint; then the caller still owns it.
    /// </summary>
    internal bool TryHandOff(HandoffEndPoint endPoint, EventLoop loop, int fd, Action onGone)
    {
        if (!QueueOf(endPoint).IsOpen)
        {
            return false;
        }

        HandOff(endPoint, loop, fd, onGone, channel: null, seen: null);
        return true;
    }

    /// <summary>The same for a connection that speaks TLS, of which <paramref name="seen"/> was read.</summary>
    internal bool TryHandOff(HandoffEndPoint endPoint, LoopConnection connection, ReadOnlySpan<byte> seen, Action onGone)
    {
        if (!QueueOf(endPoint).IsOpen)
        {
            return false;
        }

        int fd = connection.Detach(out IByteChannel? channel);
        HandOff(endPoint, connection.Loop, fd, onGone, (TlsChannel?)channel, seen.ToArray());
        return true;
    }

    private void HandOff(HandoffEndPoint endPoint, EventLoop accepting, int fd, Action onGone, TlsChannel? channel, byte[]? seen)
    {
        void Gone()
        {
            Interlocked.Decrement(ref _connections);
            onGone();
        }

        void Watch(EventLoop loop, int engine)
        {
            var connection = new HandedOff(new PolledStream(loop, fd), engine, Gone, channel, seen);
            if (!QueueOf(endPoint).TryAdd(connection))
            {
                // The endpoint has just closed.
                connection.Close();
            }
        }

        Interlocked.Increment(ref _connections);
        int next = _turn = (_turn + 1) % Math.Max(1, Loops.Count);
        if (next == 0)
        {
            Watch(accepting, next);
        }
        else
        {
            Loops[next].Post(new LoopWork(() => Watch(Loops[next], next)));
        }
    }

    private HandoffQueue QueueOf(HandoffEndPoint endPoint) => endPoint == HandoffEndPoint.Http1 ? _http1 : _http2;
}
