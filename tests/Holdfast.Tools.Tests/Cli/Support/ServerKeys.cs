using System.Globalization;
using System.Text;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Tests.Support;

/// <summary>What a server has that speaks the Redis protocol.</summary>
internal sealed class ServerKeys : IAsyncDisposable
{
    private static readonly HoldfastClientOptions Patient = new() { Timeout = TimeSpan.FromSeconds(60) };

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    private readonly RedisLink _link;

    private ServerKeys(RedisLink link) => _link = link;

    /// <summary>Connects, as soon as the server is up and has its databases.</summary>
    public static async Task<ServerKeys> OpenAsync(Endpoint endpoint)
    {
        using var timer = new PeriodicTimer(Look);
        while (true)
        {
            try
            {
                var keys = new ServerKeys(await RedisLink.OpenAsync(RedisAddress.Parse($"redis://{endpoint}"), Patient, CancellationToken.None));
                while (!long.TryParse(await keys.AskAsync("DBSIZE"), out _) || await keys.AskAsync("SELECT", "15") != "OK")
                {
                    await timer.WaitForNextTickAsync();
                }

                await keys.GiveAsync("SELECT 0");
                return keys;
            }
            catch (IOException)
            {
                await timer.WaitForNextTickAsync();
            }
        }
    }

    /// <summary>
    /// Gives commands, whose words are separated by spaces; an error is one of the test unless it is about the type of a key. What the server had no time for is given again.
    /// </summary>
    public async Task GiveAsync(params IEnumerable<string> commands)
    {
        string[] left = [.. commands];
        while (left.Length > 0)
        {
            foreach (string command in left)
            {
                _link.Add([.. command.Split(' ').Select(word => (RedisWord)word)]);
            }

            await _link.SendAsync(CancellationToken.None);
            var refused = new List<string>();
            foreach (string command in left)
            {
                RedisReply reply = await _link.ReadAsync(CancellationToken.None);
                bool isRefused = reply.IsError && reply.Text!.StartsWith("TRYAGAIN not-applied", StringComparison.Ordinal);
                Assert.True(!reply.IsError || isRefused || reply.Text!.Contains("WRONGTYPE", StringComparison.Ordinal), reply.Text);
                refused.AddRange(isRefused ? [command] : []);
            }

            left = [.. refused];
        }
    }

    /// <summary>The reply to a command, as text.</summary>
    public async Task<string> AskAsync(params string[] words) => Text(await _link.CallAsync([.. words.Select(word => (RedisWord)word)], CancellationToken.None));

    /// <summary>Has a Redis rewrite its append-only file, and waits for the end.</summary>
    public async Task RewriteLogAsync()
    {
        using var timer = new PeriodicTimer(Look);
        await AskAsync("BGREWRITEAOF");
        while (await AskAsync("INFO", "persistence") is var info
            && (info.Contains("aof_rewrite_in_progress:1", StringComparison.Ordinal)
            || info.Contains("aof_rewrite_scheduled:1", StringComparison.Ordinal)))
        {
            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Lets deadlines pass: returns once a key is gone that was given some time.</summary>
    public async Task PassAsync(int ms)
    {
        using var timer = new PeriodicTimer(Look);
        await GiveAsync($"SET passing 1 PX {ms}");
        while (await AskAsync("EXISTS", "passing") != "0")
        {
            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>All keys, but those of migrations, with what they hold and when they expire: a line each, in order.</summary>
    public async Task<string> ListAsync()
    {
        var lines = new List<string>();
        for (int database = 0; database < 16; database++)
        {
            await AskAsync("SELECT", $"{database}");
            string cursor = "0";
            do
            {
                RedisReply page = (await _link.CallAsync(["SCAN", cursor, "COUNT", 1000], CancellationToken.None)).OrThrow();
                cursor = page.Items[0].Text!;
                foreach (RedisReply key in page.Items[1].Items.Where(key => !key.Text!.StartsWith("holdfast:", StringComparison.Ordinal)))
                {
                    lines.Add($"{database} {key.Text} {await DescribeAsync(key.Bytes!)}");
                }
            }
            while (cursor != "0");
        }

        await AskAsync("SELECT", "0");
        return string.Join('\n', lines.Distinct().Order(StringComparer.Ordinal));
    }

    public ValueTask DisposeAsync() => _link.DisposeAsync();

    private async Task<string> DescribeAsync(byte[] key)
    {
        string type = Text(await _link.CallAsync(["TYPE", key], CancellationToken.None));
        RedisReply value = await _link.CallAsync(
            type switch
            {
                "list" => ["LRANGE", key, 0, -1],
                "set" => ["SMEMBERS", key],
                "hash" => ["HGETALL", key],
                "zset" => ["ZRANGE", key, 0, -1, "WITHSCORES"],
                "stream" => ["XINFO", "STREAM", key, "FULL", "COUNT", 0],
                _ => ["GET", key],
            },
            CancellationToken.None);
        IEnumerable<string> items = type is "hash" ? value.Items.Chunk(2).Select(pair => $"{pair[0].Text}={pair[1].Text}") : value.Items.Select(Text);
        items = type switch
        {
            "stream" => OfStream(value),
            "zset" => items.Select(static (item, index) => index % 2 == 0 ? item : Shortest(item)),
            _ => items,
        };
        string text = value.Items.Count == 0 ? Text(value) : string.Join(' ', type is "set" or "hash" ? items.Order(StringComparer.Ordinal) : items);

        // Deadlines pass from server to server in whole milliseconds.
        long end = (await _link.CallAsync(["PEXPIRETIME", key], CancellationToken.None)).Number;
        return string.Create(CultureInfo.InvariantCulture, $"{type} {text}{(end > 0 ? $" until {end / 1000}" : "")}");
    }

    // Redis 7.0 writes a score with 17 digits. Holdfast and later versions of Redis write the same number with as few as possible.
    private static string Shortest(string score) =>
        double.TryParse(score, CultureInfo.InvariantCulture, out double number) ? number.ToString(CultureInfo.InvariantCulture) : score;

    // Without what servers may have apart: times, counts of entries, and how entries are stored.
    private static IEnumerable<string> OfStream(RedisReply info)
    {
        static RedisReply Member(RedisReply map, string name) => map.Items.Chunk(2).First(member => member[0].Text == name)[1];
        yield return $"{Text(Member(info, "entries"))} last {Text(Member(info, "last-generated-id"))}";
        foreach (RedisReply group in Member(info, "groups").Items)
        {
            yield return $"group {Text(Member(group, "name"))} at {Text(Member(group, "last-delivered-id"))}";
            yield return $"of {string.Join(',', Member(group, "consumers").Items.Select(consumer => Text(Member(consumer, "name"))))}";
            yield return string.Join(',', Member(group, "pending").Items.Select(pending => $"{pending.Items[0].Text}:{pending.Items[1].Text}*{pending.Items[3].Text}"));
        }
    }

    private static string Text(RedisReply reply) => reply.Items.Count > 0 ? string.Join(' ', reply.Items.Select(Text)) : reply.Bytes is { } bytes ? Encoding.Latin1.GetString(bytes) : "null";
}
