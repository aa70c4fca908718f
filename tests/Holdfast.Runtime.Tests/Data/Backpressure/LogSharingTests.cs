using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

/// <summary>The writes of all nodes share a leader's log, and none of them starves (docs/adr/0072).</summary>
public sealed class LogSharingTests : IDisposable
{
    private const int Writers = 40;
    private const int LogRoomBytes = 400_000;

    private static readonly string Large = new('v', 300_000);

    private readonly TestCluster _cluster = TestCluster.Formed(
        nodes: 3,
        partitions: 1,
        static options => options with { Raft = options.Raft with { MaxUncommittedBytes = LogRoomBytes } },
        segmentBytes: 16 << 20);

    private readonly RecordingSink _large = new();
    private readonly RecordingSink _small = new();

    public LogSharingTests()
    {
        // The first forwarded write of a node opens its session, and all others wait for it.
        var sink = new RecordingSink();
        for (uint distance = 0; distance < 3; distance++)
        {
            Open(distance, sink).Submit(Put(distance, "small", "old"));
        }

        _cluster.Until(() => sink.Replies.Count == 3);
        foreach (TestNode node in _cluster.Nodes)
        {
            node.TakesOneTurn = true;
        }
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    public void A_backlog_of_large_writes_does_not_starve_the_clients_of_another_node(uint largeDistance, uint smallDistance)
    {
        WriteLarge(largeDistance);

        Open(smallDistance, _small).Submit([.. Put(1, "small", "new"), .. Get(2, "small")]);
        _cluster.Until(() => _small.Replies.Count == 2);

        Assert.Equal("new", _small.Find(2)!.Payload);
        Assert.InRange(_large.Replies.Count, 0, Writers / 4);
        AssertLargeWritesSucceed();
    }

    [Fact]
    public void A_read_passes_the_writes_of_other_clients_that_wait_for_the_log()
    {
        WriteLarge(distance: 0);

        Open(distance: 0, _small).Submit(Get(1, "small"));
        _cluster.Until(() => _small.Replies.Count == 1);

        Assert.InRange(_large.Replies.Count, 0, Writers / 4);
        AssertLargeWritesSucceed();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Small_requests_stay_behind_a_large_write_of_their_own_client(uint distance)
    {
        WriteLarge(distance);

        Open(distance, _small).Submit([.. Get(1, "small"), .. Put(2, "small", Large), .. Get(3, "small"), .. Put(4, "small", "new")]);
        _cluster.Until(() => _small.Replies.Count == 4);
        Open(distance, _small).Submit(Get(5, "small"));
        _cluster.Until(() => _small.Replies.Count == 5);

        Assert.Equal(("old", Large, "new"), (_small.Find(1)!.Payload, _small.Find(3)!.Payload, _small.Find(5)!.Payload));
        AssertLargeWritesSucceed();
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public void A_stream_of_small_writes_does_not_starve_large_ones(uint largeDistance, uint smallDistance)
    {
        const int SmallWrites = 2_000;
        WriteLarge(largeDistance, writers: 6);

        IRequestSession session = Open(smallDistance, _small);
        for (ulong id = 0; id < SmallWrites; id++)
        {
            session.Submit(Put(id, "small", Large[..10_000]));
        }

        AssertLargeWritesSucceed(writers: 6);
        Assert.InRange(_small.Replies.Count, 0, SmallWrites / 2);
    }

    [Fact]
    public void A_leader_without_room_does_not_make_other_nodes_send_their_writes_again()
    {
        _cluster.Network.Sent.Clear();

        WriteLarge(distance: 1);
        AssertLargeWritesSucceed();

        // Each value goes to the leader, and from there to two followers.
        Assert.Equal(Writers * 3, _cluster.Network.Sent.Sum(static frame => frame.Length) / Large.Length);
    }

    [Fact]
    public void Large_writes_of_all_nodes_take_turns_and_never_fill_the_log()
    {
        RecordingSink[] sinks = [new(), new(), new()];
        for (uint i = 0; i < 3 * Writers; i++)
        {
            Open(i % 3, sinks[i % 3]).Submit(Put(i, "large", Large[..150_000]));
        }

        Replica leader = _cluster[_cluster.LeaderOf(0)!.Value].Engine.FindReplica(new PartitionId(0).Group)!;
        _cluster.Until(() =>
        {
            Assert.InRange(leader.Raft.UncommittedBytes, 0, LogRoomBytes - 1);
            return sinks.Any(static sink => sink.Replies.Count == Writers);
        });

        Assert.All(sinks, static sink => Assert.InRange(sink.Replies.Count, Writers / 4, Writers));
    }

    private IRequestSession Open(uint distance, RecordingSink sink) =>
        _cluster[(_cluster.LeaderOf(0)!.Value + distance) % 3].Engine.Open(sink);

    private void WriteLarge(uint distance, int writers = Writers)
    {
        for (int i = 0; i < writers; i++)
        {
            Open(distance, _large).Submit(Put((ulong)i, "large", Large));
        }
    }

    private void AssertLargeWritesSucceed(int writers = Writers)
    {
        _cluster.Until(() => _large.Replies.Count == writers);
        Assert.All(_large.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
    }
}
