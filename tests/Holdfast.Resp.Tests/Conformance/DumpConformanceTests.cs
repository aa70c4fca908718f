using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>What DUMP gives goes from Redis to a node and back; what Redis refuses is refused here, too.</summary>
public sealed class DumpConformanceTests
{
    private const string Marker = "ECHO the-end\r\n";
    private const string MarkerReply = "$7\r\nthe-end\r\n";

    private static readonly string Long = new('x', 300);

    /// <summary>Values in old forms: the type's number and what follows it.</summary>
    private static readonly (int Type, byte[] Value)[] Old =
    [
        (1, [3, .. OldDumps.Text("a"u8.ToArray()), 0xC0, 0xFF, 0xC1, 0x00, 0x80]),
        (2, [2, 1, (byte)'a', 0xC2, 1, 2, 3, 4]),
        (2, [2, 1, (byte)'a', 1, (byte)'a']),
        (2, [0]),
        (3, OldDumps.Scores(("a", "1.5"), ("b", "inf"), ("c", "-inf"), ("d", "-3e2"))),
        (3, OldDumps.Scores(("a", "nan"))),
        (4, [1, 1, (byte)'f', 1, (byte)'v']),
        (4, [2, 1, (byte)'f', 1, (byte)'v', 1, (byte)'f', 1, (byte)'w']),
        (9, OldDumps.Text(OldDumps.ZipMap("f", "v", "g", "12", "long", Long))),
        (9, OldDumps.Text(OldDumps.ZipMap("f", "v", "f", "w"))),
        (10, OldDumps.Text(OldDumps.ZipList("a", "", "0", "12", "13", "-1", "127", "-128", "128", "-32768", "32768", "-8388608", "8388608", "2147483648", "-9223372036854775808", "01", Long, "after"))),
        (10, OldDumps.Text(OldDumps.ZipList())),
        (10, OldDumps.Text(OldDumps.ZipList(new string('y', 20_000), "z"))),
        (11, OldDumps.Text(OldDumps.IntegerSet(2, -5, 0, 7))),
        (11, OldDumps.Text(OldDumps.IntegerSet(4, -70000, 70000))),
        (11, OldDumps.Text(OldDumps.IntegerSet(8, long.MinValue, long.MaxValue))),
        (11, OldDumps.Text(OldDumps.IntegerSet(2, 1, 1))),
        (11, OldDumps.Text(OldDumps.IntegerSet(3, 1, 2))),
        (12, OldDumps.Text(OldDumps.ZipList("a", "1", "b", "2.5", "c", "inf"))),
        (12, OldDumps.Text(OldDumps.ZipList("a", "1", "b"))),
        (12, OldDumps.Text(OldDumps.ZipList("a", "1", "a", "2"))),
        (13, OldDumps.Text(OldDumps.ZipList("f", "v", "17", Long))),
        (14, [2, .. OldDumps.Text(OldDumps.ZipList("a", "b")), .. OldDumps.Text(OldDumps.ZipList("1", "2", "3"))]),
        (14, [1, .. OldDumps.Text(OldDumps.ZipList())]),
        (6, [1, 2]), (8, [1]), (20, [1]), (0, [40, 1]), (1, [40, 1, (byte)'a']), (0, [0xC3, 1, 5, 0]), (0, [0xC3, 4, 10, 0, (byte)'a', 0xE0, 0]),
    ];

