using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Tests.Support;

/// <summary>A Redis with the search module and no keys. Replies are words separated by spaces, with brackets around arrays.</summary>
internal sealed class MockSearchRedis : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Dictionary<string, string> _infos;
    private readonly string[] _replicated;

    /// <param name="infos">The reply to <c>FT.INFO</c> for each index.</param>
    /// <param name="replicated">The commands that follow the dump.</param>
    public MockSearchRedis(Dictionary<string, string> infos, params string[] replicated)
    {
        (_infos, _replicated) = (infos, replicated);
        _listener.Start();
        _ = ServeAsync();
    }

    public string Address => $"redis://{_listener.LocalEndpoint}";

    /// <summary>A dump whose auxiliary data of the type ft_index0 has a count, a string and a float.</summary>
    public static byte[] Dump(int indexes) =>
        [.. "REDIS0012"u8, .. Convert.FromHexString($"F7817EDFE29DD7B1D018020102{indexes:X2}050161030000803F00FF"), .. new byte[8]];

    public void Dispose() => _listener.Dispose();

    public static string Encode(string array) => Encode(new Queue<string>(array.ReplaceLineEndings(" ").Split(' ')));

    private static string Encode(Queue<string> words)
    {
        List<string> items = [];
        while (words.TryDequeue(out string? word) && word != "]")
        {
            items.Add(word switch { "[" => Encode(words), "''" => "+\r\n", [':', ..] => $"{word}\r\n", _ => Bulk(word) + "\r\n" });
        }

        return $"*{items.Count}\r\n{string.Concat(items)}";
    }

    private static string Bulk(string text) => $"${text.Length}\r\n{text}";

    private async Task ServeAsync()
    {
        try
        {
            using TcpClient client = await _listener.AcceptTcpClientAsync();
            _ = ServeAsync();
            NetworkStream stream = client.GetStream();
            var reader = new RedisReader(stream, Timeout.InfiniteTimeSpan);
            while (true)
            {
                await stream.WriteAsync(Encoding.Latin1.GetBytes(ReplyTo(await reader.ReadAsync(default))));
            }
        }
        catch (Exception closed) when (closed is IOException or SocketException or InvalidOperationException)
        {
            // The client has left, or the test is over.
        }
    }

    private string ReplyTo(RedisReply command) => command.Items.Select(static word => word.Text!).ToArray() switch
    {
        ["FT._LIST"] => Encode(string.Join(' ', _infos.Keys)),
        ["FT.INFO", var name] => Encode($"index_name {name} {_infos[name]} num_docs :0"),
        ["PSYNC", ..] => $"+FULLRESYNC {new string('a', 40)} 0\r\n{Bulk(Encoding.Latin1.GetString(Dump(_infos.Count)))}"
            + string.Concat(_replicated.Select(Encode)),
        ["REPLCONF", "ACK", _] => "",
        ["INFO", ..] => $"{Bulk("redis_version:8.0.2\r\n# Commandstats\r\n")}\r\n",
        ["PING" or "SELECT" or "REPLCONF", ..] => "+OK\r\n",
        _ => "-ERR unknown command\r\n",
    };
}
