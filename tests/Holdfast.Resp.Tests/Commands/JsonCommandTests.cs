using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>How the JSON commands work with partitions, databases, transactions, scripts and the other features of a connection.</summary>
public sealed class JsonCommandTests : IDisposable
{
    private const string Script = "EVAL \"return redis.pcall(unpack(ARGV))\" 0 ";
    private const string WrongCount = "-ERR wrong number of arguments for 'json.mset' command";

    private readonly FakeShards _shards = new();
    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;

    public JsonCommandTests()
    {
        _node = new FakeNode(4, routes: _shards, access: _users.Access);
        _client = _node.Connect();
    }

    /// <summary>The prefix and suffix of a command, and the prefix of its reply.</summary>
    public static TheoryData<string, string, string> Ways => new()
    {
        { "", "", "" },
        { "MULTI;", ";EXEC", "+OK +QUEUED *1 " },
        { "MULTI;EVAL \"return 7\" 0;", ";EXEC", "+OK +QUEUED +QUEUED *2 :7 " },
        { Script, "", "" },
    };

    public void Dispose() => _client.Dispose();

    [Theory]
    [MemberData(nameof(Ways))]
    public void Keys_of_several_partitions_are_written_and_read_in_each_database(string before, string after, string head)
    {
        foreach (int database in (int[])[0, 3])
        {
            Assert.Equal("+OK :0 +OK", Run($"SELECT {database};DBSIZE;SET text 1"));
            Assert.Equal(head + "+OK", Run($"{before}JSON.MSET <0> $ [0] <1> $ [1] <2> $ [2] <0> $[0] 9{after}"));
            Assert.Equal(head + "*6 [1] [9] $-1 $-1 [2] [1]", Run($"{before}JSON.MGET <1> <0> <3> text <2> <1> $[0]{after}"));
            Assert.Equal(head + "*1 2", Run($"{before}JSON.MGET <2> [0]{after}"));
            Assert.Matches(":[1-9][0-9]*$", Run($"{before}JSON.DEBUG MEMORY <2>{after}"));
            Assert.Equal(head + Run("JSON.GET <0> $["), Run($"{before}JSON.MGET <0> <1> $[{after}"));
            Assert.Equal(":4", Run("DBSIZE"));
        }
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public void A_failed_mset_changes_no_key(string before, string after, string head)
    {
        Run("JSON.SET <0> $ 1;SET <2> text");
        foreach ((string rest, string error) in ((string, string)[])
            [("<1>", WrongCount), ("<1> $", WrongCount), ("<0> $", WrongCount), ("<1> $ [", "-"), ("<1> $.a 1", "-"), ("<2> $ 1", "-")])
        {
            Assert.StartsWith(head + error, Run($"{before}JSON.MSET <0> $ 2 {rest}{after}"), StringComparison.Ordinal);
            Assert.Equal("1 :2", Run("JSON.GET <0>;DBSIZE"));
        }
    }

    [Theory]
    [InlineData("JSON.TYPE k $[0]", "*1 integer", "*1 *1 integer")]
    [InlineData("JSON.TYPE k", "array", "*1 array")]
    [InlineData("JSON.NUMINCRBY k $[*] 0", "[1,2.5,null]", "*3 :1 ,2.5 _", "*2 :1 ,2.5")]
    [InlineData("JSON.NUMMULTBY k [0] 1", "1", "*1 :1")]
    [InlineData("JSON.RESP k", "*4 +[ :1 2.5 +true", "*4 +[ :1 ,2.5 +true")]
    [InlineData("JSON.MGET k <0> <1> $[0]", "*3 [1] $-1 $-1", "*3 [1] _ _", "*1 [1]")]
    public void A_reply_has_the_shape_of_the_callers_protocol(string command, string resp2, string resp3, string? upToNull = null)
    {
        Run("JSON.SET k $ [1,2.5,true]");
        Assert.Equal(resp2, Run(command));
        Run("HELLO 3");
        Assert.Equal(resp3, Run(command));
        Assert.Equal("+OK +QUEUED *1 " + resp3, Run($"MULTI;{command};EXEC"));
        Assert.Equal("+OK +QUEUED +QUEUED *2 :7 " + resp3, Run($"MULTI;EVAL \"return 7\" 0;{command};EXEC"));

        // As in Redis, the null of RESP3 becomes nil, which ends a Lua array.
        Assert.Equal(upToNull ?? resp3, Run("EVAL \"redis.setresp(3) return redis.call(unpack(ARGV))\" 0 " + command));
        Assert.Equal(resp2.Replace("$-1", "_", StringComparison.Ordinal), Run(Script + command));
    }

    [Theory]
    [InlineData("JSON.GET <1> $")]
    [InlineData("JSON.MGET <0> <1> $")]
    public void A_read_tracks_its_keys_and_not_its_path(string read)
    {
        using FakeConnection writer = _node.Connect();
        Run($"JSON.SET <1> $ [];HELLO 3;CLIENT TRACKING ON;{read}");
        Run("SET $ 1;JSON.MSET <1> $ 1 <2> $ 2", writer);
        Assert.Equal($">2 invalidate *1 {_shards.KeyIn(1)}", Run(""));
    }

    [Fact]
    public void The_cluster_port_routes_by_the_keys_alone()
    {
        using FakeConnection client = new FakeNode(4, _shards, _shards).Connect(new RespOptions { Cluster = true });
        Assert.Equal("+OK *2 [1] [2]", Run("JSON.MSET {<0>}a $ 1 {<0>}b $ 2;JSON.MGET {<0>}a {<0>}b $", client));
        Assert.StartsWith("-CROSSSLOT", Run("JSON.MSET <0> $ 1 <3> $ 2", client), StringComparison.Ordinal);
        Assert.StartsWith("-CROSSSLOT", Run("JSON.MGET <0> <3> $", client), StringComparison.Ordinal);
        Assert.StartsWith("-MOVED", Run("JSON.DEBUG MEMORY <1>", client), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Kd", "json.set json.del")]
    [InlineData("KA", "json.set json.del del")]
    [InlineData("K$lshzt", "")]
    public void Events_have_the_class_of_modules(string classes, string events)
    {
        using FakeConnection writer = _node.Connect();
        Run($"SET start 1;CONFIG SET notify-keyspace-events {classes};SUBSCRIBE __keyspace@0__:k");
        Run("JSON.SET k $ 1;JSON.DEL k", writer);
        Assert.Equal(events, Run("").Replace("*3 message __keyspace@0__:k ", "", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("~a* +@json", "JSON.MSET a $ 1 ab $ 2;JSON.MGET a ab $;GET a", "+OK *2 [1] [2] -NOPERM")]
    [InlineData("~a* +@json", "JSON.MSET a $ 1 b $ 2", "-NOPERM")]
    [InlineData("~a* +@json", "JSON.MGET a b $", "-NOPERM")]
    [InlineData("%W~* +@json", "JSON.SET a $ 1", "-NOPERM")]
    [InlineData("~* +@all -@json", "GET a;JSON.DEBUG MEMORY a", "$-1 -NOPERM")]
    [InlineData("~* +json.forget +json.debug|memory", "JSON.FORGET a;JSON.DEBUG MEMORY a;JSON.DEL a", ":0 :0 -NOPERM")]
    public void Rules_cover_the_commands_and_all_their_keys(string rules, string commands, string replies)
    {
        _users.Set(FakeUsers.Named("ada", "on " + rules));
        _client.Call("AUTH", "ada", FakeUsers.SecretOf("ada"));
        Assert.StartsWith(replies, Run(commands), StringComparison.Ordinal);
    }

    [Fact]
    public void Commands_can_be_renamed_and_disabled()
    {
        using FakeConnection client = new FakeNode(renames: [("JSON.SET", "put"), ("JSON.DEL", ""), ("JSON.DEBUG", "inspect")]).Connect();
        Assert.StartsWith(
            "+OK :1 :0 -ERR unknown command", Run("PUT k $ 1;JSON.FORGET k;INSPECT MEMORY k;JSON.DEL k", client), StringComparison.Ordinal);
    }

    [Fact]
    public void Clients_can_detect_the_module()
    {
        const string Details = "api=1,filters=0,usedby=[],using=[],options=[]";
        Assert.Equal(Modules("*8"), _client.Call("MODULE", "LIST"));
        Assert.Equal($"# Modules module:name=ReJSON,ver=80001,{Details} module:name=search,ver=80002,{Details}", Run("INFO modules"));
        Assert.Equal(Run("COMMAND LIST FILTERBY PATTERN json.*"), Run("COMMAND LIST FILTERBY MODULE ReJSON"));
        Assert.Equal(Run("COMMAND LIST FILTERBY PATTERN ft.*"), Run("COMMAND LIST FILTERBY MODULE search"));
        Assert.Equal("*0", Run("COMMAND LIST FILTERBY MODULE other"));
        Assert.Matches(@"^\*23 keyspace .* scripting json search \*26( json\.\S+)+$", Run("ACL CAT;ACL CAT json"));
        Assert.EndsWith("modules\r\n" + Modules("%4"), _client.Call("HELLO", "3"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n+QUEUED\r\n*1\r\n" + Modules("%4"), _client.Send("MULTI\r\nMODULE LIST\r\nEXEC\r\n"));
    }

    /// <summary>The list of modules, with the header of a map in RESP2 or RESP3.</summary>
    internal static string Modules(string map) =>
        $"*2\r\n{map}\r\n$4\r\nname\r\n$6\r\nReJSON\r\n$3\r\nver\r\n:80001\r\n$4\r\npath\r\n$0\r\n\r\n$4\r\nargs\r\n*0\r\n"
        + $"{map}\r\n$4\r\nname\r\n$6\r\nsearch\r\n$3\r\nver\r\n:80002\r\n$4\r\npath\r\n$0\r\n\r\n$4\r\nargs\r\n*0\r\n";

    // <N> stands for a key of partition N. The replies lack the lengths of strings.
    private string Run(string commands, FakeConnection? client = null)
    {
        string lines = Enumerable.Range(0, 4).Aggregate(
            commands.Replace(";", "\r\n", StringComparison.Ordinal),
            (text, partition) => text.Replace($"<{partition}>", _shards.KeyIn((uint)partition), StringComparison.Ordinal));
        string[] replies = (client ?? _client).Send(lines + "\r\n").Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
        return string.Join(' ', replies.Where(line => line is not ['$', not '-', ..]));
    }
}
