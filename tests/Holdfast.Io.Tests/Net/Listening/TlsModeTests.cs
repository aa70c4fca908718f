using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;
using Holdfast.Net.Tests.Tls;
using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Listening;

public sealed class TlsModeTests : IDisposable
{
    private readonly TestLoop _test = new();
    private readonly TlsPorts _tls = new();

    [Theory]
    [InlineData("*1\r\n$4\r\nPING\r\n", "-ERR this port accepts only TLS; connect with TLS\r\n")]
    [InlineData("PING\r\n", "-ERR this port accepts only TLS; connect with TLS\r\n")]
    [InlineData("GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 400 Bad Request\r\n*\"code\":\"tls-required\",\"outcome\":\"not-applied\"}")]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "\0\0\0\u0004*\0\u0001\0\0\0\0")]
    [InlineData("HFP1C", "\u0015\u0003\u0003\0\u0002\u0002\u0028")]
    [InlineData("HFP1P\0\u0001", "\u0002")]
    public void Clear_text_is_told_in_its_own_protocol_that_only_tls_is_taken(string sent, string answer)
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), tls: _tls.Settings(TlsMode.Require));
        using Socket client = TestClient.Connect(listener);
        client.Send(Encoding.ASCII.GetBytes(sent).AsSpan());
        string reply = Encoding.ASCII.GetString(client.ReceiveToEnd());
        string[] parts = answer.Split('*');
        Assert.StartsWith(parts[0], reply, StringComparison.Ordinal);
        Assert.EndsWith(parts[^1], reply, StringComparison.Ordinal);
        Assert.Equal([RefusalReason.TlsRequired], _test.Observer.Refusals);
    }

    [Fact]
    public async Task A_port_for_one_protocol_takes_it_over_tls_and_refuses_others_there()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), only: new HashSet<Protocol> { Protocol.Peer }, tls: _tls.Settings(TlsMode.Require));
        await using SslStream peer = await _tls.ConnectAsync(listener);
        await peer.WriteAsync("HFP1P"u8.ToArray());
        Assert.Equal("HFP1P", await peer.ReceiveTextAsync(5));
        await using SslStream resp = await _tls.ConnectAsync(listener);
        await resp.WriteAsync("*1\r\n"u8.ToArray());
        Assert.Equal("-ERR this port does not serve this protocol\r\n", await resp.ReceiveToEndAsync());
    }

    [Fact]
    public async Task Other_nodes_get_in_over_tls_where_clients_are_too_many()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), maxConnections: 1, tls: _tls.Settings());
        await using SslStream first = await _tls.ConnectAsync(listener);
        await first.WriteAsync("*"u8.ToArray());
        Assert.Equal("*", await first.ReceiveTextAsync(1));
        for (int i = 0; i < 100; i++)
        {
            await using SslStream client = await _tls.ConnectAsync(listener);
            await client.WriteAsync("*1\r\n"u8.ToArray());
            Assert.Equal("-ERR max number of clients reached\r\n", await client.ReceiveToEndAsync());
        }

        await using SslStream peer = await _tls.ConnectAsync(listener);
        await peer.WriteAsync("HFP1P"u8.ToArray());
        Assert.Equal("HFP1P", await peer.ReceiveTextAsync(5));
        await first.WriteAsync("*"u8.ToArray());
        Assert.Equal("*", await first.ReceiveTextAsync(1));
    }

    public void Dispose()
    {
        _test.Dispose();
        _tls.Dispose();
    }
}
