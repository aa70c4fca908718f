using System.IO.Pipelines;
using Holdfast.Buffers;
using Holdfast.Net.Tls;
using Holdfast.Primitives;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Holdfast.Net.Kestrel;

/// <summary>
/// A connection as Kestrel sees it. Its client may say that it will send no more and still read its answer, as <c>nc -N</c> does: Kestrel drops the answer of a
/// connection that has closed, so it is told that only when nothing can be sent.
/// </summary>
internal sealed class HandoffConnection : ConnectionContext, IDuplexPipe, IConnectionItemsFeature, IConnectionLifetimeFeature
{
    // Reads of no bytes keep idle connections from holding buffers.
    private static readonly StreamPipeReaderOptions Reading = new(bufferSize: 16 * 1024, leaveOpen: true, useZeroByteReads: true);
    private static readonly StreamPipeWriterOptions Writing = new(minimumBufferSize: 64 * 1024, leaveOpen: true);
    private static long s_lastId;

    private readonly PolledStream _socket;
    private readonly SecuredStream? _secured;
    private readonly BatchedOutput? _batched;
    private readonly Action _onGone;

    internal HandoffConnection(HandedOff connection, HandoffEndPoint endPoint)
    {
        _socket = connection.Socket;
        _onGone = connection.OnGone;
        if (connection.Channel is { } channel)
        {
            _secured = channel.MoveTo(_socket, connection.Seen!);
            var handshake = new HandshakeResult(channel.Facts?.Confirmed, _secured.Ssl.NegotiatedApplicationProtocol.Protocol);
            Features.Set<ITlsConnectionFeature>(handshake);
            Features.Set<ITlsApplicationProtocolFeature>(handshake);
        }

        Stream stream = _secured ?? (Stream)_socket;
        Input = PipeReader.Create(stream, Reading);
        _batched = endPoint == HandoffEndPoint.Http2 ? new BatchedOutput(stream) : null;
        Output = _batched?.Writer ?? PipeWriter.Create(stream, Writing);
        Transport = this;
        LocalEndPoint = _socket.LocalEndPoint;
        RemoteEndPoint = _socket.RemoteEndPoint;
        ConnectionClosed = _socket.Closed;
        Features.Set<IConnectionItemsFeature>(this);
        Features.Set<IConnectionLifetimeFeature>(this);
        Features.Set<ITransferCounter>(_socket);
        Features.Set<IMemoryPoolFeature>(ResponseMemory.Instance);
        if (endPoint == HandoffEndPoint.Http1)
        {
            Features.Set<ICallLoop>(new CallLoop(_socket, connection.Engine));
        }
    }

    public override string ConnectionId { get; set; } = $"{Interlocked.Increment(ref s_lastId)}";

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    public override IDuplexPipe Transport { get; set; }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>For requests, a client that sends no more has left: most have, and nothing else shows it before the next write.</summary>
    CancellationToken IConnectionLifetimeFeature.ConnectionClosed
    {
        get => _socket.InputEnded;
        set => throw new NotSupportedException();
    }

    /// <summary>Kestrel gives no reason where it means an orderly end.</summary>
    public override void Abort(ConnectionAbortedException? abortReason)
    {
        if (abortReason is null)
        {
            _socket.Dispose();
        }
        else
        {
            if (!_socket.InputEnded.IsCancellationRequested)
            {
                _socket.Loop.Options.Observer.OnHttpAborted(RemoteEndPoint, abortReason.Message);
            }

            _socket.Abort(abortReason);
        }
    }

    public override async ValueTask DisposeAsync()
    {
        if (_socket.Loop.IsLoopThread)
        {
            await Task.Yield();
        }

        using var patience = new CancellationTokenSource(TimeSpan.FromMicroseconds(_socket.Loop.Options.CloseTimeoutMicros));
        await using CancellationTokenRegistration late = patience.Token.Register(Abort);
        try
        {
            await Input.CompleteAsync();
            await Output.CompleteAsync();
            await (_batched?.Sent ?? Task.CompletedTask);
            await (_secured?.Ssl.ShutdownAsync() ?? Task.CompletedTask);
        }
        catch (Exception failure) when (failure is IOException or InvalidOperationException or OperationCanceledException)
        {
            // The connection is gone, and needs no farewell.
        }

        await _socket.DisposeAsync();
        await (_secured?.Ssl.DisposeAsync() ?? ValueTask.CompletedTask);
        await base.DisposeAsync();
        _onGone();
    }
}
