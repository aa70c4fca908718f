using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Space;

public sealed class HistoryPoolTests
{
    private const int Partitions = 4;
    private const int Share = 256 << 10;
    private const int ValueBytes = 4_000;

    private readonly RecordingSink _sink = new();
    private ulong _id;

    [Theory]
    [InlineData(long.MaxValue, 3 * Share, 13 * Share / 4)]
    [InlineData(2L * Share * Partitions, Share * 3 / 2, 2 * Share)]
    public void A_busy_partition_gets_the_history_of_idle_ones_within_the_limits_of_memory_and_disk(long storedBytes, long min, long max)
    {
        using var cluster = TestCluster.Formed(
            nodes: 1, Partitions,
            options => options with { MaxHistoryBytesOfAll = Partitions * Share, MaxStoredHistoryBytes = storedBytes },
            segmentBytes: 16 << 20);
        for (int partition = 0; partition < Partitions; partition++)
        {
            Write(cluster, partition, Share);
        }

        Write(cluster, partition: 0, 2 * Partitions * Share);
        KeyspaceState[] states = [.. Enumerable.Range(0, Partitions).Select(partition => StateOf(cluster, partition))];
        Assert.InRange(states[0].HistoryBytes, min, max);
        Assert.All(states[1..], state => Assert.InRange(state.HistoryBytes, (Share / 4) - (2 * ValueBytes), Share));
        Assert.InRange(states.Sum(state => state.HistoryBytes), 0, Partitions * Share);
        Assert.InRange(states[0].HistoryUse.AddedBytes, 8 * Share, 10 * Share);
    }

    [Fact]
    public void A_share_follows_the_slots_once_the_changes_from_before_a_resize_are_gone()
    {
        const long All = Partitions * Share;
        using var scene = new ResizeScene(TestCluster.Formed(
            nodes: 1, partitions: 1, static options => options with { MaxHistoryBytesOfAll = All }, segmentBytes: 16 << 20));
        TestCluster cluster = scene.Cluster;
        Write(cluster, partition: 0, 3 * Share);

        cluster.StepMicros = 1_000;
        scene.Resize(Partitions);
        cluster.Steps(200);
        Assert.Equal(Revision.None, StateOf(cluster, 0).HistoryFloor);
        Assert.Equal([All, Share, Share, Share], Shares());

        Write(cluster, partition: 0, 7 * Share);
        Assert.Equal([Share, Share, Share, Share], Shares());

        cluster.StepMicros = 1_000;
        scene.Resize(1);
        cluster.Until(() => Shares()[0] == All);

        long[] Shares() => [.. Enumerable.Range(0, Partitions).Select(partition => StateOf(cluster, partition).HistoryUse.ShareBytes)];
    }

    private static KeyspaceState StateOf(TestCluster cluster, int partition) =>
        ((PartitionReplica)cluster[0].Engine.FindReplica(new PartitionId((uint)partition).Group)!).Machine.State;

    private void Write(TestCluster cluster, int partition, int bytes)
    {
        IRouteMap routes = cluster[0].Engine.Routes;
        string key = Enumerable.Range(0, 100).Select(i => $"key{i}")
            .First(name => routes.PartitionOf(routes.SlotOf(Encoding.UTF8.GetBytes(name))).Value == partition);
        using IRequestSession session = cluster[0].Engine.Open(_sink);
        for (int i = 0; i < bytes / ValueBytes; i++)
        {
            session.Submit(Fakes.Requests.Put(++_id, key, new string('x', ValueBytes)));
            cluster.Until(() => _sink.Find(_id) is not null);
        }

        cluster.StepMicros = 10_000;
        cluster.Steps(200);
    }
}
