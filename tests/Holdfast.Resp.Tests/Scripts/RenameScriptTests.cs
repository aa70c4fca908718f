using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>A script commits the rename of a large collection as a copy, which comes before the script's other changes.</summary>
public sealed class RenameScriptTests : IDisposable
{
    // The last one is in another partition.
    private static readonly string[] Keys = ["{a}1", "{a}2", "{a}3", "{a}4", "{b}1"];

    private readonly ScriptComparison _nodes = new();
    private readonly SeededRandom _random = new(1);
    private int _number;

    public void Dispose() => _nodes.Dispose();

    [Theory]
    [InlineData("list")]
    [InlineData("hash")]
    [InlineData("zset")]
    [InlineData("stream")]
    [InlineData("list hash zset")]
    [Trait("Tier", "Extended")]
    public void Random_scripts_have_the_same_replies_events_and_effects_as_their_commands(string types)
    {
        string[] choices = types.Split(' ');
        for (int round = 0; round < 120; round++)
        {
            _nodes.Run([Fill(Pick(choices), Pick(Keys))]);
            _nodes.Run([.. Enumerable.Range(0, _random.Next(1, 4))
                .Select(_ => Enumerable.Range(0, _random.Next(1, 7)).Select(_ => NextCommand(Pick(choices))).ToArray())]);
            _nodes.Read([.. Keys.SelectMany(key => choices.Select(type => ReadOf(type, key)).Append($"PEXPIRETIME {key}"))]);
        }
    }

    [Fact]
    public void A_collection_survives_a_flush_of_the_database_that_a_script_has_moved_it_from()
    {
        using FakeConnection client = new FakeNode(partitions: 1).Connect();
        client.Call(Fill("list", "k").Split(' '));

        client.Send("MULTI\r\nEVAL \"return redis.call('MOVE', 'k', 1)\" 0\r\nFLUSHDB\r\nEXEC\r\n");

        Assert.Equal(":0\r\n+OK\r\n:20\r\n", client.Send("LLEN k\r\nSELECT 1\r\nLLEN k\r\n"));
    }

    private static string ReadOf(string type, string key) => type switch
    {
        "list" => $"LRANGE {key} 0 -1",
        "hash" => $"HGETALL {key}",
        "zset" => $"ZRANGE {key} 0 -1 WITHSCORES",
        _ => $"XRANGE {key} - +",
    };

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];

    private string Fill(string type, string key)
    {
        string Elements(Func<int, string> before) =>
            string.Join(' ', Enumerable.Range(0, 20).Select(i => before(i) + $"{++_number % 50}".PadLeft(200, '0')));
        return type switch
        {
            "list" => $"RPUSH {key} {Elements(static _ => "")}",
            "hash" => $"HSET {key} {Elements(static i => $"f{i} ")}",
            "zset" => $"ZADD {key} {Elements(static i => $"{i} ")}",
            _ => $"XADD {key} {++_number}-0 {Elements(static i => $"f{i} ")}",
        };
    }

    private string NextCommand(string type)
    {
        (string key, string other, int small) = (Pick(Keys), Pick(Keys), _random.Next(20));
        return _random.Next(30) switch
        {
            < 9 => $"RENAME {key} {other}",
            9 => $"RENAMENX {key} {other}",
            < 14 when key != other => $"COPY {key} {other} REPLACE",
            14 => Pick($"DEL {key}", $"PEXPIREAT {key} 1", $"SET {key} text"),
            15 or 16 => $"EXPIREAT {key} {4_000_000_000 + small}",
            17 => $"PERSIST {key}",
            18 => Fill(type, key),
            _ => type switch
            {
                "list" => Pick($"LPUSH {key} {small}", $"RPOP {key} {small + 1}", $"LSET {key} 0 x", $"LMOVE {key} {other} LEFT RIGHT"),
                "hash" => Pick($"HSET {key} f{small} x", $"HDEL {key} f{small}", $"HEXPIREAT {key} 4000000000 FIELDS 1 f{small}"),
                "zset" => Pick($"ZINCRBY {key} 3 m{small}", $"ZREMRANGEBYRANK {key} 0 {small}", $"ZUNIONSTORE {key} 1 {other}"),
                _ => Pick($"XADD {key} {++_number}-0 f x", $"XTRIM {key} MAXLEN {small}"),
            },
        };
    }
}
