using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

public sealed class StalledCopyTests
{
    [Fact]
    public void The_log_for_a_stalled_move_does_not_block_the_writers_of_small_nodes()
    {
        const int Writes = 100;
        using var cluster = TestCluster.Formed(nodes: 4, partitions: 1, static options => options with { Budget = new(2 << 20) });
        GroupId group = new PartitionId(0).Group;
        uint leader = cluster.LeaderOf(0)!.Value;
        uint[] others = [.. Enumerable.Range(0, 4).Select(static id => (uint)id).Where(id => id != leader)];
        uint target = others.Single(id => cluster[id].Engine.FindReplica(group) is null);
        var sink = new RecordingSink();
        using IRequestSession session = cluster[leader].Engine.Open(sink);
        var from = new Revision(others.First(id => id != target));
        session.Submit(Requests.Encode(new Request { Id = 0, Operation = Operation.Move, Revision = from, Argument = target }));
        cluster.Until(() => cluster[leader].Engine.FindReplica(group)!.Raft.Progress.Any(
            static follower => follower is { IsVoter: false, RecentlyActive: true }));
        cluster.Network.Loses = (sender, lane, _) => sender == cluster[target] && lane != TransportLane.Liveness;

        for (ulong id = 1; id <= Writes; id++)
        {
            session.Submit(Requests.Put(id, "key", new string('v', 30_000)));
            cluster.Until(() => sink.Find(id) is not null);
            Assert.True(sink.Find(id)!.IsDone, $"{sink.Find(id)}");
        }

        Assert.Contains(cluster[leader].Engine.FindReplica(group)!.Raft.Progress, static follower => !follower.IsVoter);
    }
}
