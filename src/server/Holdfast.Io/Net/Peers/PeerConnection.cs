using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using Holdfast.Net.Loop;
using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>
/// The connection of some lanes to one peer: resolves, connects, and begins anew whenever it breaks. Each attempt has a number, so
/// that a timer or an answer of the name service that belongs to an earlier one is ignored.
/// </summary>
internal sealed class PeerConnection(PeerDialer dialer, PeerHandle peer, PeerAddress address, TransportLane[] lanes) : IConnectionHandler
{
    // A connection that ended sooner counts as a failure: its listener may accept and drop in turns.
    private const long StableMicros = 1_000_000;

    private const int LargeFrameBytes = 32 * 1024;

    private readonly PieceSender _pieces = new();
    private LoopConnection? _connection;
    private IReadOnlyList<IPEndPoint> _candidates = [];
    private int _nextCandidate;
    private int _attempt;
    private int _failures;
    private long _upSinceMicros;
    // What the other side is to prove itself by; null once it has, or where none of that is asked.
    private byte[]? _random;
    private bool _isPlain;
    private bool _isInClear;
    private TlsChannel? _channel;
    private bool _isUp;
    private bool _isClosed;

    /// <summary>The other side sends nothing here but its proof.</summary>
    public int InputLimit => ClusterSecret.AnswerBytes;

    internal PeerAddress Address => address;

    internal long Unsent => _isUp && _connection is { IsOpen: true } connection ? connection.PendingOutput : long.MaxValue;

    internal long UnsentPieces => _pieces.UnsentBytes;

    internal void Start()
    {
        int attempt = ++_attempt;
        if (address.WithoutLookup() is { } endPoints)
        {
            Connect(endPoints);
        }
        else
        {
            _ = LookUpAsync(attempt);
        }
    }

    internal void Close()
    {
        _isClosed = true;
        _attempt++;
        _connection?.Abort();
    }

    internal bool Send(TransportLane lane, ReadOnlySpan<byte> frame)
    {
        Invariant.Require(frame.Length <= PeerTransportOptions.MaxFrameBytes, $"a frame of {frame.Length} bytes is above the limit");
        if (!_isUp || _connection is not { IsOpen: true } connection)
        {
            return false;
        }

        long pending = connection.PendingOutput;
        if (lane == TransportLane.Requests && frame.Length > LargeFrameBytes && pending / 6 > dialer.Options.PeerBytes)
        {
            // Only the results of writes can pile up like this. The peer notices the loss, and retries the writes to get them.
            connection.Abort();
            return false;
        }

        // A large pub/sub message is never sent again, so a few waiting bytes must not keep it out.
        long maxBytes = dialer.Options.MaxQueuedBytes(lane);
        long neededBytes = lane == TransportLane.Bulk ? Math.Min(frame.Length, maxBytes / 2) : frame.Length;
        if (pending > 0 && pending > maxBytes - PeerFraming.LengthBytes - neededBytes)
        {
            return false;
        }

        IDirectWriter output = connection.Output;
        BinaryPrimitives.WriteUInt32LittleEndian(output.GetSpan(PeerFraming.LengthBytes), (uint)frame.Length);
        output.Advance(PeerFraming.LengthBytes);
        output.WriteLong(frame);

        // A busy connection may never drain completely.
        _pieces.Feed(connection);
        return true;
    }

    internal bool SendInPieces(ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> rest)
    {
        if (!_isUp || _connection is not { IsOpen: true } connection)
        {
            return false;
        }

        if (head.Length + rest.Length > LargeFrameBytes && _pieces.UnsentBytes / 6 > dialer.Options.PeerBytes)
        {
            // As in Send.
            connection.Abort();
            return false;
        }

        _pieces.Add(head, rest);
        _pieces.Feed(connection);
        return true;
    }

    public void OnDrained(LoopConnection connection) => _pieces.Feed(connection);

    public void OnOpen(LoopConnection connection)
    {
        connection.OutputHighWater = long.MaxValue;
        connection.OutputLimit = long.MaxValue;
        if (dialer.Options.Tls?.PeerCertificate is { } name && connection.Facts is { } facts && !facts.Names(name))
        {
            dialer.Observer.OnStranger(address.ToString(), RefusalReason.PeerCertificateUnknown);
            connection.Abort();
            return;
        }

        bool proves = dialer.Options.Secret is not null && !_isPlain;
        byte version = proves ? PeerFraming.VersionProving(connection.Facts?.AcceptorHash) : PeerFraming.Version;
        PeerFraming.WritePreamble(connection.Output.GetSpan(PeerFraming.PreambleBytes), lanes[0], version);
        connection.Output.Advance(PeerFraming.PreambleBytes);
        if (proves)
        {
            _random = RandomNumberGenerator.GetBytes(ClusterSecret.RandomBytes);
            connection.Output.Write(_random);
        }
        else
        {
            BeUp();
        }
    }

