using System.Text;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>A cluster with 16 partitions, for tests that count what transactions log.</summary>
internal sealed class SpreadScene : IDisposable
{
    public const int Partitions = 16;

    private static readonly SlotLayout Ranges = new(Partitions);

    public SpreadScene(int nodes = 3, uint level = FeatureLevels.Newest, int sliceSteps = Keyspace.KeyspaceOptions.DefaultSliceSteps)
    {
        Cluster = TestCluster.Formed(nodes, Partitions, options => options with { MaxFeatureLevel = level, SliceSteps = sliceSteps });
        Client = new BatchClient(Cluster);
        Cluster.Until(() => Replicas.All(replica => replica.Machine.State.FeatureLevel == level));

        // A forwarding node's first write to a partition goes alone.
        for (uint node = 0; node < nodes; node++)
        {
            for (int partition = 0; partition < Partitions; partition++)
            {
                Client.Put(KeyIn(partition, "first"), "", node);
            }
        }

        Settle();
    }

    public TestCluster Cluster { get; }

    public BatchClient Client { get; }

    /// <summary>The length of all partitions' logs together.</summary>
    public long Entries => Enumerable.Range(0, Partitions).Sum(EntriesOf);

    private IEnumerable<Runtime.Data.Groups.PartitionReplica> Replicas =>
        Cluster.Nodes.SelectMany(node => node.Engine.Replicas).OfType<Runtime.Data.Groups.PartitionReplica>();

    public static string KeyIn(int partition, string start = "k") => Enumerable.Range(0, int.MaxValue).Select(i => $"{start}{i}")
        .First(key => Ranges.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition);

    public long EntriesOf(int partition) => (long)ReplicasOf(partition).Max(replica => replica.Raft.LastIndex.Value);

    public Runtime.Data.Groups.PartitionReplica LeaderOf(int partition) => ReplicasOf(partition).Single(replica => replica.IsLeader);

    public uint[] NodesOf(int partition) => [.. ReplicasOf(partition).Select(replica => replica.Raft.Id.Node.Value).Order()];

    /// <summary>Runs until no transaction is open and all replicas have applied their logs.</summary>
    public void Settle() => Cluster.Until(() =>
        Cluster.Nodes.All(node => node.Engine.OpenTransactions == 0)
        && Replicas.GroupBy(replica => replica.Group)
            .All(group => group.Min(one => one.Raft.Applied.Value) == group.Max(one => one.Raft.LastIndex.Value)));

    /// <summary>Lets clients each send a request whenever their last one is answered, and returns the entries per request.</summary>
    public double MeasureEntries(int clients, int requests, Func<uint, BatchSink> begin)
    {
        long before = Entries;
        var open = new BatchSink?[clients];
        int begun = 0;
        for (int step = 0; begun < requests || open.Any(sink => sink is not null); step++)
        {
            Assert.True(step < 100_000, "the requests are answered");
            for (int i = 0; i < clients; i++)
            {
                if (open[i] is null or { Reply: not null })
                {
                    Assert.Equal(default, open[i]?.Reply!.Fault ?? default);
                    open[i] = begun++ < requests ? begin((uint)i % 3) : null;
                }
            }

            Cluster.Step();
        }

        Settle();
        return (Entries - before) / (double)requests;
    }

    public void Dispose() => Cluster.Dispose();

    private IEnumerable<Runtime.Data.Groups.PartitionReplica> ReplicasOf(int partition) =>
        Replicas.Where(replica => replica.Group.Partition.Value == partition);
}
