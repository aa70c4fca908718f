using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>SORT that looks up other keys, while others change them. What it answers is compared with Redis.</summary>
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
    [InlineData(101, "-ERR SORT takes at most 100 GET options without a wildcard\r\n")]
    public void Options_that_only_multiply_the_result_are_limited(int gets, string reply) =>
        Assert.Equal(reply, _client.Send($"SORT l ALPHA{string.Concat(Enumerable.Repeat(" GET #", gets))} STORE l\r\n"));

    [Fact]
    public void Elements_that_change_meanwhile_are_read_anew()
    {
        _client.Feed("SORT l BY w_*\r\n");
        _other.Feed("RPUSH l c\r\n");
        Assert.Equal("*3\r\n$1\r\nc\r\n$1\r\na\r\n$1\r\nb\r\n", _client.Send(""));
    }

    [Fact]
    public void Nothing_is_stored_that_was_not_there_at_one_moment()
    {
        _client.Feed("SORT l BY w_* STORE d\r\n");
        _node.Gate.Deliver(1);
        _other.Feed("SET w_a 3\r\n");
        Assert.Equal(":2\r\n", _client.Send(""));
        Assert.Equal("*2\r\n$1\r\nb\r\n$1\r\na\r\n", _client.Call("LRANGE", "d", "0", "-1"));
        Assert.Equal(2, _node.Gate.Log.Count(request => request.Contains("Call d", StringComparison.Ordinal)));
    }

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
    public void A_key_that_never_rests_is_given_up()
    {
        _client.Feed("SORT l BY w_*\r\n");
        for (int i = 0; i < 400; i++)
        {
            _other.Feed("RPUSH l c\r\n");
            _node.Gate.Deliver(1);
        }

        Assert.Equal("-TRYAGAIN not-applied: the data changed during every attempt to sort it\r\n", _client.Take());
    }

    [Fact]
    public void Later_commands_wait_for_it() =>
        Assert.Equal("+OK\r\n*2\r\n$1\r\nb\r\n$1\r\na\r\n+OK\r\n", _client.Send("SET w_a 5\r\nSORT l BY w_*\r\nSET w_a 1\r\n"));

    [Fact]
    public void In_a_transaction_it_sees_the_earlier_commands_and_not_the_later_ones() => Assert.EndsWith(
        "*3\r\n+OK\r\n*2\r\n$1\r\nb\r\n$1\r\na\r\n+OK\r\n", _client.Send("MULTI\r\nSET w_a 5\r\nSORT l BY w_*\r\nSET w_a 1\r\nEXEC\r\n"));

    [Fact]
    public void Many_values_are_looked_up_in_parts_and_are_still_of_one_moment()
    {
        string[] elements = [.. Enumerable.Range(0, 10_000).Select(i => $"{i:D5}")];
        _client.Call(["RPUSH", "many", .. elements]);
        _client.Feed("SORT many BY w_* ALPHA LIMIT 9999 1\r\n");
        _node.Gate.Deliver(2);
        _other.Feed("SET w_00000 last\r\n");
        Assert.Equal("*1\r\n$5\r\n00000\r\n", _client.Send(""));
    }

    [Fact]
    public void A_value_that_is_created_and_deleted_between_the_parts_gives_no_result_that_never_existed()
    {
        _client.Call(["RPUSH", "many", .. Enumerable.Range(0, 10_000).Select(i => $"{i:D5}")]);
        _client.Feed("SORT many BY w_* ALPHA DESC LIMIT 0 1\r\n");
        _node.Gate.Deliver(1);
        _other.Feed("SET w_00000 y\r\nSET w_09999 x\r\n");
        _node.Gate.Deliver(2);
        _other.Feed("SET w_new z\r\nRPUSH many new\r\nDEL w_00000\r\n");
        Assert.Equal("*1\r\n$3\r\nnew\r\n", _client.Send(""));
    }

    [Fact]
    public void A_key_of_another_type_has_no_value_however_often_it_is_asked()
    {
        Assert.Equal("*4\r\n$-1\r\n$1\r\n1\r\n$-1\r\n$1\r\n2\r\n", _client.Call("SORT", "l", "BY", "w_*", "GET", "w_*->f", "GET", "w_*"));
        Assert.Equal(":4\r\n", _client.Call("SORT", "l", "BY", "w_*", "GET", "w_*->f", "GET", "w_*", "STORE", "d"));
    }

    [Fact]
    public void More_keys_than_sort_can_look_up_are_refused()
    {
        _client.Call(["RPUSH", "many", .. Enumerable.Range(0, 10_000).Select(i => $"{i}")]);
        Assert.Equal(":10000\r\n", _client.Call("SORT", "many", "BY", "w_*", "STORE", "d"));
        Assert.StartsWith("*5\r\n", _client.Call("SORT", "many", "LIMIT", "0", "5", "GET", "w_*"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR SORT can look up at most 100000 values", _client.Send($"SORT many{string.Concat(Enumerable.Repeat(" GET w_*", 11))}\r\n"), StringComparison.Ordinal);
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
