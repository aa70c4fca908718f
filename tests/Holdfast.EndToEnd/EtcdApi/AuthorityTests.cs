using System.Text;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class AuthorityTests(EtcdNode node)
{
    [Theory]
    [InlineData("http", "#initially=[http://127.0.0.1:2379]")]
    [InlineData("http", "127.0.0.1:2379,127.0.0.1:2380")]
    [InlineData("http", "127.0.0.1%3A2379")]
    [InlineData("https", "etcd.example:443")]
    public async Task A_gRPC_call_is_answered_whatever_target_it_names(string scheme, string authority)
    {
        await node.Gateway.PutAsync("@", "the value");
        using RawConnection connection = await OpenAsync(scheme, authority, "POST", "/etcdserverpb.KV/Range", "application/grpc");

        Assert.Contains("the value", await connection.ReadUntilAsync("the value"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_HTTP_API_refuses_an_authority_that_is_not_a_host()
    {
        using RawConnection connection = await OpenAsync("http", "localhost,localhost", "GET", "/v1/kv/a", "text/plain");

        Assert.Contains("authority.invalid", await connection.ReadUntilAsync("is not allowed"), StringComparison.Ordinal);
    }

    private static byte[] Frame(byte type, byte flags, byte stream, ReadOnlySpan<byte> payload) =>
        [0, 0, checked((byte)payload.Length), type, flags, 0, 0, 0, stream, .. payload];

    // HttpClient refuses to send such headers. The body is a request for the key "@".
    private async Task<RawConnection> OpenAsync(string scheme, string authority, string method, string path, string type)
    {
        (string Name, string Value)[] fields =
            [(":method", method), (":scheme", scheme), (":path", path), (":authority", authority), ("content-type", type)];
        byte[] headers = Encoding.ASCII.GetBytes(
            string.Concat(fields.Select(field => $"\0{(char)field.Name.Length}{field.Name}{(char)field.Value.Length}{field.Value}")));
        byte[] request =
        [
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(4, 0, 0, []), .. Frame(1, 4, 1, headers),
            .. Frame(0, 1, 1, [0, 0, 0, 0, 3, 10, 1, (byte)'@']),
        ];
        RawConnection connection = await RawConnection.OpenAsync(node.Port);
        await connection.SendAsync(request);
        return connection;
    }
}
