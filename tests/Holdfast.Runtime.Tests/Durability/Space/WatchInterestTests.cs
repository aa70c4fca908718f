using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Space;

public class WatchInterestTests
{
    private const long Second = 1_000_000;
    private const string InFirstPartition = "{06S}";

    [Fact]
    public void Histories_are_wanted_for_as_long_as_they_are_kept_after_somebody_watched()
    {
        var interest = new WatchInterest(keptMs: 60_000);
        Assert.False(interest.IsWanted(Second));
        Assert.Equal(ulong.MaxValue, interest.AgoMs(Second));

        interest.Watched(Second);
        Assert.True(interest.IsWanted(60 * Second));
        Assert.Equal(9000UL, interest.AgoMs(10 * Second));
        Assert.False(interest.IsWanted(61 * Second));
    }

    [Fact]
    public void A_history_that_is_kept_practically_for_ever_is_wanted()
    {
        var interest = new WatchInterest(keptMs: 1L << 60);
        interest.Watched(Second);
        Assert.True(interest.IsWanted(2 * Second));
    }

    [Fact]
    public void What_others_say_counts_but_is_not_passed_to_and_fro_for_ever()
    {
        var interest = new WatchInterest(keptMs: 60_000);
        interest.Heard(ulong.MaxValue, 100 * Second);
        Assert.False(interest.IsWanted(100 * Second));

        interest.Heard(10_000, 100 * Second);
        Assert.True(interest.IsWanted(149 * Second));
        for (long second = 100; second < 150; second++)
        {
            interest.Heard(interest.AgoMs(second * Second) - Math.Min(interest.AgoMs(second * Second), 500), second * Second);
        }

        Assert.False(interest.IsWanted(150 * Second));
    }

    [Fact]
    public void Nodes_keep_whole_histories_once_somebody_watches_any_of_them()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, partitions: 16);
        var sink = new RecordingSink();
        using IRequestSession session = cluster[0].Engine.Open(sink);
        ulong id = 0;
        void Change(int count)
        {
            for (int i = 0; i < count; i++)
            {
                session.Submit(Fakes.Requests.Put(++id, $"{InFirstPartition}{id}", new string('x', 1_000_000)));
                cluster.Until(() => sink.Find(id) is not null);
            }
        }

        bool HaveGaps(ulong after) => Array.TrueForAll([0U, 1U, 2U], node => StateOf(cluster, node).HistoryFloor.Value > after);

        Change(10);
        cluster.Until(() => HaveGaps(3));

        session.Submit(Fakes.Requests.Encode(new Request { Id = ++id, Operation = Operation.Changes, Flags = RequestFlags.FromNow }));
        cluster.Until(() => sink.Find(id) is not null);
        cluster.Steps(100);
        Change(10);
        cluster.Steps(1000);
        Assert.False(HaveGaps(10));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_node_that_restarts_keeps_whole_histories_only_if_somebody_may_have_watched(bool watches, bool startsUnmarked)
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 1, partitions: 16);
        var sink = new RecordingSink();
        ulong id = 0;
        void Ask(byte[] request)
        {
            cluster[0].Engine.Open(sink).Submit(request);
            cluster.Until(() => sink.Find(id) is not null);
        }

        void Change(int count)
        {
            for (int i = 0; i < count; i++)
            {
                Ask(Fakes.Requests.Put(++id, InFirstPartition, new string('x', 1_000_000)));
            }

            cluster.Steps(200);
        }

        Change(3);
        if (watches)
        {
            Ask(Fakes.Requests.Encode(new Request { Id = ++id, Operation = Operation.Changes, Flags = RequestFlags.FromNow }));
            cluster.Steps(100);
        }

        Change(7);
        cluster.Crash(0);
        if (startsUnmarked)
        {
            // As a start of an older program, this one leaves the mark as it is.
            cluster.Restart(0);
            cluster.Crash(0);
        }

        cluster.Restart(0);
        Assert.Equal(watches || startsUnmarked, StateOf(cluster, 0).HistoryFloor.Value == 0);

        cluster.Steps(6_000);
        Change(7);
        Assert.Equal(watches || startsUnmarked, StateOf(cluster, 0).HistoryFloor.Value <= 10);
    }

    [Fact]
    public void The_history_that_is_kept_without_watches_grows_with_the_slots_of_a_partition()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 1, partitions: 8);
        var sink = new RecordingSink();
        for (ulong id = 1; id <= 12; id++)
        {
            cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Put(id, InFirstPartition, new string('x', 1_000_000)));
            cluster.Until(() => sink.Find(id) is not null);
        }

        cluster.Steps(200);
        Assert.InRange(StateOf(cluster, 0).HistoryBytes, WatchInterest.UnwatchedBytes + 1, 2 * WatchInterest.UnwatchedBytes);
    }

    private static KeyspaceState StateOf(TestCluster cluster, uint node) =>
        ((PartitionReplica)cluster[node].Engine.FindReplica(new Primitives.PartitionId(0).Group)!).Machine.State;
}
