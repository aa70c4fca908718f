using Holdfast.Api;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>SORT that looks up other keys. The conformance tests compare its replies with those of Redis.</summary>
public sealed class SortCommandTests
{
    private readonly FakeNode _node = new(partitions: 4);
    private readonly FakeConnection _client;
    private readonly FakeConnection _other;

    public SortCommandTests()
    {
        (_client, _other) = (_node.Connect(), _node.Connect());
        _other.Call("RPUSH", "l", "a", "b");
        _other.Call("MSET", "w_a", "1", "w_b", "2", "w_c", "0");
    }

    [Theory]
    [InlineData(100, ":200\r\n")]
    [InlineData(101, ":202\r\n")]
    public void Any_number_of_options_may_multiply_the_result(int gets, string reply) =>
        Assert.Equal(reply, _client.Send($"SORT l ALPHA{string.Concat(Enumerable.Repeat(" GET #", gets))} STORE l\r\n"));

    [Fact]
    public void Other_keys_are_those_of_the_same_database()
    {
        Assert.Equal("+OK\r\n", _client.Call("SELECT", "3"));
        _client.Call("RPUSH", "l", "a", "b");
        _client.Call("SET", "w_a", "3");
        _client.Call("HSET", "h_a", "f", "here");
        Assert.Equal("*4\r\n$-1\r\n$-1\r\n$1\r\n3\r\n$4\r\nhere\r\n", _client.Send("SORT l BY w_* GET w_* GET h_*->f\r\n"));
        Assert.Equal(":4\r\n", _client.Send("SORT l BY w_* GET w_* GET h_*->f STORE d\r\n"));
        Assert.Equal(":1\r\n", _client.Call("EXISTS", "d"));
        Assert.Equal("+OK\r\n", _client.Call("SELECT", "0"));
        Assert.Equal(":0\r\n", _client.Call("EXISTS", "d"));
    }

    [Fact]
    public void Later_commands_wait_for_it() =>
        Assert.Equal("+OK\r\n*2\r\n$1\r\nb\r\n$1\r\na\r\n+OK\r\n", _client.Send("SET w_a 5\r\nSORT l BY w_*\r\nSET w_a 1\r\n"));

    [Fact]
    public void In_a_transaction_it_sees_the_earlier_commands_and_not_the_later_ones() => Assert.EndsWith(
        "*3\r\n+OK\r\n*2\r\n$1\r\nb\r\n$1\r\na\r\n+OK\r\n", _client.Send("MULTI\r\nSET w_a 5\r\nSORT l BY w_*\r\nSET w_a 1\r\nEXEC\r\n"));

    [Theory]
    [InlineData("RPUSH")]
    [InlineData("SADD")]
    [InlineData("ZADD")]
    public void A_key_of_several_pages_is_sorted_whole(string add)
    {
        string[] elements = [.. Enumerable.Range(0, 9_000).Select(static i => $"{i * 7_919 % 9_000}")];
        _client.Call([add, "many", .. add == "ZADD" ? elements.SelectMany(static element => new[] { "0", element }) : elements]);

        Assert.Equal(":9000\r\n", _client.Call("SORT", "many", "BY", "absent_*", "ALPHA", "STORE", "d"));
        Assert.Equal(":18000\r\n", _client.Call("SORT", "many", "DESC", "GET", "#", "GET", "w_*", "STORE", "d"));

        string[] expected = [.. Enumerable.Range(0, 9_000).Reverse().Select(static i => $"${$"{i}".Length}\r\n{i}\r\n$0\r\n\r\n")];
        Assert.Equal($"*18000\r\n{string.Concat(expected)}", _client.Call("LRANGE", "d", "0", "-1"));
    }

    [Fact]
    public void The_number_of_elements_is_not_limited_with_patterns()
    {
        foreach (string[] elements in Enumerable.Repeat("b", SortedElements.MaxCount).Append("a").Chunk(50_000))
        {
            _client.Call(["RPUSH", "many", .. elements]);
        }

        Assert.Equal("*1\r\n$1\r\na\r\n", _client.Call("SORT", "many", "BY", "w_*", "LIMIT", "0", "1"));
    }

    [Theory]
    [InlineData("LIMIT 199999 5", "*2\r\n$1\r\nb\r\n$1\r\na\r\n")]
    [InlineData("DESC LIMIT 0 2 GET w_*", "*2\r\n$1\r\n1\r\n$1\r\n2\r\n")]
    public void Without_sorting_it_reads_only_the_elements_that_it_returns(string options, string reply)
    {
        // All elements would exceed this memory limit.
        using FakeConnection client = new FakeNode(scriptLimits: new ScriptLimits { MemoryBytes = 100_000 }).Connect();
        client.Call("MSET", "w_a", "1", "w_b", "2");
        foreach (string[] elements in Enumerable.Repeat("b", SortedElements.MaxCount).Append("a").Chunk(50_000))
        {
            client.Call(["RPUSH", "many", .. elements]);
        }

        Assert.Equal(reply, client.Send($"SORT many BY nosort {options}\r\n"));
    }

    [Fact]
    public void A_script_gets_the_same_replies()
    {
        Assert.Equal(
            "*2\r\n$1\r\n2\r\n$1\r\n1\r\n", _client.Call("EVAL", "return redis.call('SORT','l','BY','w_*','DESC','GET','w_*')", "0"));
        Assert.StartsWith("-WRONGTYPE", _client.Call("EVAL", "return redis.pcall('SORT','w_a','BY','w_*')", "0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("s", "", "a b c")]
    [InlineData("s", ",'DESC','LIMIT',1,2", "b a")]
    [InlineData("s", ",'GET','w_*'", "1 2 0")]
    [InlineData("list", "", "c a b")]
    public void A_script_gets_an_unsorted_set_in_alphabetical_order(string key, string options, string expected)
    {
        _client.Call("SADD", "s", "c", "a", "b");
        _client.Call("RPUSH", "list", "c", "a", "b");
        string script = $"return table.concat(redis.call('SORT',KEYS[1],'BY','nosort'{options}), ' ')";

        Assert.Equal($"${expected.Length}\r\n{expected}\r\n", _client.Call("EVAL", script, "1", key));
    }

    [Fact]
    public void A_key_of_another_type_has_no_value_however_often_it_is_asked()
    {
        Assert.Equal("*4\r\n$-1\r\n$1\r\n1\r\n$-1\r\n$1\r\n2\r\n", _client.Call("SORT", "l", "BY", "w_*", "GET", "w_*->f", "GET", "w_*"));
        Assert.Equal(":4\r\n", _client.Call("SORT", "l", "BY", "w_*", "GET", "w_*->f", "GET", "w_*", "STORE", "d"));
    }

    [Theory]
    [InlineData("SORT many BY w_* STORE d")]
    [InlineData("EVAL \"redis.call('SET','d',1) redis.pcall('SORT','many','BY','w_*')\" 0")]
    public void Above_the_memory_limit_of_scripts_it_fails_without_effect(string command)
    {
        var node = new FakeNode(scriptLimits: new ScriptLimits { MemoryBytes = 200_000 });
        using FakeConnection client = node.Connect();
        client.Call(["RPUSH", "many", .. Enumerable.Range(0, 2_000).Select(static i => $"{i}")]);

        Assert.Contains("exceeded its memory limit of 200000 bytes", client.Send(command + "\r\n"), StringComparison.Ordinal);
        Assert.Equal(":0\r\n", client.Call("EXISTS", "d"));
        Assert.Equal(0, node.Server.Budget.Scripts.UsedBytes);
    }

    [Theory]
    [InlineData("SORT l BY w_*", "BY")]
    [InlineData("SORT l GET w_*", "GET")]
    [InlineData("SORT_RO l BY w_* GET w_*", "BY")]
    public void On_the_cluster_port_and_for_users_with_few_keys_it_is_denied_in_redis_words(string command, string option)
    {
        FakeShards shards = new();
        shards.Leaders.AsSpan().Clear();
        using FakeConnection cluster = new FakeNode(4, shards, shards).Connect(new RespOptions { Cluster = true });
        Assert.Equal($"-ERR {option} option of SORT denied in Cluster mode.\r\n", cluster.Send(command + "\r\n"));

        var users = new FakeUsers();
        users.Set(FakeUsers.Named("ada", "on +@all ~l"));
        using FakeConnection ada = new FakeNode(access: users.Access).Connect();
        Assert.Equal("+OK\r\n", ada.Call("auth", "ada", FakeUsers.SecretOf("ada")));
        Assert.Equal($"-ERR {option} option of SORT denied due to insufficient ACL permissions.\r\n", ada.Send(command + "\r\n"));
        Assert.StartsWith("-NOPERM", ada.Call("SORT", "l", "STORE", "d"), StringComparison.Ordinal);
    }
}
