using Holdfast.Net.Loop;

namespace Holdfast.Net.Listening;

/// <summary>An accepted connection over TLS of which it isn't known yet what it speaks inside.</summary>
/// <param name="listener">Decides who handles it.</param>
/// <param name="isSurplus">Whether it is one client too many, unless it turns out to be none.</param>
internal sealed class SecuredConnection(PortListener listener, bool isSurplus) : IConnectionHandler
{
    private bool _isTimed;
    private bool _isDecided;

    // One more than what always suffices.
    public int InputLimit => ProtocolSniffer.MaxBytes + 1;

    public void OnOpen(LoopConnection connection)
    {
        if (isSurplus || !listener.Serves(Protocol.Resp))
        {
            LimitTime(connection);
        }
    }

    public int OnData(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        if (ProtocolSniffer.Sniff(data) is not { } protocol)
        {
            LimitTime(connection);
            return 0;
        }

        Decide();
        if (connection.Facts?.Problem is { } problem)
        {
            connection.Loop.Options.Observer.OnTlsFailed(connection.RemoteEndPoint,
                $"its certificate is not signed by a CA in --tls-ca {problem}");
            return listener.Refuse(connection, protocol, RefusalReason.CertificateNotConfirmed, data);
        }

        return listener.Decided(connection, isSurplus, protocol, data);
    }

    public void OnClosed(LoopConnection connection, CloseReason reason)
    {
        Decide();
        if (reason == CloseReason.HandshakeFailed)
        {
            connection.Loop.Options.Observer.OnTlsFailed(connection.RemoteEndPoint, connection.HandshakeFailure);
        }
    }

    private void Decide()
    {
        if (!_isDecided && isSurplus)
        {
            listener.SecuredSurplusGone();
        }

        _isDecided = true;
    }

    private void LimitTime(LoopConnection connection)
    {
        if (!_isTimed)
        {
            _isTimed = true;
            connection.SetTimeout(listener.SilenceMicrosOf(isSurplus), new Deadline(this, connection));
        }
    }

    private sealed class Deadline(SecuredConnection sniffing, LoopConnection connection) : ILoopWork
    {
        public void Execute()
        {
            if (!sniffing._isDecided && connection.IsOpen)
            {
                connection.Loop.Options.Observer.OnRefused(connection.RemoteEndPoint, RefusalReason.Silent);
                connection.Close();
            }
        }
    }
}
