using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>
/// The receiving side of a connection of another node: has it prove the cluster's secret, and delivers its frames in place. One for each
/// connection. What breaks the framing closes the connection and is reported as <see cref="RefusalReason.MalformedFrame"/>.
/// </summary>
/// <param name="receiver">Takes the frames.</param>
/// <param name="secret">The cluster's secret; null when it has none.</param>
/// <param name="certificateName">The name that the other side's certificate must have if it speaks TLS; null when it needs none.</param>
public sealed class PeerConnectionHandler(IFrameReceiver receiver, ClusterSecret? secret, string? certificateName = null) : IConnectionHandler
{
    private const int ReadsPerDelayRequest = 64;

    private PeerGreeting _greeting = new(secret, certificate: null);
    private IFrameReceiver _receiver = receiver;
    private PieceReceiver? _pieces;
    private PeerHandle? _peer;
    private bool _isPlaced;
    private uint _reads;

    /// <summary>Says by a connection's first frame on which loop it belongs, and who takes its frames there; null leaves it where it is.</summary>
    public Func<ReadOnlySpan<byte>, (EventLoop Loop, IFrameReceiver Receiver)>? Place { get; init; }

    /// <summary>Whether the node, which has no secret to check, accepts no peer now. It also ends a connection that is open.</summary>
    public Func<bool>? RefusesAll { get; init; }

    /// <summary>How long the other side may take until frames may come, in microseconds. A node has given up by then.</summary>
    public long GreetingMicros { get; init; } = 10_000_000;

    /// <summary>The longest frame that may arrive in pieces. Of a longer one, only the first bytes are delivered.</summary>
    public long MaxAssembledBytes { get; init; } = PeerTransportOptions.MaxFrameBytes;

    /// <inheritdoc/>
    public int InputLimit => PeerTransportOptions.MaxFrameBytes + PeerFraming.LengthBytes + 1;

    /// <inheritdoc/>
    public void OnOpen(LoopConnection connection)
    {
        if (connection.Facts is { } facts)
        {
            _greeting = new PeerGreeting(secret, facts.AcceptorHash);
            if (certificateName is not null && !facts.Names(certificateName))
            {
                connection.Output.Write([PeerFraming.CertificateRefused]);
                Refuse(connection, [], RefusalReason.PeerCertificateUnknown);
                return;
            }
        }

        connection.SetTimeout(GreetingMicros, new Deadline(_greeting, connection));
    }

    /// <inheritdoc/>
    public int OnData(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        if (RefusesAll?.Invoke() == true)
        {
            connection.Output.Write([ClusterSecret.Unknown]);
            return Refuse(connection, data, RefusalReason.SecretUnknown);
        }

        int consumed = 0;
        while (!_greeting.IsOver)
        {
            int taken = _greeting.Take(data[consumed..], connection.Output);
            if (_greeting.Refusal is { } reason)
            {
                return Refuse(connection, data, reason);
            }

            if (taken == 0)
            {
                return consumed;
            }

            consumed += taken;
        }

        // Nothing is sent back here, so the kernel would follow each read with a packet of its own. It forgets the request when idle.
        if (++_reads % ReadsPerDelayRequest == 0)
        {
            connection.DelayAcks();
        }

        return consumed + Deliver(connection, data[consumed..]);
    }

    /// <inheritdoc/>
    public void OnClosed(LoopConnection connection, CloseReason reason)
    {
        _pieces?.Release();

        // The other node connects again; what was lost on the way is the engine's to repeat.
        if (_peer is { } peer)
        {
            _receiver.OnEnd(peer, _greeting.Lane);
        }
    }

    private int Deliver(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        int consumed = 0;
        while (data.Length - consumed >= PeerFraming.LengthBytes && connection.IsOpen)
        {
            uint length = BinaryPrimitives.ReadUInt32LittleEndian(data[consumed..]);
            bool isPiece = (length & PeerFraming.PieceFlag) != 0;
            length &= ~PeerFraming.PieceFlag;
            if (length > PeerTransportOptions.MaxFrameBytes)
            {
                return Refuse(connection, data, RefusalReason.MalformedFrame);
            }

            connection.IsReceivingBulk = length >= connection.Loop.Options.ReadBytes || _pieces is { IsIncomplete: true };
            int end = PeerFraming.LengthBytes + (int)length;
            if (data.Length - consumed < end)
            {
                connection.Await(end);
                break;
            }

            ReadOnlySpan<byte> frame = data.Slice(consumed + PeerFraming.LengthBytes, (int)length);
            if (!isPiece)
            {
                if (!_isPlaced && Moves(connection, frame))
                {
                    break;
                }

                _peer = _receiver.OnFrame(frame);
            }
            else if (!TryTakePiece(connection, frame))
            {
                return Refuse(connection, data, RefusalReason.MalformedFrame);
            }

            consumed += end;
        }

        return consumed;
    }

    private bool TryTakePiece(LoopConnection connection, ReadOnlySpan<byte> piece)
    {
        _pieces ??= new PieceReceiver(MaxAssembledBytes);
        if (!_pieces.TryAdd(piece))
        {
            return false;
        }

        ReadOnlySpan<byte> frame = _pieces.TakeCompleted();
        if (!frame.IsEmpty)
        {
            _peer = _receiver.OnFrame(frame);
            _pieces.Release();
        }

        return true;
    }

    private bool Moves(LoopConnection connection, ReadOnlySpan<byte> first)
    {
        _isPlaced = true;
        if (Place?.Invoke(first) is not var (loop, there) || loop == connection.Loop)
        {
            return false;
        }

        _receiver = there;
        connection.MoveTo(loop);
        return true;
    }

    private static int Refuse(LoopConnection connection, ReadOnlySpan<byte> data, RefusalReason reason)
    {
        connection.Loop.Options.Observer.OnRefused(connection.RemoteEndPoint, reason);
        connection.Close();
        return data.Length;
    }

    private sealed class Deadline(PeerGreeting greeting, LoopConnection connection) : ILoopWork
    {
        public void Execute()
        {
            if (!greeting.IsOver && connection.IsOpen)
            {
                connection.Loop.Options.Observer.OnRefused(connection.RemoteEndPoint, RefusalReason.Silent);
                connection.Abort();
            }
        }
    }
}
