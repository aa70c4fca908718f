using System.Net.Sockets;
using System.Text;
using Holdfast.Resp.Tests.Commands;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Has several clients talk to a real Redis and to a node, and compares all that each receives.</summary>
internal static class Conversation
{
    private const string Resp3 = "HELLO 3";

    /// <param name="ofResp3">The clients that speak RESP3.</param>
    /// <param name="talks">"a: PING" is what client a sends, in which "#b" is the id of client b. An empty line lets all begin anew.</param>
    public static void Compare(string[] ofResp3, string[] talks)
    {
        using RedisServer redis = new();
        List<string> differences = [];
        Dictionary<string, (Socket Redis, FakeConnection Ours)> clients = [];
        Dictionary<string, (string Redis, string Ours)> ids = [];
        FakeNode node = new();
        foreach (string line in talks)
        {
            if (line.Length == 0)
            {
                Close(clients);
                continue;
            }

            string name = line[..1];
            if (!clients.TryGetValue(name, out (Socket Redis, FakeConnection Ours) client))
            {
                clients[name] = client = (redis.Connect(), node.Connect());
                ids[name] = (RedisServer.Exchange(client.Redis, "CLIENT ID\r\n", "\r\n")[1..], client.Ours.Send("CLIENT ID\r\n")[1..^2]);
                if (ofResp3.Contains(name))
                {
                    RedisServer.Exchange(client.Redis, Resp3 + "\r\nECHO up\r\n", "$2\r\nup\r\n");
                    client.Ours.Send(Resp3 + "\r\n");
                }
            }

            client.Ours.Feed(ids.Aggregate(line[3..], (text, id) => text.Replace("#" + id.Key, id.Value.Ours, StringComparison.Ordinal)) + "\r\n");
            client.Redis.Send(Encoding.Latin1.GetBytes(ids.Aggregate(line[3..], (text, id) => text.Replace("#" + id.Key, id.Value.Redis, StringComparison.Ordinal)) + "\r\n"));
            node.Gate.DeliverAll();
            foreach ((string who, (Socket socket, FakeConnection ours)) in clients)
            {
                string actual = AsRedis7(ours.Send(""));
                string expected = Read(socket, actual.Length);
                if (WithoutId(expected) != WithoutId(actual))
                {
                    differences.Add($"> {line}\nredis to {who}: {expected}\nours:       {actual}");
                }
            }
        }

        Close(clients);
        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.Equal(0, node.Gate.Channels.Listeners);
    }

    /// <summary>Reads as many bytes as are expected, and what comes right after them.</summary>
    private static string Read(Socket socket, int expected)
    {
        StringBuilder text = new();
        byte[] buffer = new byte[65536];
        while (text.Length < expected ? socket.Poll(2_000_000, SelectMode.SelectRead) : socket.Poll(2_000, SelectMode.SelectRead))
        {
            int read = socket.Receive(buffer);
            if (read == 0)
            {
                break;
            }

            text.Append(Encoding.Latin1.GetString(buffer, 0, read));
        }

        return text.ToString();
    }

    /// <summary>HELLO reports a later version than Redis 7.0, and modules that it lacks.</summary>
    private static string AsRedis7(string text) => text
        .Replace("modules\r\n" + JsonCommandTests.Modules("*8"), "modules\r\n*0\r\n", StringComparison.Ordinal)
        .Replace("version\r\n$5\r\n7.4.0", "version\r\n$6\r\n7.0.15", StringComparison.Ordinal);

    /// <summary>HELLO tells the client's number.</summary>
    private static string WithoutId(string text)
    {
        const string Id = "$2\r\nid\r\n:";
        int start = text.IndexOf(Id, StringComparison.Ordinal);
        return start < 0 ? text : text.Remove(start + Id.Length, text.IndexOf('\r', start + Id.Length) - start - Id.Length);
    }

    private static void Close(Dictionary<string, (Socket Redis, FakeConnection Ours)> clients)
    {
        foreach ((Socket socket, FakeConnection ours) in clients.Values)
        {
            socket.Dispose();
            ours.Dispose();
        }

        clients.Clear();
    }
}
