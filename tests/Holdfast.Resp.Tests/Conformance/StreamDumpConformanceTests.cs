using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>DUMP and RESTORE of streams, between a node and a real Redis that checks all it is given.</summary>
public sealed partial class StreamDumpConformanceTests
{
    private const string BadFormat = "-ERR Bad data format\r\n";

    [NewerRedisTheory]
    [InlineData(1)]
    [Trait("Tier", "Extended")]
    public void Streams_go_from_redis_to_a_node_and_back_with_groups_and_pending_entries(int seed)
    {
        using RedisServer redis = RedisServer.StartRedis8("--sanitize-dump-payload", "yes");
        using Socket socket = redis.Connect();
        FakeNode node = new(partitions: 1);
        using FakeConnection client = node.Connect();
        var random = new Random(seed);
        for (int i = 0; i < 40; i++)
        {
            Ask(socket, "FLUSHALL");
            Fill(socket, random, steps: i % 10 == 9 ? 600 : i);
            string expected = Show(command => Ask(socket, command));
            Assert.Equal("+OK\r\n", client.Send(FakeConnection.Encode("RESTORE", "k", "0", BulkOf(Ask(socket, "DUMP", "k")), "REPLACE")));
            Assert.Equal(expected, Show(command => client.Send(FakeConnection.Encode(command))));
            Assert.Equal("+OK\r\n", Ask(socket, "RESTORE", "k", "0", BulkOf(client.Send(FakeConnection.Encode("DUMP", "k"))), "REPLACE"));

            // So that Redis 7.0 can restore it, such a payload has no active times, and Redis uses the seen times instead.
            Assert.Equal(ConsumerTimes().Replace(expected, "${before}${seen}"), Show(command => Ask(socket, command)));

            // Backwards Redis reads other parts of a node.
            Assert.Equal(client.Send(FakeConnection.Encode("XREVRANGE", "k", "+", "-")), Ask(socket, "XREVRANGE", "k", "+", "-"));
        }
    }

    [RedisFact]
    public void A_damaged_stream_is_refused_or_becomes_one_that_redis_takes()
    {
        using RedisServer redis = new("--sanitize-dump-payload", "yes", "--rdbcompression", "no");
        using Socket socket = redis.Connect();
        using FakeConnection client = new FakeNode(partitions: 1).Connect();
        foreach (string command in (string[])["XADD k 1-1 a 1", "XADD k 1-2 a 2", "XADD k 3-0 b x c y", "XGROUP CREATE k g 0", "XGROUP CREATE k h $", "XREADGROUP GROUP g c COUNT 2 STREAMS k >", "XREADGROUP GROUP g d STREAMS k >", "XDEL k 1-2"])
        {
            Ask(socket, command.Split(' '));
        }

        byte[] value = Encoding.Latin1.GetBytes(BulkOf(Ask(socket, "DUMP", "k")))[1..^10];
        string Restore(byte[] bytes) => client.Send(FakeConnection.Encode("RESTORE", "k", "0", Encoding.Latin1.GetString(OldDumps.Dump(19, bytes, version: 10)), "REPLACE"));
        int refused = 0;
        for (int at = 0; at < value.Length; at++)
        {
            Assert.Equal(BadFormat, Restore(value[..at]));
            foreach (int flipped in (int[])[1, 2, 3, 0x40, 0x80, 0xFF])
            {
                string reply = Restore([.. value[..at], (byte)(value[at] ^ flipped), .. value[(at + 1)..]]);
                refused += reply == BadFormat ? 1 : 0;
                if (reply != BadFormat)
                {
                    Assert.Equal("+OK\r\n", reply);
                    Assert.Equal("+OK\r\n", Ask(socket, "RESTORE", "k", "0", BulkOf(client.Send(FakeConnection.Encode("DUMP", "k"))), "REPLACE"));
                    Assert.Equal(Ask(socket, "XRANGE", "k", "-", "+"), client.Send(FakeConnection.Encode("XRANGE", "k", "-", "+")));
                    Assert.Equal('*', client.Send(FakeConnection.Encode("XINFO", "STREAM", "k", "FULL"))[0]);
                }
            }
        }

        Assert.InRange(refused, 3 * value.Length, 5 * value.Length);
    }

