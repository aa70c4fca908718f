using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class StreamBacklogTests
{
    [Theory]
    [InlineData(32 << 20, 10_000)]
    [InlineData(64 << 20, 10_001)]
    public void Only_a_node_with_small_replies_delivers_a_backlog_in_several_reads(long budgetBytes, int delivered)
    {
        using FakeConnection client = new FakeNode(budgetBytes: budgetBytes).Connect();
        client.Call("XGROUP", "CREATE", "s", "g", "0", "MKSTREAM");
        client.Call("EVAL", "for i = 1, 10001 do redis.call('XADD', KEYS[1], i, 'a', 'b') end", "1", "s");

        string reply = client.Call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">");

        Assert.StartsWith($"*1\r\n*2\r\n$1\r\ns\r\n*{delivered}\r\n", reply, StringComparison.Ordinal);
    }
}
