using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Tests.Support;

/// <summary>
/// Compares all keys and functions of two servers with plain read commands. It shares no logic with <c>migrate compare</c>.
/// </summary>
internal static class KeyspaceSnapshot
{
    public const long Day = 86_400_000;

    /// <summary>Waits until a cluster has what a source has, with deadlines that are exactly so much later.</summary>
    public static async Task AssertSameAsync(Endpoint source, Endpoint cluster, long laterMs = 0, Func<string>? context = null)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (var waited = Stopwatch.StartNew(); ; await timer.WaitForNextTickAsync())
        {
            HashSet<string> wanted = await ReadAsync(source, 0);
            HashSet<string> found = await ReadAsync(cluster, laterMs);
            if (wanted.SetEquals(found))
            {
                return;
            }

            if (waited.Elapsed > TimeSpan.FromSeconds(30))
            {
                string[] lines = [.. wanted.Except(found).Select(line => $"{line} (source)"),
                    .. found.Except(wanted).Select(line => $"{line} (cluster)")];
                string first = string.Join('\n', lines.Order(StringComparer.Ordinal).Take(12));
                Assert.Fail($"{lines.Length} lines differ:\n{first}\n{context?.Invoke()}");
            }
        }
    }

    private static async Task<HashSet<string>> ReadAsync(Endpoint server, long laterMs)
    {
        var options = new HoldfastClientOptions { Endpoints = [server], Timeout = ServedNode.Patience };
        await using RedisLink link = await RedisLink.OpenAsync(options, CancellationToken.None);
        HashSet<string> lines = [.. (await link.CallAsync(["FUNCTION", "LIST", "WITHCODE"], default))
            .Items.Select(library => Text(Field(library, "library_code")))];
        for (int database = 0; database < 16; database++)
        {
            await link.CallAsync(["SELECT", database], default);
            byte[][] keys = [.. (await link.CallAsync(["KEYS", "*"], default)).Items.Select(key => key.Bytes!)
                .Where(key => !key.AsSpan().StartsWith("holdfast:migration"u8) && !key.AsSpan().StartsWith("holdfast:mirror"u8))];
            RedisReply[] types = await CallAsync(link, keys.Select(key => (RedisWord[])["TYPE", key]));
            RedisReply[] deadlines = await CallAsync(link, keys.Select(key => (RedisWord[])["PEXPIRETIME", key]));
            RedisReply[] values = await CallAsync(link, keys.Zip(types, (key, type) => ReadCommand(key, type.Text!)));
            for (int i = 0; i < keys.Length; i++)
            {
                long deadline = deadlines[i].IsError ? 0 : deadlines[i].Number;
                string name = $"{database} {Encoding.Latin1.GetString(keys[i])}";
                lines.Add($"{name} is a {types[i].Text} until {(deadline is > 0 and < 1L << 62 ? deadline - laterMs : deadline)}");
                lines.UnionWith(Describe(types[i].Text!, values[i]).Select(part => $"{name}: {Shorten(part)}"));
                if (types[i].Text == "hash" && values[i].Items.Count > 0)
                {
                    IEnumerable<string> fields = await ReadFieldDeadlinesAsync(link, keys[i], values[i], laterMs > 0);
                    lines.UnionWith(fields.Select(part => $"{name}: {part}"));
                }
            }
        }

        return lines;
    }

    // Redis 7 replies with an error, which has no items.
    private static async Task<IEnumerable<string>> ReadFieldDeadlinesAsync(RedisLink link, byte[] key, RedisReply hash, bool arePostponed)
    {
        const long LaterMs = 50_000_000_000_000;
        RedisReply[] fields = [.. hash.Items.Chunk(2).Select(pair => pair[0])];
        RedisReply deadlines = await link.CallAsync(
            ["HPEXPIRETIME", key, "FIELDS", fields.Length, .. fields.Select(field => (RedisWord)field.Bytes!)], default);
        return fields.Zip(deadlines.Items).Where(field => field.Second.Number != -1)
            .Select(field => $"{Shorten(Text(field.First))} until {field.Second.Number - (arePostponed ? LaterMs : 0)}");
    }

    private static async Task<RedisReply[]> CallAsync(RedisLink link, IEnumerable<RedisWord[]> commands)
    {
        RedisWord[][] all = [.. commands];
        Array.ForEach(all, command => link.Add(command));
        await link.SendAsync(default);
        var replies = new RedisReply[all.Length];
        for (int i = 0; i < replies.Length; i++)
        {
            replies[i] = await link.ReadAsync(default);
        }

        return replies;
    }

    private static RedisWord[] ReadCommand(byte[] key, string type) => type switch
    {
        "list" => ["LRANGE", key, 0, -1],
        "set" => ["SMEMBERS", key],
        "hash" => ["HGETALL", key],
        "zset" => ["ZRANGE", key, 0, -1, "WITHSCORES"],
        "stream" => ["XINFO", "STREAM", key, "FULL", "COUNT", 0],

        // A HyperLogLog caches its count in its bytes.
        _ => [key.AsSpan().StartsWith("hll"u8) ? "PFCOUNT" : "GET", key],
    };

    private static IEnumerable<string> Describe(string type, RedisReply value) => value.IsError ? [value.Text!] : type switch
    {
        "set" => value.Items.Select(Text),
        "hash" => value.Items.Chunk(2).Select(pair => $"{Text(pair[0])}={Text(pair[1])}"),
        "zset" => value.Items.Chunk(2)
            .Select(pair => string.Create(CultureInfo.InvariantCulture, $"{Text(pair[0])}={Score(pair[1].Text!):R}")),

        // Redis doesn't replicate all changes of delivery counts, times and idle consumers.
        "stream" =>
        [
            $"last {Text(Field(value, "last-generated-id"))}",
            .. Field(value, "entries").Items.Select(Text),
            .. Field(value, "groups").Items.SelectMany(group => Field(group, "pending").Items
                .Select(pending => $"pending {pending.Items[0].Text} of '{pending.Items[1].Text}'")
                .Append($"at {Text(Field(group, "last-delivered-id"))}")
                .Select(line => $"group {Text(Field(group, "name"))} {line}")),
        ],
        _ => [Text(value)],
    };

    // Adding zero turns -0 into 0; Redis keeps the sign in only some encodings.
    private static double Score(string text) =>
        double.Parse(text.Replace("inf", "Infinity", StringComparison.Ordinal), CultureInfo.InvariantCulture) + 0.0;

    private static string Shorten(string text) =>
        text.Length < 300 ? text : $"{text[..100]}… {Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}";

    private static RedisReply Field(RedisReply map, string name) => map.Items.Chunk(2).First(pair => pair[0].Text == name)[1];

    private static string Text(RedisReply reply) =>
        reply.Items.Count > 0 ? $"[{string.Join('|', reply.Items.Select(Text))}]" : Encoding.Latin1.GetString(reply.Bytes ?? []);
}