    [RedisTheory]
    [Trait("Tier", "Extended")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Values_go_from_redis_to_a_node_and_back(int seed)
    {
        // Redis 7.0 writes 17 digits, which gives the same text only for short binary fractions.
        using RedisServer redis = new();
        CheckRoundTrips(redis, seed, static random => random.Next(64) / 64.0);
    }

    [NewerRedisTheory]
    [Trait("Tier", "Extended")]
    [InlineData(4)]
    public void Values_with_any_scores_go_from_redis_8_to_a_node_and_back(int seed)
    {
        using RedisServer redis = RedisServer.StartRedis8();
        CheckRoundTrips(redis, seed, static random => random.NextDouble());
    }

    [RedisFact]
    public void Values_of_old_versions_are_those_of_redis()
    {
        using RedisServer redis = new();
        using Socket socket = redis.Connect();
        using FakeConnection client = new FakeNode(partitions: 1).Connect();
        Ask(socket, "CONFIG", "SET", "sanitize-dump-payload", "yes");
        foreach ((int type, byte[] value) in Old)
        {
            string dump = Encoding.Latin1.GetString(OldDumps.Dump(type, value));
            string shown = $"type {type}: {Convert.ToHexString(value)[..Math.Min(value.Length * 2, 60)]}";
            string expected = Ask(socket, "RESTORE", "k", "0", dump, "REPLACE");
            string actual = client.Send(FakeConnection.Encode("RESTORE", "k", "0", dump, "REPLACE"));
            Assert.True(expected == actual, $"{shown}\nredis: {expected}\nours:  {actual}");
            string[] show = Showing(type switch { 1 or 10 or 14 => "RPUSH", 2 or 11 => "SADD", 3 or 12 => "ZADD", 4 or 9 or 13 => "HSET", _ => "SET" });
            expected = Sorted(show[0], Ask(socket, show));
            actual = Sorted(show[0], client.Send(FakeConnection.Encode(show)));
            Assert.True(expected == actual, $"{shown}\nredis: {expected}\nours:  {actual}");
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_broken_dump_is_refused_or_harmless()
    {
        using FakeConnection client = new FakeNode(partitions: 1).Connect();
        var random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 20_000; i++)
        {
            (int type, byte[] value) = Old[random.Next(Old.Length)];
            byte[] broken = [.. value];
            for (int changes = random.Next(1, 4); changes > 0 && broken.Length > 0; changes--)
            {
                broken[random.Next(Math.Min(broken.Length, 400))] = (byte)random.Next(256);
            }

            string reply = client.Send(FakeConnection.Encode("RESTORE", "k", "0", Encoding.Latin1.GetString(OldDumps.Dump(random.Next(8) == 0 ? random.Next(20) : type, broken)), "REPLACE"));
            Assert.True(reply is "+OK\r\n" or "-ERR Bad data format\r\n" || reply.StartsWith("-ERR the value exceeds the limit of", StringComparison.Ordinal), reply);
            refused += reply[0] == '-' ? 1 : 0;
            Assert.NotEqual('-', client.Send(FakeConnection.Encode("DUMP", "k"))[0]);
        }

        Assert.InRange(refused, 1_000, 19_000);
    }

    [RedisFact]
    public void Options_and_errors_are_those_of_redis()
    {
        using RedisServer redis = new();
        using Socket socket = redis.Connect();
        using FakeConnection client = new FakeNode(partitions: 1).Connect();
        string dump = Encoding.Latin1.GetString(OldDumps.Dump(0, [1, (byte)'v']));
        string newer = Encoding.Latin1.GetString(OldDumps.Dump(0, [1, (byte)'v'], version: 99));
        string[][] commands =
        [
            ["DUMP", "none"], ["DUMP"], ["RESTORE", "k", "0"], ["RESTORE", "k", "0", dump], ["RESTORE", "k", "0", dump], ["RESTORE", "k", "0", dump, "replace"], ["TTL", "k"],
            ["RESTORE", "k", "100000", dump, "REPLACE"], ["TTL", "k"], ["RESTORE", "k", "9999999999000", dump, "REPLACE", "ABSTTL"], ["EXPIRETIME", "k"], ["RESTORE", "k", "1", dump, "REPLACE", "ABSTTL"], ["EXISTS", "k"],
            ["RESTORE", "k", "-1", dump], ["RESTORE", "k", "x", dump], ["RESTORE", "k", "0", dump, "FOO"], ["RESTORE", "k", "0", dump, "IDLETIME"], ["RESTORE", "k", "0", dump, "IDLETIME", "x"], ["RESTORE", "k", "0", dump, "IDLETIME", "-1"],
            ["RESTORE", "k", "0", dump, "FREQ", "256"], ["RESTORE", "k", "0", dump, "FREQ", "1", "IDLETIME", "1"], ["RESTORE", "k", "0", dump, "FREQ", "255"], ["GET", "k"], ["RESTORE", "k", "0", dump, "IDLETIME", "1000", "REPLACE"],
            ["DEL", "k"], ["RESTORE", "k", "0", newer], ["RESTORE", "k", "0", dump[..^1]], ["RESTORE", "k", "0", "x"], ["RESTORE", "k", "0", ""], ["EXISTS", "k"], ["SET", "k", "1234"], ["DUMP", "k"], ["SET", "k", "short"], ["DUMP", "k"],
        ];
        foreach (string[] command in commands)
        {
            string expected = Ask(socket, command);
            string actual = client.Send(FakeConnection.Encode(command));

            Assert.True(expected == actual, $"{string.Join(' ', command)}\nredis: {expected}\nours:  {actual}");
        }

        string transaction = string.Concat(new string[][]
        {
            ["MULTI"], ["RESTORE", "k", "0", dump], ["RESTORE", "q", "0", dump], ["DUMP", "q"], ["RESTORE", "r", "0", "x"], ["RESTORE", "r", "100000", dump], ["TTL", "r"], ["EXEC"],
        }.Select(command => FakeConnection.Encode(command)));
        Assert.Equal(RedisServer.Exchange(socket, transaction + Marker, MarkerReply), client.Send(transaction));
    }

    private static void CheckRoundTrips(RedisServer redis, int seed, Func<Random, double> fraction)
    {
        using Socket socket = redis.Connect();
        using FakeConnection client = new FakeNode(partitions: 1).Connect();
        var random = new Random(seed);
        for (int i = 0; i < 150; i++)
        {
            string[] create = AnyValue(random, fraction);
            Ask(socket, "FLUSHALL");
            client.Send(FakeConnection.Encode("FLUSHALL"));
            Ask(socket, create);
            string dumped = BulkOf(Ask(socket, "DUMP", "k"));
            Assert.Equal("+OK\r\n", client.Send(FakeConnection.Encode("RESTORE", "k", "0", dumped)));
            Assert.Equal(Ask(socket, "TYPE", "k"), client.Send(FakeConnection.Encode("TYPE", "k")));
            string[] show = Showing(create[0]);
            string expected = Sorted(show[0], Ask(socket, show));
            Assert.Equal(expected, Sorted(show[0], client.Send(FakeConnection.Encode(show))));
            string own = BulkOf(client.Send(FakeConnection.Encode("DUMP", "k")));
            Assert.Equal("+OK\r\n", Ask(socket, "RESTORE", "k", "0", own, "REPLACE"));
            Assert.Equal(expected, Sorted(show[0], Ask(socket, show)));
        }
    }

    private static string[] AnyValue(Random random, Func<Random, double> fraction)
    {
        int count = random.Next(4) switch { 0 => 1, 1 => random.Next(1, 10), 2 => random.Next(1, 140), _ => random.Next(1, 3_000) };
        bool areNumbers = random.Next(3) == 0;
        string Element() => areNumbers || random.Next(4) == 0 ? (random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64)).ToString(CultureInfo.InvariantCulture)
            : random.Next(40) == 0 ? new string((char)random.Next('a', 'z'), random.Next(20_000))
            : string.Concat(Enumerable.Range(0, random.Next(30)).Select(_ => (char)random.Next(256)));
        string Score() => random.Next(10) switch { 0 => "inf", 1 => "-inf", 2 => "1.5", 3 => fraction(random).ToString("R", CultureInfo.InvariantCulture), _ => random.Next(-1_000, 1_000).ToString(CultureInfo.InvariantCulture) };
        return random.Next(5) switch
        {
            0 => ["SET", "k", random.Next(2) == 0 ? Element() : string.Concat(Enumerable.Repeat(Element(), 20))],
            1 => ["RPUSH", "k", .. Enumerable.Range(0, count).Select(_ => Element())],
            2 => ["SADD", "k", .. Enumerable.Range(0, count).Select(_ => Element())],
            3 => ["HSET", "k", .. Enumerable.Range(0, count).Select(_ => Element()).Distinct().SelectMany(field => (string[])[field, Element()])],
            _ => ["ZADD", "k", .. Enumerable.Range(0, count).SelectMany(_ => (string[])[Score(), Element()])],
        };
    }

    private static string[] Showing(string command) => command switch
    {
        "SET" => ["GET", "k"],
        "RPUSH" => ["LRANGE", "k", "0", "-1"],
        "SADD" => ["SMEMBERS", "k"],
        "HSET" => ["HGETALL", "k"],
        _ => ["ZRANGE", "k", "0", "-1", "WITHSCORES"],
    };

    private static string Ask(Socket socket, params string[] command) => RedisServer.Exchange(socket, FakeConnection.Encode(command) + Marker, MarkerReply);

    // Sets and hashes have no order.
    private static string Sorted(string command, string reply)
    {
        int size = command == "HGETALL" ? 2 : command == "SMEMBERS" ? 1 : 0;
        if (size == 0 || reply[0] != '*')
        {
            return reply;
        }

        List<string> elements = [];
        for (int at = reply.IndexOf('\n', StringComparison.Ordinal) + 1; at < reply.Length;)
        {
            int text = reply.IndexOf('\n', at) + 1;
            int length = int.Parse(reply.AsSpan(at + 1, text - at - 3), CultureInfo.InvariantCulture);
            elements.Add(reply[at..(text + length)]);
            at = text + length + 2;
        }

        return string.Join('\n', elements.Chunk(size).Select(chunk => string.Join('=', chunk)).Order(StringComparer.Ordinal));
    }

    private static string BulkOf(string reply) => reply[(reply.IndexOf('\n', StringComparison.Ordinal) + 1)..^2];
}
