using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

public sealed class ManyNodesTests
{
    private const uint First = 5;

    /// <summary>A hundred nodes with 1,024 partitions do the same, in minutes: whoever changes the controller tries it.</summary>
    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(12, 64)]
    public void Many_nodes_that_join_at_once_get_their_share_of_the_replicas(uint nodes, int partitions)
    {
        using var cluster = new TestCluster { StepMicros = 10_000, SleepsWhenIdle = true };
        for (uint id = 0; id < First; id++)
        {
            cluster.Start(id, cluster.Options(id, (int)First, partitions));
        }

        cluster.Until(() => cluster.HasLeaders(partitions));
        for (uint id = First; id < nodes; id++)
        {
            cluster.Start(id, cluster.Options(id, 0, partitions) with { Peers = [TestCluster.AddressOf(id % First)], Joins = true });
        }

        // A view takes longer to build than a step.
        int step = 0;
        cluster.Until(() => step++ % 20 == 0 && IsSpread(cluster[0].Engine.BuildView(), nodes, partitions));
        Assert.Equal((int)First, cluster[0].Engine.BuildView().System.Voters.Count);
    }

    private static bool IsSpread(ClusterView view, uint nodes, int partitions) =>
        view.Nodes.Count == nodes
        && view.Placement is { Moves.Count: 0 }
        && view.Partitions.All(partition => partition.State == PartitionState.Ok && partition.Replicas.Count == 3)
        && view.Nodes.All(node => node.Replicas <= Math.Ceiling(1.15 * 3 * partitions / nodes));
}
