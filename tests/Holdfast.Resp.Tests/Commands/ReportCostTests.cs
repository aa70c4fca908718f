using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>Monitoring tools poll these commands, whose replies have a fixed size.</summary>
public sealed class ReportCostTests
{
    private const int Added = 1_000;

    private readonly FakeNode _node = new();

    [Theory]
    [InlineData("PING\r\n")]
    [InlineData("BLPOP queue 0\r\n")]
    public void INFO_clients_allocates_nothing_for_each_connection(string command)
    {
        using FakeConnection client = _node.Connect();
        long before = Allocated(() => client.Feed("INFO clients\r\n"));

        FakeConnection[] others = [.. Enumerable.Range(0, Added).Select(_ => _node.Connect())];
        Array.ForEach(others, other => other.Send(command));

        Assert.Contains("connected_clients:1\r\n", client.Take(), StringComparison.Ordinal);
        Assert.InRange(Allocated(() => client.Feed("INFO clients\r\n")), 0, before + (4 * Added));
        Array.ForEach(others, static other => other.Dispose());
    }

    [Fact]
    public void PUBSUB_NUMPAT_lists_no_patterns_if_one_node_has_them_all()
    {
        using FakeConnection client = _node.Connect();
        using FakeConnection subscriber = _node.Connect();
        subscriber.Call(["PSUBSCRIBE", .. Enumerable.Range(0, Added).Select(static i => $"n{i}")]);

        Assert.Equal($":{Added}\r\n", client.Call("PUBSUB", "NUMPAT"));
        Assert.Equal(0, _node.Gate.Channels.ListedNames);
    }

    [Theory]
    [InlineData("PUBSUB NUMPAT\r\nPSUBSCRIBE later\r\n", ":3\r\n*3")]
    [InlineData("MULTI\r\nPUBSUB NUMPAT\r\nPSUBSCRIBE later\r\nEXEC\r\n", "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:3\r\n*3")]
    public void PUBSUB_NUMPAT_counts_a_pattern_of_several_nodes_once_and_omits_later_subscriptions(string commands, string replies)
    {
        _node.Gate.Channels.IsSpread = true;
        using FakeConnection client = _node.Connect();
        using FakeConnection first = _node.Connect();
        using FakeConnection second = _node.Connect();
        first.Call("PSUBSCRIBE", "a", "b");
        second.Call("PSUBSCRIBE", "b", "c");

        Assert.StartsWith(replies, client.Send(commands), StringComparison.Ordinal);
    }

    private static long Allocated(Action command)
    {
        command();
        long before = GC.GetAllocatedBytesForCurrentThread();
        command();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