    public int OnData(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        if (_random is not null && data[0] == ClusterSecret.Known)
        {
            return data.Length < ClusterSecret.AnswerBytes ? 0 : TakeAnswer(connection, data);
        }

        RefusalReason? reason = data[0] switch
        {
            ClusterSecret.Unknown when dialer.Options.Secret is not { IsOptional: true } => RefusalReason.SecretUnknown,
            PeerFraming.TlsRequired => RefusalReason.TlsRequired,
            PeerFraming.CertificateRefused => RefusalReason.PeerCertificateUnknown,
            _ => null,
        };
        if (reason is { } why)
        {
            dialer.Observer.OnStranger(address.ToString(), why);
        }

        // Whoever answers is no node of ours.
        connection.Abort();
        return data.Length;
    }

    public void OnEndOfInput(LoopConnection connection) => connection.Abort();

    public void OnClosed(LoopConnection connection, CloseReason reason)
    {
        _connection = null;
        _pieces.Clear();
        if (reason == CloseReason.HandshakeFailed && _channel is { HasAnswered: false })
        {
            // Whoever is there speaks no TLS: in clear text then, if that will do.
            if (dialer.Options.Tls!.Mode == TlsMode.Allow)
            {
                _isInClear = true;
                _nextCandidate--;
            }
            else
            {
                dialer.Observer.OnStranger(address.ToString(), RefusalReason.TlsRequired);
            }
        }

        // A node that has no secret yet, or is older than secrets, takes no proof.
        _isPlain |= _random is not null && dialer.Options.Secret is { IsOptional: true };
        _random = null;
        if (_isUp)
        {
            _isUp = false;
            _isPlain = false;
            _isInClear = false;
            _failures = dialer.Loop.NowMicros - _upSinceMicros >= StableMicros ? 0 : _failures + 1;
            foreach (TransportLane lane in lanes)
            {
                dialer.Observer.OnPeerDisconnected(peer, lane);
            }

            RetryLater();
        }
        else if (_nextCandidate < _candidates.Count)
        {
            ConnectNext();
        }
        else
        {
            _failures++;
            RetryLater();
        }
    }

    private int TakeAnswer(LoopConnection connection, ReadOnlySpan<byte> answer)
    {
        byte[]? proof = dialer.Options.Secret!.Prove(lanes[0], _random, answer, connection.Facts?.AcceptorHash);
        _random = null;
        if (proof is not null)
        {
            connection.Output.Write(proof);
            BeUp();
        }
        else
        {
            // A proof that is none, so that the other side doesn't take this for a lost connection.
            dialer.Observer.OnStranger(address.ToString(), RefusalReason.SecretUnknown);
            connection.Output.Write(new byte[ClusterSecret.ProofBytes]);
            connection.Close();
        }

        return answer.Length;
    }

    private void BeUp()
    {
        _upSinceMicros = dialer.Loop.NowMicros;
        _isUp = true;
        foreach (TransportLane lane in lanes)
        {
            dialer.Observer.OnPeerConnected(peer, lane);
        }
    }

    private async Task LookUpAsync(int attempt)
    {
        IReadOnlyList<IPEndPoint> found = await address.LookUpAsync().ConfigureAwait(false);
        dialer.Loop.Post(new LookedUp(this, attempt, found));
    }

    private void Connect(IReadOnlyList<IPEndPoint> candidates)
    {
        _candidates = candidates;
        _nextCandidate = 0;
        if (candidates.Count > 0)
        {
            ConnectNext();
        }
        else
        {
            _failures++;
            RetryLater();
        }
    }

    private void ConnectNext()
    {
        if (_isClosed)
        {
            return;
        }

        _channel = _isInClear ? null : dialer.Options.Tls?.Identity.Dial(address.Host);
        _connection = dialer.Loop.Connect(_candidates[_nextCandidate++], this, _channel);

        // For TLS both sides compute, and may have much else to do.
        long patience = dialer.Options.ConnectTimeoutMicros * (_channel is null ? 1 : 2);
        dialer.Loop.Schedule(dialer.Loop.NowMicros + patience, new ConnectTimeout(this, _connection));
    }

    private void RetryLater()
    {
        if (!_isClosed)
        {
            dialer.Loop.Schedule(dialer.Loop.NowMicros + dialer.Backoff(_failures), new Retry(this, _attempt));
        }
    }

    private sealed class LookedUp(PeerConnection owner, int attempt, IReadOnlyList<IPEndPoint> found) : ILoopWork
    {
        public void Execute()
        {
            if (owner._attempt == attempt)
            {
                owner.Connect(found);
            }
        }
    }

    private sealed class Retry(PeerConnection owner, int attempt) : ILoopWork
    {
        public void Execute()
        {
            if (owner._attempt == attempt)
            {
                owner.Start();
            }
        }
    }

    private sealed class ConnectTimeout(PeerConnection owner, LoopConnection connection) : ILoopWork
    {
        public void Execute()
        {
            if (owner._connection == connection && !owner._isUp)
            {
                connection.Abort();
            }
        }
    }
}
