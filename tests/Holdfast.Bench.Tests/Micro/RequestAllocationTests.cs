using Holdfast.Bench.Micro.Fakes;

namespace Holdfast.Bench.Micro.Tests;

/// <summary>From the bytes of a command to the bytes of its reply, through all of a server except its sockets and its disk.</summary>
public sealed class RequestAllocationTests
{
    /// <summary>Enough to fill the logs in memory, so that a new entry takes the place of an old one.</summary>
    private const int FillingRounds = 6_000;

    [Fact]
    public void Pipelined_commands_allocate_nothing_on_a_single_node()
    {
        // The steps are short, so that a node's periodic tasks don't count as the cost of requests.
        using var cluster = new MemoryCluster(nodes: 1, partitions: 1, stepMicros: 20);
        cluster.Form();
        using var client = new MemoryClient(cluster, node: 0, hasRoutes: true);

        AllocationBudget.Require(0, client.SetAll, MemoryClient.Keys);
        AllocationBudget.Require(0, client.GetAll, MemoryClient.Keys);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Commands_allocate_nothing_on_three_nodes_whether_forwarded_or_not()
    {
        using var cluster = new MemoryCluster(nodes: 3, partitions: 16, stepMicros: 1);
        cluster.Form();
        using var client = new MemoryClient(cluster, node: 0);
        for (int i = 0; i < FillingRounds; i++)
        {
            client.SetAll();
        }

        AllocationBudget.Require(0, client.SetAll, MemoryClient.Keys);
        AllocationBudget.Require(0, client.GetAll, MemoryClient.Keys);

        // A command without pipelining takes a dozen steps. The byte is its share of the periodic tasks.
        AllocationBudget.Require(1, client.SetEach, MemoryClient.Keys);
        AllocationBudget.Require(1, client.GetEach, MemoryClient.Keys);
    }

    [Fact]
    public void A_read_across_partitions_allocates_nothing_for_its_parts()
    {
        using var cluster = new MemoryCluster(nodes: 3, partitions: 16, stepMicros: 1);
        cluster.Form();
        using var client = new MemoryClient(cluster, node: 0, hasRoutes: true);
        client.SetEach();

        // Each key is in another partition, so this is a part's share of the command's reply object. The smallest object has 24 bytes.
        AllocationBudget.Require(48, client.MGet, MemoryClient.Keys);
    }
}
