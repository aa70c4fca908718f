using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

public sealed class LostHomeTests : IDisposable
{
    private const int Nodes = 5;
    private const int Partitions = 8;

    private readonly TestCluster _cluster = TestCluster.Formed(Nodes, Partitions);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    [Trait("Tier", "Extended")]
    public void Keys_stay_locked_while_the_partition_that_decides_has_no_majority_and_the_status_says_so()
    {
        // A partition that lives on while two of the other one's nodes are down.
        (uint home, uint other) = (from one in Enumerable.Range(0, Partitions) from two in Enumerable.Range(0, Partitions)
            where NodesOf(one).Intersect(NodesOf(two)).Count() == 1 select ((uint)one, (uint)two)).First();
        uint[] lost = [.. NodesOf((int)home).Except(NodesOf((int)other))];
        uint witness = NodesOf((int)other).Except(NodesOf((int)home)).First();
        var client = new BatchClient(_cluster);
        client.Put(KeyIn(other), "before", witness);

        client.Add(Operation.Put, KeyIn(home), "after").Add(Operation.Put, KeyIn(other), "after").Begin(witness, KeyIn(home));
        uint leader = (uint)_cluster.LeaderOf((int)other)!;
        _cluster.Until(() => _cluster[leader].Engine.OpenTransactions > 0);
        foreach (uint node in lost)
        {
            _cluster.Crash(node);
        }

        BatchSink read = client.BeginGet(witness, KeyIn(other));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().Partitions[(int)other] is { Transactions: 1, Waiting: 1 }));
        _cluster.Until(() => _cluster.Nodes.Any(node => node.Engine.BuildView().Problems.Any(problem => problem.Code == "keys-locked")));
        Assert.NotEqual(FaultCode.None, client.Wait(read).Fault);

        foreach (uint node in lost)
        {
            _cluster.Restart(node);
        }

        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.OpenTransactions == 0));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().Partitions.All(partition => partition is { Transactions: 0, Waiting: 0 })));
        string seen = client.Get(witness, KeyIn(other));
        Assert.Equal(seen == "after" ? "after" : "", client.Get(witness, KeyIn(home)));
    }

    private uint[] NodesOf(int partition) =>
        [.. Enumerable.Range(0, Nodes).Select(node => (uint)node).Where(node => _cluster[node].Engine.FindReplica(new PartitionId((uint)partition).Group) is not null)];

    private static string KeyIn(uint partition)
    {
        var ranges = new SlotLayout(Partitions);
        return Enumerable.Range(0, 1000).Select(i => $"k{i}").First(key => ranges.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition);
    }
}
