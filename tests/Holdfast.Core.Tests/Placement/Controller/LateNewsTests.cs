using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>Moves that were ordered before the controller heard how an earlier one had ended.</summary>
public sealed class LateNewsTests
{
    private static readonly NodeId[] Nodes = [.. Enumerable.Range(0, 3).Select(static id => new NodeId((uint)id))];
    private static readonly PartitionId Partition = new(0);

    [Fact]
    public void A_copy_at_a_node_whose_earlier_replica_votes_after_all_is_given_up()
    {
        // The group had grown by nodes 1 and 2 when that was called off.
        ReplicaId[] voters = [new(Nodes[0], 0), new(Nodes[1], 1), new(Nodes[2], 2)];
        PlacementDecision decision = Decide(voters, new Move(Partition, [new(Nodes[1], 3), new(Nodes[2], 4)], null, MoveReason.Repair, 0));

        Assert.Equal([new GiveUpMove(Partition, Failed: false)], decision.Steps);
    }

    [Fact]
    public void A_copy_that_replaces_the_lost_replica_of_its_node_goes_on()
    {
        ReplicaId[] voters = [new(Nodes[0], 0), new(Nodes[1], 0), new(Nodes[2], 0)];
        PlacementDecision decision = Decide(voters, new Move(Partition, [new(Nodes[2], 1)], voters[2], MoveReason.Repair, 0), voters[..2]);

        Assert.Empty(decision.Steps);
        Assert.Equal("running 0 %", decision.Moves.Single().State.Text);
    }

    private static PlacementDecision Decide(ReplicaId[] voters, Move move, params ReplicaId[] staying)
    {
        PlacementRecord record = Records.New(Nodes, [Nodes], replicas: 3) with
        {
            Placement = [[.. staying.DefaultIfEmpty(voters[0]), .. move.Copies]],
            LastGeneration = 4,
            Moves = [move],
        };
        record = record with { Wish = record.Wish with { Nodes = [.. record.Nodes.Select(static node => node.Node)], Replicas = 3 } };
        var cluster = new ObservedCluster(
            [.. Nodes.Select(static node => new ObservedNode(node, 0, Heard: true))], [new ObservedGroup(Partition, voters, IsJoint: false, voters[0], [])]);
        return PlacementController.Decide(record, cluster, new PlacementLimits(), nowMillis: 1);
    }
}
