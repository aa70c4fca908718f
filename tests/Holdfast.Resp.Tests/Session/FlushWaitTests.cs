using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>A flush is sent only when the backups allow it.</summary>
public sealed class FlushWaitTests
{
    private readonly TaskCompletionSource _release = new();
    private readonly List<string> _announced = [];
    private readonly FakeNode _node;

    public FlushWaitTests() => _node = new FakeNode(flushGate: (databases, _) =>
    {
        _announced.Add(databases.Count == 16 ? "all" : string.Join(' ', databases));
        return _release.Task;
    });

    [Theory]
    [InlineData("FLUSHALL", "all", "", "+OK\r\n")]
    [InlineData("FLUSHDB ASYNC", "0", "", "+OK\r\n")]
    [InlineData("MULTI\r\nFLUSHDB\r\nEXEC", "0", "+OK\r\n+QUEUED\r\n", "*1\r\n+OK\r\n")]
    [InlineData("MULTI\r\nFLUSHDB\r\nFLUSHALL\r\nEXEC", "all", "+OK\r\n+QUEUED\r\n+QUEUED\r\n", "*2\r\n+OK\r\n+OK\r\n")]
    public async Task A_flush_and_the_commands_after_it_wait_and_other_clients_do_not(
        string commands, string databases, string early, string late)
    {
        using FakeConnection client = _node.Connect();
        using FakeConnection other = _node.Connect();

        Assert.Equal($"+OK\r\n{early}", client.Send($"SET a 1\r\n{commands}\r\nEXISTS a\r\n"));
        Assert.False(client.Session.IsIdle);
        Assert.Equal(":1\r\n", other.Call("EXISTS", "a"));

        // Without a synchronization context, the session resumes within the call.
        await Task.Run(_release.SetResult);
        Assert.Equal($"{late}:0\r\n", client.Send(""));
        Assert.Equal([databases], _announced);
    }

    [Fact]
    public void A_transaction_announces_each_database_that_it_flushes()
    {
        var node = new FakeNode(partitions: 4, flushGate: (databases, _) =>
        {
            _announced.Add(string.Join(' ', databases));
            return Task.CompletedTask;
        });
        using FakeConnection client = node.Connect();

        client.Send("MULTI\r\nSELECT 4\r\nFLUSHDB\r\nSELECT 3\r\nFLUSHDB\r\nEXEC\r\n");
        Assert.Equal(["3 4"], _announced);
    }

    [Theory]
    [InlineData("MULTI\r\nFLUSHALL\r\nDISCARD")]
    [InlineData("MULTI\r\nFLUSHALL\r\nNOSUCH\r\nEXEC")]
    [InlineData("MULTI\r\nSET a 1\r\nDBSIZE\r\nEXEC")]
    public void A_transaction_that_flushes_nothing_does_not_wait(string commands)
    {
        using FakeConnection client = _node.Connect();
        Assert.EndsWith("+PONG\r\n", client.Send($"{commands}\r\nPING\r\n"), StringComparison.Ordinal);
        Assert.Empty(_announced);
    }
}
