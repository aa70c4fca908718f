using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;
using Holdfast.Net.Tls;

namespace Holdfast.Net.Tests.Tls;

public sealed class TlsChannelTests : IDisposable
{
    private readonly TestLoop _test = new();
    private readonly TlsPorts _tls = new();

    [Fact]
    public async Task One_port_echoes_with_tls_and_without()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), tls: _tls.Settings());
        using Socket plain = TestClient.Connect(listener);
        await using SslStream secured = await _tls.ConnectAsync(listener);
        for (int i = 0; i < 3; i++)
        {
            plain.Send("*1\r\n"u8);
            await secured.WriteAsync("*2\r\n"u8.ToArray());
            Assert.Equal("*1\r\n"u8, plain.ReceiveExactly(4));
            Assert.Equal("*2\r\n", await secured.ReceiveTextAsync(4));
        }
    }

    [Fact]
    public async Task Large_messages_pass_in_both_directions_at_once()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), tls: _tls.Settings());
        await using SslStream client = await _tls.ConnectAsync(listener);
        byte[] message = new byte[16 * 1024 * 1024];
        new Random(1).NextBytes(message);
        message[0] = (byte)'*';
        Task sending = client.WriteAsync(message).AsTask();
        Assert.Equal(message, await client.ReceiveExactlyAsync(message.Length));
        await sending.WaitAsync(Eventually.Patience);
    }

    [Fact]
    public async Task A_client_that_ends_its_side_still_gets_its_answer_and_a_proper_end()
    {
        using PortListener listener = _test.Listen(
            _ => new TestHandler
            {
                EndOfInput = connection =>
                {
                    connection.Output.Write("bye"u8);
                    connection.Close();
                },
            },
            tls: _tls.Settings());
        await using SslStream client = await _tls.ConnectAsync(listener);
        await client.WriteAsync("*"u8.ToArray());
        await client.ShutdownAsync();
        Assert.Equal("*bye", await client.ReceiveToEndAsync());
    }

    [Fact]
    public async Task What_came_in_one_piece_waits_through_a_pause()
    {
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Pause();
                connection.Output.Write(data[..1]);
                return 1;
            },
        };
        using PortListener listener = _test.Listen(_ => handler, tls: _tls.Settings());
        await using SslStream client = await _tls.ConnectAsync(listener);
        await client.WriteAsync("*abc"u8.ToArray());
        await client.WriteAsync("def"u8.ToArray());
        foreach (byte expected in "*abcdef"u8.ToArray())
        {
            Assert.Equal([expected], await client.ReceiveExactlyAsync(1));
            _test.OnLoop(() => handler.Connection!.Resume());
        }
    }

    [Fact]
    public async Task A_certificate_by_a_known_authority_is_shown_to_the_handler_and_none_is_null()
    {
        var handler = new TestHandler();
        using PortListener listener = _test.Listen(_ => handler, tls: _tls.Settings(asksClients: true));
        using X509Certificate2 certificate = _tls.Authority.Issue("ada");
        Assert.Equal("CN=ada", await SeenAsync(certificate));
        Assert.Null(await SeenAsync(null));

        async Task<string?> SeenAsync(X509Certificate2? shown)
        {
            await using SslStream client = await _tls.ConnectAsync(listener, shown);
            await client.WriteAsync("*"u8.ToArray());
            await client.ReceiveExactlyAsync(1);
            string? subject = null;
            _test.OnLoop(() => subject = handler.Connection!.ClientCertificate?.Subject);
            return subject;
        }
    }

    [Fact]
    public async Task A_certificate_by_an_authority_below_a_known_one_is_confirmed_each_time()
    {
        var handler = new TestHandler();
        using PortListener listener = _test.Listen(_ => handler, tls: _tls.Settings(asksClients: true));
        using TestAuthority below = _tls.Authority.CreateBelow("below");
        using X509Certificate2 certificate = below.Issue("ada");
        for (int i = 0; i < 3; i++)
        {
            await using SslStream client = await _tls.ConnectAsync(listener, certificate, below.Certificate);
            await client.WriteAsync("*"u8.ToArray());
            Assert.Equal("*", await client.ReceiveTextAsync(1));
        }

        Assert.Empty(_test.Observer.TlsFailures);
    }

    [Fact]
    public async Task A_certificate_by_a_stranger_is_refused_in_the_clients_protocol_and_named_in_the_log()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), tls: _tls.Settings(asksClients: true));
        using var other = TestAuthority.Create("another authority");
        using X509Certificate2 certificate = other.Issue("mallory");
        await using SslStream client = await _tls.ConnectAsync(listener, certificate);
        await client.WriteAsync("*1\r\n"u8.ToArray());
        Assert.StartsWith("-ERR the client certificate", await client.ReceiveToEndAsync(), StringComparison.Ordinal);
        Assert.Contains("CN=mallory", Assert.Single(_test.Observer.TlsFailures), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Whoever_cuts_a_connection_short_disturbs_nobody()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), tls: _tls.Settings());
        for (int i = 0; i < 50; i++)
        {
            using Socket half = TestClient.Connect(listener);
            half.Send([0x16, 3, 1, 2, 0, 1]);
            using Socket garbage = TestClient.Connect(listener);
            garbage.Send([0x16, 3, 1, 0, 5, 9, 9, 9, 9, 9]);
        }

        await using SslStream client = await _tls.ConnectAsync(listener);
        await client.WriteAsync("*"u8.ToArray());
        Assert.Equal("*", await client.ReceiveTextAsync(1));
        client.Close();
        Eventually.True(() => listener.Connections == 0, "all are counted out");
    }

    [Fact]
    public async Task Half_handshakes_hold_up_nobody_however_many_there_are()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), tls: _tls.Settings());
        Socket[] half = [.. Enumerable.Range(0, 300).Select(_ => TestClient.Connect(listener))];
        Array.ForEach(half, client => client.Send([0x16, 3, 1, 2, 0, 1]));
        await using SslStream whole = await _tls.ConnectAsync(listener);
        await whole.WriteAsync("*"u8.ToArray());
        Assert.Equal("*", await whole.ReceiveTextAsync(1));
        Assert.Equal(half.Length + 1, listener.Connections);
        Array.ForEach(half, client => client.Dispose());
        Eventually.True(() => listener.Connections == 1, "they are counted out");
    }

    [Fact]
    public void Half_a_handshake_ends_at_its_deadline()
    {
        using var test = new TestLoop(handshakeMicros: 1000);
        using PortListener listener = test.Listen(_ => new TestHandler(), tls: _tls.Settings());
        using Socket client = TestClient.Connect(listener);
        client.Send([0x16, 3, 1, 2, 0, 1]);
        client.ExpectEnd();
        Eventually.True(() => test.Observer.TlsFailures.Count == 1, "it is reported");
    }

    public void Dispose()
    {
        _test.Dispose();
        _tls.Dispose();
    }
}
