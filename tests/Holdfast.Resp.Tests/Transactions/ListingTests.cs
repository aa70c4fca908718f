using System.Text;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Transactions;

/// <summary>DBSIZE, KEYS, SCAN and RANDOMKEY are operations of their transaction's batch.</summary>
public sealed class ListingTests : IDisposable
{
    private const string Aborted = "; none of the transaction's commands were applied";

    // The ways in which a transaction runs: as it is, on the coordinator's draft, and as a script.
    private const string Plain = "SET {b}other 1";
    private const string Move = "LMOVE {a}none {b}none LEFT LEFT";
    private const string Drafted = "SINTERSTORE {a}none {a}none {b}none";
    private const string Scripted = "EVAL return(1) 0";

    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;

    public ListingTests()
    {
        _node = new FakeNode(partitions: 4, access: _users.Access);
        _client = _node.Connect(new RespOptions { MaxKeysReply = 100 });
    }

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Extended")]
    public void Random_transactions_list_what_their_commands_list_one_by_one(bool hasScripts)
    {
        string[] templates =
        [
            "SET K 1", "SET K 1", "DEL K K", "RPUSH K 1", "LPOP K", "SADD K 1", "RENAME K K", "LMOVE K K LEFT LEFT", "SUNIONSTORE K K K",
            "MOVE K D", "SELECT D", "PEXPIRE K 0", "FLUSH", "FLUSHDB SYNC", "DBSIZE", "DBSIZE", "KEYS *", "KEYS k1*", "KEYS *[0-4]",
            "RANDOMKEY", "SCAN 0 COUNT 100", "SCAN 0 COUNT 100 TYPE list", "SCAN 0 COUNT 100 MATCH k1* TYPE string",
        ];
        string[] scripts = ["CALL SET K 2", "CALL DEL K K", "CALL SADD K 2", "CALL RPUSH K 2", "CALL TYPE K", "CALL KEYS *", "SWAPDB 0 1"];
        templates = hasScripts ? [.. templates, .. scripts] : templates;
        var random = new SeededRandom(1);
        using FakeConnection model = new FakeNode(partitions: 4).Connect();
        string Choose(string word) => word switch
        {
            "K" => random.Next(15) is > 0 and int number ? $"k{number}" : "\"\"",
            "D" => $"{random.Next(3)}",
            "FLUSH" => random.Next(2) == 0 ? "FLUSHDB" : "FLUSHALL",
            "CALL" => "EVAL return(redis.pcall(unpack(ARGV))) 0",
            _ => word,
        };

        for (int round = 0; round < 200; round++)
        {
            string[] commands =
            [
                .. Enumerable.Range(0, 10).Select(_ => string.Join(' ', templates[random.Next(templates.Length)].Split(' ').Select(Choose)))
                    .Distinct(),
            ];
            Array.ForEach([_client, model], client => Run(client, $"MSET k{round % 15} 1 k{round % 7} 1"));
            RedisReply replies = Exec(commands);
            Assert.False(replies.IsError, $"{string.Join("; ", commands)}: {replies.Text}");
            foreach ((string command, RedisReply reply) in commands.Zip(replies.Items))
            {
                string[] expected = Flatten(Run(model, command == "RANDOMKEY" ? "KEYS *" : command));
                bool isRight = command == "RANDOMKEY"
                    ? reply.IsNull ? expected.Length == 0 : expected.Contains(reply.Text)
                    : expected.SequenceEqual(Flatten(reply));
                Assert.True(isRight, $"{command} in {string.Join("; ", commands)}: {string.Join(' ', Flatten(reply))}");
            }
        }
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData(Move)]
    [InlineData(Drafted)]
    public void The_limit_of_KEYS_counts_the_keys_at_its_position_and_aborts_the_transaction(string other)
    {
        Fill(100);

        Assert.EndsWith(Aborted, Exec(other, "SET k100 1", "KEYS k*", "DEL k1 k2 k3").Text, StringComparison.Ordinal);
        Assert.Equal(100, Run(_client, "DBSIZE").Number);

        Run(_client, "MSET k100 1 k101 1");
        Assert.Equal(100, Exec(other, "DEL k0 k1", "KEYS k*").Items[2].Items.Count);
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData(Drafted)]
    [InlineData(Scripted)]
    public void A_scan_of_one_page_per_transaction_shows_each_key_once(string other)
    {
        Fill(90);
        List<string> seen = [];
        (string cursor, int pages) = ("0", 0);
        do
        {
            RedisReply page = Exec(other, "DEL k0", "MSET k1 2 k90 1", $"SCAN {cursor} MATCH k* COUNT 7", "DEL k90").Items[3];
            (cursor, pages) = (page.Items[0].Text!, pages + 1);
            seen.AddRange(Flatten(page.Items[1]));
        }
        while (cursor != "0");

        Assert.Equal(Enumerable.Range(1, 90).Select(static i => $"k{i}").Order(), seen.Order());
        Assert.InRange(pages, 7, 14);
    }

    [Theory]
    [InlineData(Move)]
    [InlineData(Drafted)]
    [InlineData(Scripted)]
    public void RANDOMKEY_finds_all_of_the_few_keys_that_are_left_in_a_database(string other)
    {
        Fill(2_000);
        Run(_client, "SELECT 1");
        Fill(40);
        string deletion = $"DEL {string.Join(' ', Enumerable.Range(1, 39).Select(static i => $"k{i}"))}";
        string restore = $"MSET {string.Join(' ', Enumerable.Range(1, 39).Select(static i => $"k{i} 1"))}";

        Assert.All(Enumerable.Range(0, 10), _ => Assert.Equal("k0", Exec(other, deletion, "RANDOMKEY", restore).Items[2].Text));
        RedisReply drawn = Exec([other, .. Enumerable.Repeat("RANDOMKEY", 1_500)]);
        Assert.Equal(40, drawn.Items.Skip(1).Select(static key => key.Text).Distinct().Count());
    }

