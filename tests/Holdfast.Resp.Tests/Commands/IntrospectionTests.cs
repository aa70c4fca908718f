using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>What Redis tells of keys and of itself, where its answer can't be ours.</summary>
public sealed class IntrospectionTests : IDisposable
{
    private readonly FakeNode _node = new();
    private readonly FakeConnection _client;

    public IntrospectionTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public void Every_key_is_a_random_key_sooner_or_later()
    {
        string[] keys = [.. Enumerable.Range(0, 40).Select(i => $"key{i}")];
        foreach (string key in keys)
        {
            _client.Call("SET", key, "1");
        }

        HashSet<string> drawn = [];
        for (int i = 0; drawn.Count < keys.Length; i++)
        {
            Assert.True(i < 20_000, "keys that are never drawn: " + string.Join(' ', keys.Except(drawn)));
            string reply = _client.Call("RANDOMKEY");
            drawn.Add(reply.Split("\r\n")[1]);
        }

        Assert.Equal(keys.Order(), drawn.Order());
    }

    [Fact]
    public void A_random_key_is_chosen_from_a_short_page()
    {
        _client.Call(["MSET", .. Enumerable.Range(0, 4_000).SelectMany(static i => new[] { $"key{i}", "1" })]);

        for (int i = 0; i < 100; i++)
        {
            Assert.Contains("key", _client.Call("RANDOMKEY"), StringComparison.Ordinal);
        }

        Assert.InRange(_node.Gate.ScannedBytes / 100, 1, 1_000);
    }

    [Fact]
    public void A_random_key_is_found_in_whichever_partition_the_only_one_is()
    {
        for (int i = 0; i < 30; i++)
        {
            _client.Call("SET", $"only{i}", "1");
            Assert.Equal($"${$"only{i}".Length}\r\nonly{i}\r\n", _client.Call("RANDOMKEY"));
            _client.Call("DEL", $"only{i}");
        }
    }

    [Fact]
    public void The_memory_of_a_key_grows_with_its_value()
    {
        _client.Call("SET", "k", "12345");
        Assert.Equal(":68\r\n", _client.Call("MEMORY", "USAGE", "k"));
        _client.Call("SET", "k", new string('x', 1_000));
        Assert.Equal(":1063\r\n", _client.Call("MEMORY", "USAGE", "k", "SAMPLES", "0"));
    }

    [Theory]
    [InlineData("FREQ")]
    [InlineData("IDLETIME")]
    public void Uses_of_keys_are_the_same_in_a_transaction(string subcommand)
    {
        _client.Call("SET", "k", "v");
        string outside = _client.Call("OBJECT", subcommand, "k");
        _client.Call("MULTI");
        _client.Call("OBJECT", subcommand, "k");
        Assert.Equal("*1\r\n" + outside, _client.Call("EXEC"));
    }

    [Fact]
    public void Slow_commands_are_logged_with_their_key_and_their_client()
    {
        _client.Call("CLIENT", "SETNAME", "me");
        Slowly("SET", "key", "value", "EX", "10");
        Slowly("GET", new string('k', 100));
        _client.Call("GET", "quick");
        Assert.Equal(":2\r\n", _client.Call("SLOWLOG", "LEN"));

        string log = _client.Call("SLOWLOG", "GET");
        string from = "$14\r\n127.0.0.1:5000\r\n$2\r\nme\r\n";
        string first = $"*6\r\n:1\r\n:1700000000\r\n:20000\r\n*2\r\n$3\r\nget\r\n$59\r\n{new string('k', 40)}... (60 more bytes)\r\n{from}";
        string second = $"*6\r\n:0\r\n:1700000000\r\n:20000\r\n*3\r\n$3\r\nset\r\n$3\r\nkey\r\n$22\r\n... (3 more arguments)\r\n{from}";
        Assert.Equal("*2\r\n" + first + second, log);
        Assert.Equal("*1\r\n" + first, _client.Call("SLOWLOG", "GET", "1"));

        Assert.Equal("+OK\r\n", _client.Call("SLOWLOG", "RESET"));
        Assert.Equal("*0\r\n", _client.Call("SLOWLOG", "GET", "-1"));
    }

    [Fact]
    public void The_log_of_slow_commands_keeps_the_last_ones()
    {
        for (int i = 0; i < 130; i++)
        {
            Slowly("GET", "k");
        }

        Assert.Equal(":128\r\n", _client.Call("SLOWLOG", "LEN"));
        Assert.StartsWith("*128\r\n*6\r\n:129\r\n", _client.Call("SLOWLOG", "GET", "-1"));
    }

    private void Slowly(params string[] command)
    {
        _client.Feed(FakeConnection.Encode(command));
        _node.Clock.MonotonicMs += 20;
        _node.Gate.DeliverAll();
        _client.Take();
    }
}
