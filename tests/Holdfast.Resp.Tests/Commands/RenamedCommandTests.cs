using System.Buffers;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class RenamedCommandTests : IDisposable
{
    private const string Secret = "b840fc02d524045429941cc15f59e41cb7be6c52";

    private static readonly (string, string)[] Renames =
        [("FLUSHDB", ""), ("CONFIG", Secret), ("strlen", "Len"), ("setex", "put"), ("sort", "order"), ("REPLICAOF", "")];

    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;

    public RenamedCommandTests()
    {
        _node = new FakeNode(access: _users.Access, renames: Renames);
        _client = _node.Connect();
    }

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("FLUSHDB", "-ERR unknown command 'FLUSHDB'")]
    [InlineData("SET a 1\r\nSTRLEN a\r\nPING", "+OK\r\n-ERR unknown command 'STRLEN', with args beginning with: 'a' \r\n+PONG")]
    [InlineData("MULTI\r\nFLUSHDB\r\nEXEC", "-EXECABORT")]
    [InlineData("EVAL \"return redis.call('flushdb')\" 0", "Unknown Redis command called from script")]
    [InlineData("EVAL \"return redis.acl_check_cmd('strlen', 'a')\" 0", "Invalid command passed")]
    [InlineData("CONFIG GET maxmemory", "-ERR unknown command 'CONFIG'")]
    [InlineData("COMMAND INFO flushdb strlen config|get", "*3\r\n$-1\r\n$-1\r\n$-1\r\n")]
    [InlineData("COMMAND LIST FILTERBY PATTERN flush*", "*1\r\n$8\r\nflushall\r\n")]
    [InlineData("COMMAND GETKEYS strlen a", "-ERR Invalid command specified")]
    [InlineData("ACL DRYRUN default flushdb", "-ERR Command 'flushdb' not found")]
    public void The_old_name_is_unknown(string commands, string reply) =>
        Assert.Contains(reply, _client.Send(commands + "\r\n"), StringComparison.Ordinal);

    [Theory]
    [InlineData("SET a abc\r\nLEN a", ":3\r\n")]
    [InlineData("MULTI\r\nSET a abc\r\nlen a\r\nEXEC", "*2\r\n+OK\r\n:3\r\n")]
    [InlineData("SET a abc\r\nEVAL \"return redis.call('len', KEYS[1])\" 1 a", ":3\r\n")]
    [InlineData("MULTI\r\nRPUSH l 1\r\nSET v1 x\r\nORDER l GET v*\r\nEXEC", "*1\r\n$1\r\nx\r\n")]
    [InlineData("PUT a 0 x", "-ERR invalid expire time in 'setex' command")]
    [InlineData(Secret + " GET maxmemory", "maxmemory")]
    [InlineData("COMMAND INFO len", "$6\r\nstrlen\r\n")]
    public void The_new_name_runs_the_command(string commands, string reply) =>
        Assert.Contains(reply, _client.Send(commands + "\r\n"), StringComparison.Ordinal);

    [Fact]
    public void The_list_of_commands_lacks_disabled_ones_and_shows_no_new_name()
    {
        Assert.Equal($":{CommandTable.All.Count - 1}\r\n", _client.Call("COMMAND", "COUNT"));
        Assert.DoesNotContain(Secret, _client.Send("COMMAND\r\nCOMMAND DOCS\r\nCOMMAND LIST\r\nINFO all\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public void Access_rules_use_the_original_name()
    {
        _users.Set(FakeUsers.Named("ada", "on ~* +@all -strlen"));
        _client.Call("AUTH", "ada", FakeUsers.SecretOf("ada"));

        Assert.Equal("-NOPERM User ada has no permissions to run the 'strlen' command\r\n", _client.Call("LEN", "a"));
    }

    [Fact]
    public async Task A_call_over_HTTP_has_the_same_names()
    {
        var calls = new RespCalls(new RespOptions().ForCalls(), _node.Server, "localhost:8000", static work => work());
        Login login = _users.Access.Begin(new Caller("127.0.0.1:5000", IsLocal: true, "http"));
        byte[] commands = Encoding.ASCII.GetBytes(FakeConnection.Encode("flushdb"));

        ReadOnlyMemory<byte> reply = await calls.CarryOutAsync(login, commands, 0, isTransaction: false, 0, CancellationToken.None);
        Assert.StartsWith("-ERR unknown command 'flushdb'", Encoding.ASCII.GetString(reply.Span), StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_runs_a_forwarded_script_only_if_it_has_the_names_of_the_caller()
    {
        FakeNode Node((string, string)[] renames) => new(access: _users.Access, renames: renames);

        Assert.True(IsForwarded(_node, Node([.. Enumerable.Reverse(Renames)])));
        Assert.False(IsForwarded(_node, Node(Renames[1..])));
        Assert.False(IsForwarded(_node, Node([])));
        Assert.False(IsForwarded(Node([]), _node));
    }

    [Theory]
    [InlineData("flushal", "")]
    [InlineData("config|set", "")]
    [InlineData("clear", "")]
    [InlineData("flushdb", "")]
    [InlineData("get", "SET")]
    [InlineData("get", "g\u00e9t")]
    public void A_rename_that_would_have_no_effect_or_hide_another_command_is_refused(string name, string newName) =>
        Assert.Throws<FormatException>(() => OfferedCommands.CheckRenames([.. Renames, (name, newName)]));

    private static bool IsForwarded(FakeNode caller, FakeNode leader)
    {
        var call = new ArrayBufferWriter<byte>();
        caller.Gate.ChangeProgram = program =>
        {
            Assert.True(((IPortableProgram)program).TryWriteCall(call, withSource: true));
            return program;
        };
        using FakeConnection client = caller.Connect();
        client.Call("EVAL", "return 1", "1", "a");
        return leader.Server.ScriptLoader.Load(call.WrittenSpan, []) is not null;
    }
}
