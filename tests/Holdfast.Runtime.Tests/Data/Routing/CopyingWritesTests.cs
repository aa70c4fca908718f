using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>Writes of a few bytes that copy a long value each.</summary>
public sealed class CopyingWritesTests : IDisposable
{
    private const int Writes = 12;
    private const long LastBit = (Limits.MaxSmallValueBytes * 8L) - 1;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);
    private readonly RecordingSink _sink = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [Trait("Tier", "Extended")]
    public void A_burst_of_them_takes_turns_and_all_take_effect_in_order(uint fromLeader)
    {
        using IRequestSession session = _cluster[(_cluster.LeaderOf(0)!.Value + fromLeader) % 3].Engine.Open(_sink);
        for (ulong id = 0; id < Writes; id++)
        {
            session.Submit(Fakes.Requests.SetBit(id, $"key{id}", LastBit, timeoutMs: 60_000));
        }

        AssertAllSucceedInOrder();
        Assert.InRange(_sink.MostAtOnce, 1, 2);
    }

    [Fact]
    public void Writes_in_place_wait_only_until_their_value_is_there()
    {
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));
        using IRequestSession session = _cluster[_cluster.LeaderOf(0)!.Value].Engine.Open(_sink);
        for (ulong id = 0; id < Writes; id++)
        {
            session.Submit(Fakes.Requests.SetBit(id, "key", LastBit, value: (int)(id + 1) % 2, timeoutMs: 60_000));
        }

        AssertAllSucceedInOrder();

        // Each gives the bit that the one before it set.
        Assert.NotEqual(_sink.Replies[0].Payload, _sink.Replies[1].Payload);
        Assert.All(_sink.Replies, reply => Assert.Equal(_sink.Replies[(int)reply.Id % 2].Payload, reply.Payload));
        Assert.InRange(_sink.MostAtOnce, Writes - 2, Writes - 1);
    }

    private void AssertAllSucceedInOrder()
    {
        _cluster.Until(() => _sink.Replies.Count == Writes);
        Assert.Equal(
            Enumerable.Range(0, Writes).Select(i => (FaultCode.None, (ulong)i)), _sink.Replies.Select(reply => (reply.Fault, reply.Id)));
    }
}
