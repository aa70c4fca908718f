using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Tests.Conformance;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>What streams do that can't be compared with Redis byte by byte: times, waiting, and Holdfast's own bounds.</summary>
public sealed class StreamCommandTests : IDisposable
{
    private const string NoGroup = "-NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option\r\n";
    private const string Entry = "*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n2-0\r\n*2\r\n$1\r\na\r\n$1\r\nb\r\n";

    private readonly FakeCluster _cluster = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly FakeConnection _other;

    public StreamCommandTests()
    {
        _node = new FakeNode(cluster: _cluster);
        (_client, _other) = (_node.Connect(), _node.Connect());
    }

    public void Dispose()
    {
        _client.Dispose();
        _other.Dispose();
    }

    /// <summary>Logs hold these bytes: never change the expectations.</summary>
    [Theory]
    [InlineData(null, "05 05 04030201")]
    [InlineData(9L, "0D 05 0900000000000000 04030201")]
    public void The_bytes_of_a_delivery_with_a_byte_limit_are_frozen(long? minIdleMs, string options)
    {
        var query = new StreamQuery([[.. "s"u8]], [[.. ">"u8]], [.. "g"u8], [.. "c"u8], Count: 7, StreamReadOptions.NoAck)
        {
            MinIdleMs = minIdleMs,
        };

        Assert.Equal(
            $"D300 0000 0100 06000000 0173 0167 0163 0137 {options} 013E".Replace(" ", "", StringComparison.Ordinal),
            Convert.ToHexString(query.Within(bytes: 0x01020304, streams: 1).Read(0).ToRequest().Value));
    }

    [Fact]
    public void An_id_is_the_time_and_never_goes_back()
    {
        Assert.Equal("$15\r\n1700000000123-0\r\n$15\r\n1700000000123-1\r\n", _client.Send("XADD s * a b\r\nXADD s * a b\r\n"));
        _node.Clock.UnixTimeMicroseconds += 2_000;
        Assert.Equal("$15\r\n1700000000125-0\r\n", _client.Send("XADD s * a b\r\n"));
        Assert.Equal("+OK\r\n$15\r\n1800000000000-8\r\n", _client.Send("XSETID s 1800000000000-7\r\nXADD s * a b\r\n"));
    }

    [Fact]
    public void Pending_entries_grow_idle_while_nobody_writes()
    {
        _client.Send("XADD s 1 a b\r\nXGROUP CREATE s g 0\r\nXREADGROUP GROUP g c STREAMS s >\r\n");
        _node.Clock.UnixTimeMicroseconds += 300_000;
        Assert.Equal("*1\r\n*4\r\n$3\r\n1-0\r\n$1\r\nc\r\n:300\r\n:1\r\n", _client.Send("XPENDING s g - + 1\r\n"));
        Assert.EndsWith("idle\r\n:300\r\n$8\r\ninactive\r\n:300\r\n", _client.Send("XINFO CONSUMERS s g\r\n"), StringComparison.Ordinal);
        Assert.Equal("*0\r\n*1\r\n$3\r\n1-0\r\n", _client.Send("XCLAIM s g d 301 1 JUSTID\r\nXCLAIM s g d 300 1 JUSTID\r\n"));
    }

    [Theory]
    [InlineData("XREAD BLOCK 0 STREAMS r s $ $")]
    [InlineData("XREADGROUP GROUP g c BLOCK 0 STREAMS r s > >")]
    public void A_blocked_reader_gets_what_is_added_and_then_goes_on(string command)
    {
        _other.Send("XADD s 1 a b\r\nXGROUP CREATE s g $\r\nXGROUP CREATE r g $ MKSTREAM\r\n");
        Assert.Equal("", _client.Send(command + "\r\nPING\r\n"));
        Assert.True(_client.Session.IsBlocked);
        _other.Send("XADD s 2 a b\r\n");
        Assert.Equal(Entry + "+PONG\r\n", _client.Send(""));
        Assert.Equal(0, _node.Gate.Waiters.Count);
    }

    [Fact]
    public void A_consumer_that_was_too_slow_waits_on_until_its_time_is_over()
    {
        _client.Send("XGROUP CREATE s g $ MKSTREAM\r\nXREADGROUP GROUP g c BLOCK 1500 STREAMS s >\r\n");
        Assert.EndsWith(Entry, _other.Send("MULTI\r\nXADD s 2 a b\r\nXREADGROUP GROUP g d STREAMS s >\r\nEXEC\r\n"), StringComparison.Ordinal);
        Assert.Equal("", _client.Send(""));
        _node.Clock.MonotonicMs += 1_500;
        _node.Clock.UnixTimeMicroseconds += 1_600_000;
        Assert.Equal("*-1\r\n", _client.Send(""));
    }

    [Theory]
    [InlineData("DEL s", NoGroup)]
    [InlineData("SET s text", "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n")]
    [InlineData("MULTI\r\nXGROUP DESTROY s g\r\nXADD s 2 a b\r\nEXEC", NoGroup)]
    public void A_blocked_consumer_hears_that_its_stream_or_group_has_gone(string change, string expected)
    {
        _client.Send("XGROUP CREATE s g $ MKSTREAM\r\nXREADGROUP GROUP g c BLOCK 0 STREAMS s >\r\n");
        _other.Send(change + "\r\n");
        Assert.Equal(expected, _client.Send(""));
    }

    [Fact]
    public void A_blocked_reader_without_a_group_outlasts_another_type()
    {
        _client.Send("XREAD BLOCK 0 STREAMS s $\r\n");
        _other.Send("SET s text\r\n");
        Assert.Equal("", _client.Send(""));
        _other.Send("DEL s\r\nXADD s 2 a b\r\n");
        Assert.Equal(Entry, _client.Send(""));
    }