    [Theory]
    [InlineData(Move)]
    [InlineData(Drafted)]
    [InlineData(Scripted)]
    public void Keys_that_the_user_may_not_read_are_neither_shown_nor_counted_toward_the_limit(string other)
    {
        Fill(500);
        _users.Set(FakeUsers.Named("shop", "on +@all ~k?0 ~*none %W~k*"));
        _client.Call("AUTH", "shop", FakeUsers.SecretOf("shop"));

        RedisReply replies = Exec(other, "MSET ka 1 ka0 1", "KEYS *", "SCAN 0 COUNT 100 MATCH ka");

        Assert.Equal("k10 k20 k30 k40 k50 k60 k70 k80 k90 ka0", string.Join(' ', Flatten(replies.Items[2])));
        Assert.Empty(replies.Items[3].Items[1].Items);
    }

    [Fact]
    public void Expired_keys_are_not_shown()
    {
        Run(_client, "SET stays 1");
        Run(_client, "SET goes 1 PX 5");
        _node.Clock.UnixTimeMicroseconds += 6_000;

        Assert.Equal("1 stays stays", string.Join(' ', Flatten(Exec("DBSIZE", "KEYS *", "RANDOMKEY"))));
    }

    [Fact]
    public void Patterns_that_take_too_much_work_abort_the_transaction()
    {
        Run(_client, $"SET {new string('a', 40_000)} 1");

        RedisReply reply = Exec(["SET mark 1", .. Enumerable.Repeat($"KEYS *{new string('?', 39_000)}*b", 20)]);

        Assert.Matches($"^ERR KEYS or SCAN would examine too many keys.*{Aborted}$", reply.Text);
        Assert.Equal(0, Run(_client, "EXISTS mark").Number);
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData("FLUSHALL")]
    [InlineData("FLUSHALL\r\n" + Scripted)]
    public void A_changed_watched_key_stops_them(string other)
    {
        _client.Send("WATCH w\r\nSET w 1\r\n");

        Assert.True(Exec("KEYS *", other, "DBSIZE").IsNull);
        Assert.Equal(1, Run(_client, "DBSIZE").Number);
    }

    [Theory]
    [InlineData("SET k 1")]
    [InlineData("SADD k a")]
    public void A_collection_that_is_created_after_a_flush_replaces_the_flushed_key(string before)
    {
        Run(_client, before);

        Assert.Equal("1 1 OK", string.Join(' ', Flatten(Exec("FLUSHDB", "SADD k a", "DBSIZE"))));
        Assert.Equal(["a"], Flatten(Run(_client, "SMEMBERS k")));
    }

    [Fact]
    public void The_limit_of_KEYS_aborts_a_transaction_with_a_script()
    {
        Fill(101);

        Assert.EndsWith(Aborted, Exec("EVAL redis.call(unpack(ARGV)) 0 SET other 1", "KEYS k*", "FLUSHALL").Text, StringComparison.Ordinal);
        Assert.Equal(101, Run(_client, "DBSIZE").Number);
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData(Scripted)]
    public void A_flush_in_a_transaction_is_in_the_audit_log(string other)
    {
        Exec(other, "FLUSHDB");

        Assert.Single(_users.Told, static told => told.Event == "flush");
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData(Scripted)]
    public void A_transaction_flushes_several_databases_and_keeps_the_others(string other)
    {
        string SizeOf(int database) => $"{Exec($"SELECT {database}", "DBSIZE").Items[1].Number}";
        foreach (int database in new[] { 0, 1, 2, 10, 15 })
        {
            Run(_client, $"SELECT {database}");
            Fill(20);
        }

        RedisReply replies = Exec(
            "FLUSHDB", "SELECT 0", other, "FLUSHDB", "SELECT 2", "DBSIZE", "FLUSHDB", "GET k1", "SET k1 new", "SET new 1", "DBSIZE");

        Assert.Equal((20, true, 2), (replies.Items[5].Number, replies.Items[7].IsNull, replies.Items[10].Number));
        Assert.Equal("0 20 2 20 0", string.Join(' ', SizeOf(0), SizeOf(1), SizeOf(2), SizeOf(10), SizeOf(15)));
    }

    [Fact]
    public void A_script_that_exceeds_a_limit_undoes_the_flush_before_it()
    {
        Fill(3);

        Assert.True(Exec("FLUSHALL", "EVAL \"return string.rep('x', 2^31 - 1)\" 0", "DBSIZE").IsError);
        Assert.Equal(3, Run(_client, "DBSIZE").Number);
    }

    private static RedisReply Run(FakeConnection client, string commands)
    {
        var builder = new RedisReplyBuilder();
        ReadOnlySpan<byte> rest = Encoding.Latin1.GetBytes(client.Send(commands + "\r\n"));
        RedisReply? last = null;
        while (builder.TryRead(ref rest, out RedisReply? reply))
        {
            last = reply;
        }

        return last!;
    }

    private static string[] Flatten(RedisReply reply) =>
        reply.Type == RespType.Array ? [.. reply.Items.SelectMany(Flatten).Order(StringComparer.Ordinal)] : [reply.Text ?? "(nil)"];

    private RedisReply Exec(params string[] commands) => Run(_client, $"MULTI\r\n{string.Join("\r\n", commands)}\r\nEXEC");

    private void Fill(int keys) => _client.Call(["MSET", .. Enumerable.Range(0, keys).SelectMany(static i => new[] { $"k{i}", "1" })]);
}