    [NewerRedisTheory]
    [Trait("Tier", "Extended")]
    [InlineData("SILENT")]
    [InlineData("FATAL")]
    public void Redis_8_restores_the_idempotency_ids_and_released_entries_of_a_stream(string releaseMode)
    {
        using RedisServer redis = RedisServer.StartRedis8();
        using Socket socket = redis.Connect();
        using FakeConnection client = new FakeNode(partitions: 1).Connect();
        string Send(string line) => client.Send(FakeConnection.Encode(line.Split(' ')));

        // The IDs lie in the future, so that both servers generate the same ones, and nothing expires.
        Array.ForEach(
            [
                "XADD k 99999999999999-0 a b", "XCFGSET k IDMP-MAXSIZE 2", "XADD k IDMP p z * a b", "XADD k IDMP p a * a b",
                "XADD k IDMP 7 7 * a b", "XGROUP CREATE k g 0", "XGROUP CREATECONSUMER k g idle",
                "XREADGROUP GROUP g c STREAMS k >", $"XNACK k g {releaseMode} IDS 2 99999999999999-2 99999999999999-1",
            ],
            line => Assert.NotEqual('-', Send(line)[0]));

        Assert.Equal("+OK\r\n", Ask(socket, "CONFIG", "SET", "sanitize-dump-payload", "yes"));
        Assert.Equal("+OK\r\n", Ask(socket, "RESTORE", "k", "0", BulkOf(Send("DUMP k"))));
        Assert.Equal(Show(command => Send(string.Join(' ', command))), Show(command => Ask(socket, command)));
        Assert.Equal("+OK\r\n", client.Send(FakeConnection.Encode("RESTORE", "k", "0", BulkOf(Ask(socket, "DUMP", "k")), "REPLACE")));
        Assert.Contains("active-time\r\n:-1\r\n", Send("XINFO STREAM k FULL"), StringComparison.Ordinal);

        // The third ID of a producer displaces its oldest one.
        Array.ForEach(
            ["XADD k IDMP 7 7 * a b", "XADD k IDMP p new * a b", "XADD k IDMP p a * a b", "XADD k IDMP p z * a b"],
            line => Assert.Equal(Send(line), Ask(socket, line.Split(' '))));
    }

    private static void Fill(Socket socket, Random random, int steps)
    {
        List<string> ids = ["1-1"];
        ulong ms = 1;
        string Text() => random.Next(30) switch
        {
            0 => new string('x', random.Next(6_000)),
            < 10 => (random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64)).ToString(CultureInfo.InvariantCulture),
            _ => string.Concat(Enumerable.Range(0, random.Next(80)).Select(_ => (char)random.Next(256))),
        };
        string NextId()
        {
            ms += 1 + (ulong)(random.NextInt64() >> random.Next(8, 64));
            ids.Add($"{ms}-{(ulong)random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64)}");
            return ids[^1];
        }

        Ask(socket, "XGROUP", "CREATE", "k", "g0", "0", "MKSTREAM");
        for (int i = 0; i < steps; i++)
        {
            (string group, string consumer, string id) = ($"g{random.Next(3)}", $"{random.Next(4)}", ids[random.Next(ids.Count)]);
            Ask(socket, random.Next(20) switch
            {
                0 => ["XGROUP", "CREATE", "k", group, id],
                1 or 2 or 3 => ["XREADGROUP", "GROUP", group, consumer, "COUNT", "3", "STREAMS", "k", ">"],
                4 => ["XACK", "k", group, id],
                5 => ["XDEL", "k", id],
                6 => ["XCLAIM", "k", group, consumer, "0", id],
                7 when random.Next(8) == 0 => ["XTRIM", "k", "MINID", id],
                < 11 => ["XADD", "k", NextId(), .. Enumerable.Range(0, 2 * random.Next(1, 4)).Select(_ => Text())],
                _ => ["XADD", "k", NextId(), "name", Text(), "7", Text()],
            });
        }
    }

    // All but how the entries are stored.
    private static string Show(Func<string[], string> ask) => Layout().Replace(ask(["XINFO", "STREAM", "k", "FULL", "COUNT", "0"]), "");

    private static string Ask(Socket socket, params string[] command) => RedisServer.Exchange(socket, FakeConnection.Encode(command) + "ECHO the-end\r\n", "$7\r\nthe-end\r\n");

    private static string BulkOf(string reply) => reply[(reply.IndexOf('\n', StringComparison.Ordinal) + 1)..^2];

    [GeneratedRegex(@"radix-tree-\w+\r\n:\d+", RegexOptions.NonBacktracking)]
    private static partial Regex Layout();

    [GeneratedRegex(@"(?<before>seen-time\r\n:(?<seen>\d+)\r\n\$11\r\nactive-time\r\n:)-?\d+", RegexOptions.NonBacktracking)]
    private static partial Regex ConsumerTimes();
}