    [Theory]
    [InlineData("XTRIM s MAXLEN 1")]
    [InlineData("XADD s MAXLEN 1 * a b")]
    [InlineData("MULTI\r\nXTRIM s MAXLEN 1\r\nEXEC")]
    [InlineData("MULTI\r\nXTRIM s MINID 20 DELREF\r\nEXEC")]
    [InlineData("EVAL \"redis.call('XADD', KEYS[1], 'MAXLEN', 1, '*', 'a', 'b')\" 1 s")]
    public void A_trim_removes_all_entries_at_once_however_large_they_are(string commands)
    {
        Fill(entries: 20, bytes: 1 << 20);
        _client.Send($"{commands}\r\n");
        Assert.Equal(":1\r\n", _client.Send("XLEN s\r\n"));
    }

    [Fact]
    public void A_trim_with_ACKED_passes_any_number_of_pending_entries()
    {
        const int Pending = 30_000;
        _client.Send("EVAL \"for i = 1, 30002 do redis.call('XADD', KEYS[1], i, 'a', 'b') end\" 1 s\r\nXGROUP CREATE s g 0\r\n");
        _client.Send(string.Concat(Enumerable.Repeat("XREADGROUP GROUP g c STREAMS s >\r\n", 4)));
        _client.Send($"XACK s g {Pending + 1} {Pending + 2}\r\n");
        Assert.Equal($":2\r\n:{Pending}\r\n", _client.Send("XTRIM s MAXLEN 0 ACKED\r\nXLEN s\r\n"));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_group_read_whose_stream_names_are_too_long_for_one_call_returns_all_streams()
    {
        FakeNode node = new(partitions: 1);
        using FakeConnection client = node.Connect();
        string[] keys = [.. Enumerable.Range(0, 500).Select(static i => $"{i}".PadRight(40_000, 'k'))];
        foreach (string key in keys)
        {
            client.Call("XGROUP", "CREATE", key, "g", "0", "MKSTREAM");
            client.Call("XADD", key, "1", "a", new string('v', 32_000));
        }

        string[] read = ["XREADGROUP", "GROUP", "g", "c", "STREAMS", .. keys, .. keys.Select(static _ => ">")];
        Assert.StartsWith("*500\r\n", client.Call(read), StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_gets_all_entries_that_a_reply_holds()
    {
        Fill(entries: 3, bytes: 7 << 20);
        _client.Send("XGROUP CREATE s g 0\r\n");
        Assert.StartsWith("*1\r\n*2\r\n$1\r\ns\r\n*3\r\n", _client.Send("XREADGROUP GROUP g c STREAMS s >\r\n"), StringComparison.Ordinal);
        Assert.StartsWith("*3\r\n$3\r\n0-0\r\n*3\r\n", _client.Send("XAUTOCLAIM s g d 0 0\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public void Below_level_19_a_group_gets_at_most_16_MiB()
    {
        _node.Gate.Level = FeatureLevels.WholeStreamReads - 1;
        _cluster.Current = _cluster.Current with { FeatureLevel = new FeatureLevelView(_node.Gate.Level, FeatureLevels.Newest, []) };
        Fill(entries: 3, bytes: 7 << 20);
        _client.Send("XGROUP CREATE s g 0\r\n");
        Assert.StartsWith("*1\r\n*2\r\n$1\r\ns\r\n*2\r\n", _client.Send("XREADGROUP GROUP g c STREAMS s >\r\n"), StringComparison.Ordinal);
        Assert.StartsWith("*4\r\n:2\r\n", _client.Send("XPENDING s g\r\n"), StringComparison.Ordinal);
        Assert.StartsWith("*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n3-0\r\n", _client.Send("XREADGROUP GROUP g c STREAMS s >\r\n"), StringComparison.Ordinal);
        Assert.StartsWith("*3\r\n$3\r\n3-0\r\n*2\r\n", _client.Send("XAUTOCLAIM s g d 0 0\r\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("XGROUP CREATE s NAME 0")]
    [InlineData("XGROUP CREATECONSUMER s g NAME")]
    [InlineData("XREADGROUP GROUP g NAME STREAMS s >")]
    [InlineData("XCLAIM s g NAME 0 1 FORCE")]
    public void A_name_has_at_most_1024_bytes(string command)
    {
        _client.Send("XADD s 1 a b\r\nXGROUP CREATE s g 0\r\n");
        string With(int length) => command.Replace("NAME", new string('n', length), StringComparison.Ordinal) + "\r\n";
        Assert.Equal("-ERR the name of a group or consumer must not be longer than 1024 bytes (value-too-large)\r\n",
            _client.Send(With(1025)));
        Assert.NotEqual('-', _client.Send(With(1024))[0]);
    }

    [Fact]
    public void A_group_of_redis_6_gets_the_count_of_entries_read_that_redis_7_estimates()
    {
        // No entries, the last ID 5-0, and a group that has read up to it.
        byte[] dump = OldDumps.Dump(type: 15, [0, 0, 5, 0, 1, 1, (byte)'g', 5, 0, 0, 0], version: 9);
        Assert.Equal("+OK\r\n", _client.Call("RESTORE", "s", "0", Encoding.Latin1.GetString(dump)));
        Assert.Contains("entries-read\r\n:0\r\n", _client.Send("XINFO GROUPS s\r\n"), StringComparison.Ordinal);
    }

    private void Fill(int entries, int bytes)
    {
        string value = new('v', bytes);
        for (int id = 1; id <= entries; id++)
        {
            _client.Call("XADD", "s", $"{id}-0", "f", value);
        }
    }
}
