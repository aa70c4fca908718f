using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Space;

/// <summary>The limit that <c>--max-memory auto</c> gives depends on which versions founded the cluster.</summary>
public sealed class AutoMemoryLimitTests
{
    private const long NewLimit = 58 << 20;
    private const long OldLimit = 128 << 20;
    private const int Partitions = 2;

    [Theory]
    [InlineData(0, OldLimit)]
    [InlineData(FeatureLevels.Oldest, NewLimit)]
    public void An_upgraded_node_has_the_limit_that_its_cluster_was_founded_with(uint foundingLevel, long limit)
    {
        using var cluster = TestCluster.Formed(nodes: 1, Partitions, Auto);
        cluster.Crash(0);
        cluster.SetFoundingLevel(0, foundingLevel);

        Assert.Equal(limit, cluster.Restart(0).Engine.MemorySettings.MaxBytes);
    }

    [Fact]
    public void The_founders_and_added_nodes_of_a_new_cluster_have_the_new_limit()
    {
        using var cluster = TestCluster.Formed(nodes: 3, Partitions, Auto);
        TestNode added = cluster.Start(3, Auto(cluster.Options(3, 0, Partitions)) with { Peers = [cluster[0].Address], Joins = true });
        cluster.Until(() => added.Engine.PartitionCount > 0);

        Assert.All(cluster.Nodes, node => Assert.Equal(NewLimit, node.Engine.MemorySettings.MaxBytes));
    }

    private static EngineOptions Auto(EngineOptions options) =>
        options with { MaxMemoryBytes = NewLimit, OlderClusterMaxMemoryBytes = OldLimit };
}
