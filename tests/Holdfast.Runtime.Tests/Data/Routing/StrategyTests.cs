using Holdfast.Api;
using Holdfast.Runtime.Tests.Data.Drafts;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

public sealed class StrategyTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Each_request_is_counted_once_under_its_strategy_however_many_partitions_work_for_it()
    {
        var client = new CommandClient(_cluster);
        var sink = new RecordingSink();
        IRequestSession session = _cluster[0].Engine.Open(sink);
        _cluster.Steps(1_100);

        AssertCounts(RequestStrategy.Direct, () => client.Run("SAdd {a}1 x", "SAdd {a}2 x"));
        AssertCounts(RequestStrategy.Direct, () => client.Run("SInter {a}1 {a}2"));
        AssertCounts(RequestStrategy.Read, () => client.Run("SCard {a}1", "SCard {b}1"));
        AssertCounts(RequestStrategy.Independent, () => client.Run("SAdd {a}1 y", "SAdd {b}1 y"));
        AssertCounts(RequestStrategy.Computed, () => client.Run("SInter {a}1 {b}1"));
        AssertCounts(RequestStrategy.Computed, () => client.Run("SUnionStore {c}1 {a}1 {b}1"));
        AssertCounts(RequestStrategy.Direct, () =>
        {
            session.Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Put, Key = "k"u8 }));
            _cluster.Until(() => sink.Replies.Count == 1);
        });
        AssertCounts(RequestStrategy.Computed, () =>
        {
            Assert.True(session.TryRun(2, CountingScript.Parse(new CountingLoader(), ["+{a} +{b}"]), [], timeoutMs: 0));
            _cluster.Until(() => sink.Replies.Count == 2);
        });
    }

    private void AssertCounts(RequestStrategy expected, Action request)
    {
        RequestStrategy[] all = Enum.GetValues<RequestStrategy>();
        long Count(RequestStrategy strategy) => _cluster.Nodes.Sum(node => node.Engine.Requests[strategy]);
        long[] after = [.. all.Select(strategy => Count(strategy) + (strategy == expected ? 1 : 0))];

        request();

        Assert.Equal(after, all.Select(Count));
    }
}
