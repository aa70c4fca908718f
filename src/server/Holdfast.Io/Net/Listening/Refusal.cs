using System.Buffers;
using System.Text;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;

namespace Holdfast.Net.Listening;

/// <summary>Says no in the client's own protocol, then closes; what the client still sends is discarded.</summary>
internal sealed class Refusal(Protocol protocol, RefusalReason reason) : IConnectionHandler
{
    /// <summary>An alert of TLS, fatal: handshake_failure (RFC 8446 §6.2). A client's log names it.</summary>
    private static readonly byte[] Alert = [0x15, 3, 3, 0, 2, 2, 40];

    /// <summary>Empty SETTINGS, and a GOAWAY that says that no stream was processed, so clients retry (RFC 9113 §8.7).</summary>
    private static readonly byte[] Http2Retry = [0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    public int InputLimit => ProtocolSniffer.MaxBytes;

    public void OnOpen(LoopConnection connection)
    {
        ReadOnlySpan<byte> answer = protocol switch
        {
            Protocol.Resp => Encoding.ASCII.GetBytes($"-ERR {Text}\r\n"),
            Protocol.Http1 => Encoding.ASCII.GetBytes(Http1Answer()),
            Protocol.Http2 => reason == RefusalReason.Stopping ? Http2Retry : Http2Answer(),
            Protocol.Peer when reason == RefusalReason.TlsRequired => [PeerFraming.TlsRequired],
            Protocol.Peer when reason == RefusalReason.CertificateNotConfirmed => [PeerFraming.CertificateRefused],
            Protocol.NativeClient when reason == RefusalReason.TlsRequired => Alert,
            Protocol.Tls => Alert,
            _ => [],
        };
        connection.Output.Write(answer);
        connection.Close();
    }

    public int OnData(LoopConnection connection, ReadOnlySpan<byte> data) => data.Length;

    public void OnClosed(LoopConnection connection, CloseReason closeReason)
    {
        // There is nothing to give back: it never served anything.
    }

    private string Text => reason switch
    {
        RefusalReason.TooManyConnections => "max number of clients reached",
        RefusalReason.TlsRequired => "this port accepts only TLS; connect with TLS",
        RefusalReason.CertificateNotConfirmed => "the client certificate is not signed by a CA that the node trusts",
        _ => "this port does not serve this protocol",
    };

    private string Http1Answer() => reason switch
    {
        RefusalReason.TooManyConnections =>
            Http1Answer("503 Service Unavailable\r\nRetry-After: 1", Problem(503, "overloaded", "Overloaded",
                "The node has reached its connection limit.")),
        RefusalReason.Stopping => Http1Answer("503 Service Unavailable", Problem(503, "stopping", "Stopping", "The node is stopping.")),
        RefusalReason.TlsRequired => Http1Answer("400 Bad Request", Problem(400, "tls-required", "TLS required",
            "This port accepts only TLS. Use an https:// URL.")),
        RefusalReason.CertificateNotConfirmed => Http1Answer("403 Forbidden", Problem(403, "certificate-refused", "Certificate refused", Text)),
        _ => Http1Answer("421 Misdirected Request", Text + "\n", "text/plain"),
    };

    /// <summary>As errors over HTTP are. Nothing in it needs escapes.</summary>
    private static string Problem(int status, string code, string title, string detail) =>
        $$"""{"type":"urn:holdfast:{{code}}","title":"{{title}}","status":{{status}},"detail":"{{detail}}","code":"{{code}}","outcome":"not-applied"}""";

    /// <summary>
    /// To the first request, which comes with the preface: SETTINGS without any, HEADERS with the status 400 (RFC 7541 appendix A, index 12), DATA, and GOAWAY
    /// (RFC 9113 §6).
    /// </summary>
    private byte[] Http2Answer() =>
    [
        0, 0, 0, 4, 0, 0, 0, 0, 0,
        0, 0, 1, 1, 4, 0, 0, 0, 1, 0x80 | 12,
        0, 0, (byte)(Text.Length + 1), 0, 1, 0, 0, 0, 1, .. Encoding.ASCII.GetBytes(Text), (byte)'\n',
        0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0,
    ];

    private static string Http1Answer(string status, string body, string type = "application/problem+json") =>
        $"HTTP/1.1 {status}\r\nContent-Type: {type}\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}";
}
