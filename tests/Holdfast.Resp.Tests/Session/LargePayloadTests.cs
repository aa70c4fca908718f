using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>The large payloads of DUMP and RESTORE are converted outside the event loop.</summary>
public sealed class LargePayloadTests : IDisposable
{
    private readonly FakeWorker _worker = new() { IsFull = true };
    private readonly FakeConnection _client;
    private readonly string _dump;

    public LargePayloadTests()
    {
        _client = new FakeNode(cluster: new NewestCluster(), computeWorker: _worker).Connect();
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

    [Fact]
    public void The_session_does_the_work_while_the_worker_is_full()
    {
        _worker.IsFull = true;
        Assert.Equal("+OK\r\n", _client.Call("RESTORE", "copy", "0", Payload));
        Assert.Equal(_dump, _client.Call("DUMP", "copy"));
    }
}
