using System.Net.Sockets;
using System.Text;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Sends the same inline commands to a real server and to a session, and asserts that the replies are identical.</summary>
/// <remarks>Tests that use Redis 8 or Valkey need <see cref="NewerRedisTheoryAttribute"/>, and belong to the extended tier.</remarks>
internal static class Comparison
{
    public const string Marker = "ECHO the-end\r\n";
    public const string MarkerReply = "$7\r\nthe-end\r\n";

    public static void WithRedis7(string preamble, IEnumerable<string> lines, int partitions = 4)
    {
        using RedisServer redis = new();
        Compare(redis, preamble, lines, partitions);
    }

    public static void WithRedis8(string preamble, IEnumerable<string> lines, int partitions = 4)
    {
        using RedisServer redis = RedisServer.StartRedis8();
        Compare(redis, preamble, lines, partitions);
    }

    public static void WithValkey(string preamble, IEnumerable<string> lines, int partitions = 4)
    {
        using RedisServer valkey = RedisServer.StartValkey();
        Compare(valkey, preamble, lines, partitions);
    }

    private static void Compare(RedisServer redis, string preamble, IEnumerable<string> lines, int partitions)
    {
        using Socket socket = redis.Connect();
        FakeNode node = new(partitions);
        using FakeConnection client = node.Connect();
        RedisServer.Exchange(socket, preamble + Marker, MarkerReply);
        client.Send(preamble + Marker);
        List<string> differences = [];
        bool silent = false;
        foreach (string line in lines)
        {
            silent = line == "CLIENT REPLY OFF" || (silent && line != "CLIENT REPLY ON");
            string input = line + "\r\n" + Marker;
            if (silent || line == "CLIENT REPLY SKIP")
            {
                // The marker would get no reply either. The next line shows whether both servers stayed silent.
                socket.Send(Encoding.Latin1.GetBytes(line + "\r\n"));
                client.Send(line + "\r\n");
                continue;
            }

            string expected = RedisServer.Exchange(socket, input, MarkerReply);
            string actual = client.Send(input);
            if (expected + MarkerReply != actual)
            {
                differences.Add($"> {line}\nredis: {expected}\nours:  {actual}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }
}
