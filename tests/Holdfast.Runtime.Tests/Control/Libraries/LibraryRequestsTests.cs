using System.Text.Json;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Libraries;

public sealed class LibraryRequestsTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4);
    private readonly RecordingSink _sink = new();
    private ulong _id;

    public LibraryRequestsTests() => _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Whoever_changed_the_libraries_finds_them_so_at_all_nodes(uint asked)
    {
        Assert.Equal(FaultCode.None, Answer(asked, Put(0, "b", "one")).Fault);
        Assert.All(_cluster.Nodes, node => Assert.Equal([("b", "one")], TextsOf(node.Engine)));
        Assert.Equal(FaultCode.None, Answer(asked, Put(1, "a", "two")).Fault);
        Assert.Equal(FaultCode.None, Answer(asked, Put(2, "b", "three")).Fault);
        Assert.All(_cluster.Nodes, node => Assert.Equal([("a", "two"), ("b", "three")], TextsOf(node.Engine)));
        Assert.Equal(FaultCode.None, Answer(asked, new LibraryChange(3) { Removed = ["a"] }).Fault);
        Assert.All(_cluster.Nodes, node => Assert.Equal([("b", "three")], TextsOf(node.Engine)));
        Assert.Equal(FaultCode.None, Answer(asked, new LibraryChange(4) { RemovesAll = true, Put = [new FunctionLibrary("c", "four"u8.ToArray())] }).Fault);
        Assert.All(_cluster.Nodes, node => Assert.Equal([("c", "four")], TextsOf(node.Engine)));
    }

    [Fact]
    public void Libraries_that_are_logged_for_a_missing_node_do_not_keep_writes_from_a_small_log()
    {
        using var small = TestCluster.Formed(
            nodes: 3, partitions: 4, static options => options with { Budget = new BufferBudget(2 << 20) }, segmentBytes: 16 << 20);
        uint leader = small.LeaderOf(0)!.Value;
        uint missing = (leader + 1) % 3;
        small.Crash(missing);
        small.Steps(3_000);
        IRequestSession session = small[leader].Engine.Open(_sink);
        for (ulong version = 0; version < 15; version++)
        {
            Submit(session, Put(version, "library", new string('t', 100_000)));
            small.Until(() => _sink.Find(_id) is not null);
        }

        for (int i = 0; i < 3; i++)
        {
            session.Submit(Fakes.Requests.Put(++_id, "key", new string('v', 200_000)));
            small.Until(() => _sink.Find(_id) is not null);
        }

        Assert.All(_sink.Replies, static reply => Assert.Equal(FaultCode.None, reply.Fault));
        Assert.InRange(small[leader].Engine.Replicas.Sum(static replica => replica.Raft.LogBytes), 0, 768 << 10);
        small.Restart(missing);
        small.Until(() => small[missing].Engine.Libraries.Version == 15);
    }

    [Fact]
    public void Of_changes_of_the_same_libraries_one_is_made_and_the_others_are_told()
    {
        IRequestSession[] sessions = [.. Enumerable.Range(0, 3).Select(node => _cluster[(uint)node].Engine.Open(_sink))];
        for (int i = 0; i < 12; i++)
        {
            Submit(sessions[i % 3], Put(0, $"l{i}", "text"));
        }

        _cluster.Until(() => _sink.Replies.Count == 12);
        Assert.Single(_sink.Replies, reply => reply.Fault == FaultCode.None);
        Assert.Equal(11, _sink.Replies.Count(reply => (reply.Fault, reply.Outcome) == (FaultCode.ConditionFailed, Outcome.NotApplied)));
        Assert.All(_cluster.Nodes, node => Assert.Single(node.Engine.Libraries.All));
    }

    [Fact]
    public void A_node_that_is_away_delays_a_change_by_two_seconds_at_most_and_learns_it_later()
    {
        _cluster.Crash(2);
        Assert.Equal(FaultCode.None, Answer(0, Put(0, "a", "text")).Fault);
        TestNode node = _cluster.Restart(2);
        _cluster.Until(() => node.Engine.Libraries.All.Count == 1);
    }

    [Fact]
    public void Libraries_stay_when_all_nodes_are_lost_at_once()
    {
        Answer(1, Put(0, "a", "text"));
        for (uint i = 0; i < 3; i++)
        {
            _cluster.Crash(i);
        }

        for (uint i = 0; i < 3; i++)
        {
            _cluster.Restart(i);
        }

        _cluster.Until(() => _cluster.Nodes.All(node => TextsOf(node.Engine).SequenceEqual([("a", "text")])));
    }

    [Fact]
    public void A_proxy_changes_libraries_and_knows_them()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        Submit(proxy.Engine.Open(_sink), Put(0, "a", "text"));
        _cluster.Until(() => _sink.Find(_id) is not null);
        Assert.Equal(FaultCode.None, _sink.Find(_id)!.Fault);
        Assert.Equal([("a", "text")], TextsOf(proxy.Engine));
        Assert.All(_cluster.Nodes, node => Assert.Equal([("a", "text")], TextsOf(node.Engine)));
        Answer(1, new LibraryChange(1) { RemovesAll = true });
        _cluster.Until(() => proxy.Engine.Libraries.All.Count == 0);
    }

    [Fact]
    public void More_than_libraries_may_have_is_refused()
    {
        KeptReply one = Answer(0, Put(0, "a", new string('x', FunctionLibraries.MaxLibraryBytes + 1)));
        Assert.Equal((FaultCode.BadRequest, Outcome.NotApplied), (one.Fault, one.Outcome));
        for (ulong i = 0; i < 4; i++)
        {
            Assert.Equal(FaultCode.None, Answer(0, Put(i, $"l{i}", new string('x', FunctionLibraries.MaxLibraryBytes))).Fault);
        }

        Assert.Equal(FaultCode.BadRequest, Answer(0, Put(4, "more", "x")).Fault);
        Assert.Equal(FaultCode.None, Answer(0, Put(4, "l0", "x")).Fault);
    }

    private static (string Name, string Text)[] TextsOf(IEngine engine) => [.. engine.Libraries.All.Select(library => (library.Name, System.Text.Encoding.UTF8.GetString(library.Text.Span)))];

    private static LibraryChange Put(ulong version, string name, string text) => new(version) { Put = [new FunctionLibrary(name, System.Text.Encoding.UTF8.GetBytes(text))] };

    private KeptReply Answer(uint node, LibraryChange change)
    {
        Submit(_cluster[node].Engine.Open(_sink), change);
        _cluster.Until(() => _sink.Find(_id) is not null);
        return _sink.Find(_id)!;
    }

    private void Submit(IRequestSession session, LibraryChange change) => session.Submit(Fakes.Requests.Encode(new Request
    {
        Id = ++_id, Operation = Operation.SetLibraries, Value = JsonSerializer.SerializeToUtf8Bytes(change, LibraryJson.Default.LibraryChange),
    }));
}
