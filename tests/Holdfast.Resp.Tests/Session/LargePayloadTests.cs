using System.Text;
using Holdfast.Access;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>The large payloads of DUMP and RESTORE are converted outside the event loop.</summary>
public sealed class LargePayloadTests : IDisposable
{
    private readonly FakeWorker _worker = new() { IsFull = true };
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly string _dump;

    public LargePayloadTests()
    {
        _node = new FakeNode(computeWorker: _worker);
        _client = _node.Connect();
        _client.Call(["RPUSH", "list", .. Enumerable.Range(0, 50).Select(static i => $"{i}".PadLeft(100_000))]);
        _dump = _client.Call("DUMP", "list");
        _worker.IsFull = false;
    }

    private string Payload => _dump[(_dump.IndexOf('\n', StringComparison.Ordinal) + 1)..^2];

    public void Dispose() => _client.Dispose();

    [Fact]
    public void Later_replies_wait_for_a_dump()
    {
        Assert.Equal(":50\r\n", _client.Send("LLEN list\r\nDUMP list\r\nDEL list\r\n"));
        Assert.Equal(1, _worker.RunAll());
        Assert.Equal(_dump + ":1\r\n", _client.Send(""));
    }

    [Fact]
    public void A_dump_for_a_closed_connection_is_dropped()
    {
        _client.Call("DUMP", "list");
        _client.Dispose();
        Assert.Equal((1, ""), (_worker.RunAll(), _client.Take()));
    }

    [Theory]
    [InlineData("SELECT 3", "", "", "+OK\r\n:50\r\n")]
    [InlineData("MULTI", "", "EXEC\r\n", "+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:50\r\n")]
    [InlineData("SET a 1", "x", "", "-ERR DUMP payload version or checksum are wrong\r\n:0\r\n")]
    public void Later_commands_wait_for_a_restore(string before, string damage, string after, string replies)
    {
        string restore = FakeConnection.Encode("RESTORE", "copy", "0", Payload + damage);

        Assert.Equal("+OK\r\n", _client.Send($"{before}\r\n{restore}LLEN copy\r\n{after}"));
        Assert.False(_client.Session.IsIdle);
        Assert.Equal(1, _worker.RunAll());
        Assert.Equal(replies, _client.Send(""));
        Assert.StartsWith("-ERR DUMP payload", _client.Call("RESTORE", "other", "0", "short"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PING", "MGET a b")]
    [InlineData("WATCH a list", "MSET a 1 b 2")]
    [InlineData("WATCH a", "EVAL \"return 1\" 0")]
    [InlineData("HELLO 3", "PUBLISH news x")]
    [InlineData("PING", "SCRIPT FLUSH")]
    [InlineData("PING", "DBSIZE")]
    [InlineData("PING", "SWAPDB 4 5")]
    [Trait("Tier", "Extended")]
    public void A_transaction_has_the_same_reply_if_the_worker_encodes_its_dumps(string before, string between)
    {
        string transaction = $"MULTI\r\nDUMP none\r\n{between}\r\nLINDEX list 0\r\nDUMP list\r\n{between}\r\nDUMP list\r\nEXEC\r\nPING\r\n";
        _worker.IsFull = true;
        _client.Send($"{before}\r\n");
        string expected = _client.Send(transaction);
        Assert.EndsWith(_dump + "+PONG\r\n", expected, StringComparison.Ordinal);

        _worker.IsFull = false;
        _client.Send($"{before}\r\n");
        string queued = _client.Send(transaction);
        Assert.EndsWith("+QUEUED\r\n", queued, StringComparison.Ordinal);
        Assert.Equal(1, _worker.RunAll());
        Assert.Equal(expected, queued + _client.Send(""));
    }

    [Fact]
    public void A_node_that_stops_during_the_encoding_gives_exec_one_reply()
    {
        _client.Send("MULTI\r\nDUMP list\r\nSCRIPT FLUSH\r\nEXEC\r\n");
        _client.Session.Stop();
        Assert.Equal(1, _worker.RunAll());
        Assert.Matches("^-[^\n]*the node stopped[^\n]*\n$", _client.Take());
    }

    [Fact]
    public async Task A_call_over_http_waits_for_the_worker()
    {
        Login login = _node.Server.Access.Begin(new Caller("127.0.0.1:5000", IsLocal: true, "http"));
        byte[] commands = Encoding.Latin1.GetBytes($"LLEN copy\r\n{FakeConnection.Encode("RESTORE", "copy", "0", Payload)}DUMP copy\r\n");
        var calls = new RespCalls(new RespOptions().ForCalls(), _node.Server, "127.0.0.1:8000", static work => work());

        Task<ReadOnlyMemory<byte>> replies = calls.CarryOutAsync(login, commands, 0, isTransaction: false, 0, CancellationToken.None);
        for (int job = 0; job < 2; job++)
        {
            _node.Gate.DeliverAll();
            Assert.Equal(1, _worker.RunAll());
        }

        Assert.Equal(":0\r\n+OK\r\n" + _dump, Encoding.Latin1.GetString((await replies).Span));
    }

    [Fact]
    public void An_rdb_file_is_the_same_if_the_worker_encodes_a_page()
    {
        const string Sync = "REPLCONF capa eof rdb-only 1\r\nSYNC\r\n";
        static string WithoutMarks(string output) => output.Replace(output[^40..], "", StringComparison.Ordinal);
        _client.Call("DEL", "list");
        _client.Call("MSET", "a", "1", "long", Payload, "z", "2");

        string start = _client.Send(Sync);
        Assert.Equal(1, _worker.RunAll());
        string file = start + _client.Send("");

        _worker.IsFull = true;
        using FakeConnection other = _node.Connect();
        Assert.Equal(WithoutMarks(other.Send(Sync)), WithoutMarks(file));
    }

    [Fact]
    public void The_session_does_the_work_while_the_worker_is_full()
    {
        _worker.IsFull = true;
        Assert.Equal("+OK\r\n", _client.Call("RESTORE", "copy", "0", Payload));
        Assert.Equal(_dump, _client.Call("DUMP", "copy"));
    }
}
