using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Holdfast.Workbench.Verify.Links;

/// <summary>
/// A TCP proxy at the address that a node advertises. It forwards traffic from other nodes subject to their <see cref="Link"/>. Frames
/// flow from the connecting node to the accepting one, and the first identifies the sender.
/// </summary>
internal sealed class Relay : IAsyncDisposable
{
    /// <summary>A preamble, the length of the first frame, and of its head the part before the sender (docs/internals/formats.md).</summary>
    private const int SenderOffset = 7 + 4 + 4;

    private const int PieceBytes = 64 * 1024;
    private const int MaxPieces = 64;

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly int _nodePort;
    private readonly Func<uint, Link?> _linkFrom;
    private readonly TimeProvider _clock;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;

    /// <param name="port">Where the others connect to.</param>
    /// <param name="nodePort">Where the node listens.</param>
    /// <param name="linkFrom">The link from a node; null where it is none.</param>
    /// <param name="clock">The time.</param>
    public Relay(int port, int nodePort, Func<uint, Link?> linkFrom, TimeProvider clock)
    {
        (_nodePort, _linkFrom, _clock) = (nodePort, linkFrom, clock);
        _listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        _listener.Listen();
        _accepting = AcceptAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        await _accepting;
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        while (true)
        {
            try
            {
                connections.Add(RelayAsync(await _listener.AcceptAsync(_stop.Token)));
                connections.RemoveAll(connection => connection.IsCompleted);
            }
            catch (SocketException failure) when (failure.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted
                && !_stop.IsCancellationRequested)
            {
                // Windows and macOS report a connection whose node was killed before it was accepted.
            }
            catch (Exception over) when (over is OperationCanceledException or SocketException or ObjectDisposedException)
            {
                await Task.WhenAll(connections);
                return;
            }
        }
    }

    /// <summary>Ends, with both connections, when either side goes.</summary>
    private async Task RelayAsync(Socket sender)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        using var receiver = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using (sender)
        {
            try
            {
                sender.NoDelay = true;
                byte[] first = new byte[PieceBytes];
                int length = 0;
                while (length < SenderOffset + sizeof(uint))
                {
                    int read = await sender.ReceiveAsync(first.AsMemory(length), over.Token);
                    if (read == 0)
                    {
                        return;
                    }

                    length += read;
                }

                Link link = _linkFrom(BinaryPrimitives.ReadUInt32LittleEndian(first.AsSpan(SenderOffset))) ?? new Link();
                await link.PassAsync(over.Token);
                await receiver.ConnectAsync(IPAddress.Loopback, _nodePort, over.Token);
                var pieces = Channel.CreateBounded<Piece>(new BoundedChannelOptions(MaxPieces) { SingleReader = true, SingleWriter = true });
                await pieces.Writer.WriteAsync(new Piece(first.AsMemory(0, length), _clock.GetTimestamp(), link.DelayMs), over.Token);
                Task[] all = [TakeAsync(sender, link, pieces.Writer, over.Token), GiveAsync(receiver, link, pieces.Reader, over.Token), AnswerAsync(receiver, sender, over.Token)];
                await Task.WhenAny(all);
                await over.CancelAsync();
                await Task.WhenAll(all);
            }
            catch (Exception gone) when (gone is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                // The nodes connect again.
            }
        }
    }

    private async Task TakeAsync(Socket sender, Link link, ChannelWriter<Piece> pieces, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[PieceBytes];
        while (await sender.ReceiveAsync(buffer, cancellationToken) is > 0 and var read)
        {
            await pieces.WriteAsync(new Piece(buffer.AsSpan(0, read).ToArray(), _clock.GetTimestamp(), link.DelayMs), cancellationToken);
        }
    }

    private async Task GiveAsync(Socket receiver, Link link, ChannelReader<Piece> pieces, CancellationToken cancellationToken)
    {
        await foreach (Piece piece in pieces.ReadAllAsync(cancellationToken))
        {
            TimeSpan left = TimeSpan.FromMilliseconds(piece.DelayMs) - _clock.GetElapsedTime(piece.Taken);
            if (left > TimeSpan.Zero)
            {
                await Task.Delay(left, _clock, cancellationToken);
            }

            await link.PassAsync(cancellationToken);
            for (ReadOnlyMemory<byte> rest = piece.Bytes; !rest.IsEmpty;)
            {
                rest = rest[await receiver.SendAsync(rest, cancellationToken)..];
            }
        }
    }

    /// <summary>What comes back says only that a connection is refused.</summary>
    private static async Task AnswerAsync(Socket receiver, Socket sender, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[1024];
        while (await receiver.ReceiveAsync(buffer, cancellationToken) is > 0 and var read)
        {
            await sender.SendAsync(buffer.AsMemory(0, read), cancellationToken);
        }
    }

    private readonly record struct Piece(ReadOnlyMemory<byte> Bytes, long Taken, int DelayMs);
}
