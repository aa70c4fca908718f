using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.TestKit.Nodes;

/// <summary>A request as the fake node received it.</summary>
public sealed record ReceivedRequest(
    Operation Operation, RequestFlags Flags, ulong Id, uint TimeoutMs, PartitionId Partition, Revision Revision, long Argument,
    byte[] Key, byte[] Value, byte[] Token, uint? MaxStalenessMs, CollectionsAsked? Collections);

/// <summary>A node whose replies the test scripts. It serves the native protocol and HTTP on one loopback port.</summary>
public sealed class FakeNode : IAsyncDisposable
{
    /// <summary>Sockets that keep the ports of <see cref="Nobody"/> from all other processes, and refuse connections.</summary>
    private static readonly ConcurrentDictionary<int, Socket> Kept = new();

    private readonly TcpListener _listener;
    private readonly ConcurrentBag<FakeConnection> _connections = [];
    private readonly Task _accepting;

    private FakeNode(TcpListener listener)
    {
        _listener = listener;
        Endpoint = new Endpoint("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        _accepting = AcceptAsync();
    }

    public Endpoint Endpoint { get; }

    /// <summary>Called for each request, one at a time for a connection.</summary>
    public required Action<ReceivedRequest, FakeConnection> OnRequest { get; init; }

    /// <summary>The bodies of the HTTP documents by path.</summary>
    public Dictionary<string, string> Documents { get; } = [];

    /// <summary>What HTTP says of any other path.</summary>
    public (string Status, string Body) Otherwise { get; set; } = ("503 Service Unavailable", """{"code":"starting","detail":"the node is starting"}""");

    /// <summary>The head of the last call over HTTP.</summary>
    public string Head { get; private set; } = "";

    /// <summary>What it shows over TLS; null is clear text.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>Whom the last client over TLS said it was.</summary>
    public string? ClientSubject { get; private set; }

    public int Connections => _connections.Count;

    public static FakeNode Start(Action<ReceivedRequest, FakeConnection> onRequest, int port = 0, X509Certificate2? certificate = null)
    {
        TcpListener listener = Listen(new IPEndPoint(IPAddress.Loopback, port), (int)SocketOptionName.MaxConnections);
        return new FakeNode(listener) { OnRequest = onRequest, Certificate = certificate };
    }

    /// <summary>A port on which nobody listens, until this test does.</summary>
    public static Endpoint Nobody()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        int port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        Kept[port] = socket;
        return new Endpoint("127.0.0.1", port);
    }

    /// <summary>An address that neither takes nor refuses a connection, like that of a machine that is gone.</summary>
    public static async Task<IDisposable> SwallowAsync(IPEndPoint address)
    {
        // The system answers none but the two that wait to be accepted.
        TcpListener listener = Listen(address, backlog: 1);
        foreach (int _ in Enumerable.Range(0, 2))
        {
            await new Socket(SocketType.Stream, ProtocolType.Tcp).ConnectAsync(listener.LocalEndpoint);
        }

        return listener;
    }

    private static TcpListener Listen(IPEndPoint address, int backlog)
    {
        if (Kept.TryRemove(address.Port, out Socket? kept))
        {
            kept.Dispose();
        }

        var listener = new TcpListener(address);
        listener.Start(backlog);
        return listener;
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                Socket socket = await _listener.AcceptSocketAsync();
                _ = ServeAsync(new NetworkStream(socket, ownsSocket: true));
            }
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // The listener was stopped.
        }
    }

    private async Task<Stream> SecureAsync(Stream stream)
    {
        var secured = new SslStream(stream, leaveInnerStreamOpen: false, (_, client, _, _) => client is null or { Subject.Length: > 0 });
        await secured.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = Certificate, ClientCertificateRequired = true });
        ClientSubject = secured.RemoteCertificate?.Subject;
        return secured;
    }

    private async Task ServeAsync(Stream stream)
    {
        using var connection = new FakeConnection(stream);
        _connections.Add(connection);
        try
        {
            if (Certificate is not null)
            {
                connection.Stream = await SecureAsync(stream);
            }

            byte[] first = await connection.ReadAsync(5);
            if (first.AsSpan().StartsWith(NativeProtocol.Magic))
            {
                Assert.Equal(NativeProtocol.ClientRole, first[4]);
                while (true)
                {
                    OnRequest(await connection.ReadRequestAsync(), connection);
                }
            }

            if (first[0] == 0x16)
            {
                // TLS, which a node without a certificate refuses by an alert.
                connection.Write([0x15, 3, 3, 0, 2, 2, 40]);
                return;
            }

            await ServeHttpAsync(connection, first);
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException or AuthenticationException)
        {
            // The connection is over.
        }
    }

    private async Task ServeHttpAsync(FakeConnection connection, byte[] first)
    {
        var head = new StringBuilder(Encoding.ASCII.GetString(first));
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            head.Append((char)(await connection.ReadAsync(1))[0]);
        }

        Head = head.ToString();
        (string status, string body) = Documents.TryGetValue(Head.Split(' ')[1], out string? document) ? ("200 OK", document) : Otherwise;
        string answer = $"HTTP/1.1 {status}\r\nContent-Type: application/json\r\n" +
            $"Content-Length: {Encoding.UTF8.GetByteCount(body)}\r\nConnection: close\r\n\r\n{body}";
        connection.Write(Encoding.UTF8.GetBytes(answer));
        connection.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        foreach (FakeConnection connection in _connections)
        {
            connection.Dispose();
        }

        await _accepting;
    }
}

/// <summary>A connection at the node's end.</summary>
public sealed class FakeConnection(Stream stream) : IDisposable
{
    public Stream Stream { get; set; } = stream;

    public async Task<byte[]> ReadAsync(int count)
    {
        byte[] bytes = new byte[count];
        await Stream.ReadExactlyAsync(bytes);
        return bytes;
    }

    public async Task<ReceivedRequest> ReadRequestAsync()
    {
        byte[] length = await ReadAsync(sizeof(uint));
        byte[] rest = await ReadAsync((int)BitConverter.ToUInt32(length));
        return Decode([.. length, .. rest]);
    }

    public void Write(byte[] bytes) => Stream.Write(bytes);

    public void Reply(in Reply reply)
    {
        var output = new ArrayBufferWriter<byte>();
        reply.Write(output);
        Write(output.WrittenSpan.ToArray());
    }

    public void Fault(ReceivedRequest request, FaultCode code, Outcome outcome, uint retryAfterMs = 0) =>
        Reply(new Reply { Id = request.Id, Fault = code, Outcome = outcome, RetryAfterMs = retryAfterMs, Payload = "as the test says"u8 });

    public void Done(ReceivedRequest request, ReadOnlySpan<byte> payload = default) => Reply(new Reply
    {
        Id = request.Id,
        Flags = ReplyFlags.Found,
        Revision = new Revision(1),
        Number = payload.Length,
        Payload = payload,
    });

    public void Dispose() => Stream.Dispose();

    private static ReceivedRequest Decode(byte[] frame)
    {
        Assert.Equal(OperationStatus.Done, Request.TryRead(frame, out Request r, out _));
        return new ReceivedRequest(
            r.Operation, r.Flags, r.Id, r.TimeoutMs, r.Partition, r.Revision, r.Argument, r.Key.ToArray(), r.Value.ToArray(), r.Token.ToArray(), r.MaxStalenessMs, r.Collections);
    }
}
