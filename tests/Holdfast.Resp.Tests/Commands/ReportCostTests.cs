using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>Monitoring tools poll these commands, whose replies have a fixed size.</summary>
public sealed class ReportCostTests
{
    private const int Added = 1_000;

    private readonly FakeNode _node = new();

    [Fact]
    public void INFO_clients_allocates_nothing_for_each_connection()
    {
        using FakeConnection client = _node.Connect();
        long before = Allocated(() => client.Feed("INFO clients\r\n"));

        FakeConnection[] others = [.. Enumerable.Range(0, Added).Select(_ => _node.Connect())];

        Assert.Contains("connected_clients:1\r\n", client.Take(), StringComparison.Ordinal);
        Assert.InRange(Allocated(() => client.Feed("INFO clients\r\n")), 0, before + (4 * Added));
        Array.ForEach(others, static other => other.Dispose());
    }

    [Fact]
    public void PUBSUB_NUMPAT_allocates_less_than_a_listing_of_as_many_channels()
    {
        using FakeConnection client = _node.Connect();
        using FakeConnection subscriber = _node.Connect();
        string[] names = [.. Enumerable.Range(0, Added).Select(static i => $"n{i}")];
        subscriber.Call(["PSUBSCRIBE", .. names]);
        subscriber.Call(["SUBSCRIBE", .. names]);

        Assert.Equal($":{Added}\r\n", client.Call("PUBSUB", "NUMPAT"));
        long listing = Allocated(() => client.Call("PUBSUB", "CHANNELS"));
        Assert.InRange(Allocated(() => client.Call("PUBSUB", "NUMPAT")), 0, listing - (100 * Added));
    }

    private static long Allocated(Action command)
    {
        command();
        long before = GC.GetAllocatedBytesForCurrentThread();
        command();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
