using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>A follower that forwards a read confirms the leadership for it (docs/adr/0067).</summary>
public sealed class ReadWitnessTests
{
    /// <summary>Enough for a read, and less than an election timeout.</summary>
    private const int FewSteps = 50;

    private readonly RecordingSink _sink = new();

    [Theory]
    [InlineData(3, "value")]
    [InlineData(5, null)]
    public void A_forwarded_read_needs_no_heartbeats_if_its_node_and_the_leader_are_a_quorum(int replicas, string? expected)
    {
        using var cluster = TestCluster.Formed(replicas, partitions: 1, options => options with { Replicas = replicas });
        uint leader = cluster.LeaderOf(0)!.Value;
        Put(cluster, leader, "value");
        cluster.Network.Loses = (_, lane, _) => lane == TransportLane.Liveness;

        cluster[(leader + 1) % (uint)replicas].Engine.Open(_sink).Submit(Fakes.Requests.Get(2, "key"));
        cluster.Steps(FewSteps);

        Assert.Equal(expected, _sink.Find(2)?.Payload);
    }

    [Fact]
    public void A_witness_confirms_no_read_of_the_leaders_own_clients()
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 1);
        uint leader = cluster.LeaderOf(0)!.Value;
        uint follower = (leader + 1) % 3;
        Put(cluster, leader, "value");
        cluster.Network.Loses = (_, lane, _) => lane == TransportLane.Liveness;
        RaftNode raft = cluster[follower].Engine.FindReplica(new PartitionId(0).Group)!.Raft;
        var withWitness = new ArrayBufferWriter<byte>();
        new ReadWitness(raft.Id, raft.Term).Forward(Fakes.Requests.Get(0, "key"), id: 3, timeoutMs: 0, withWitness);

        cluster[leader].Engine.Open(_sink).Submit(withWitness.WrittenSpan);
        cluster[follower].Engine.Open(_sink).Submit(Fakes.Requests.Get(2, "key"));
        cluster.Steps(FewSteps);
        Assert.Null(_sink.Find(3));

        cluster.Network.Loses = (_, _, _) => false;
        cluster.Until(() => _sink.Find(2) is not null && _sink.Find(3) is not null);
        Assert.Equal(("value", "value"), (_sink.Find(2)!.Payload, _sink.Find(3)!.Payload));
    }

    private void Put(TestCluster cluster, uint node, string value)
    {
        cluster[node].Engine.Open(_sink).Submit(Fakes.Requests.Put(1, "key", value));
        cluster.Until(() => _sink.Find(1) is not null);
    }
}
