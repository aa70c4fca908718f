using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Search;

namespace Holdfast.Runtime.Tests.Data.Groups;

public sealed class IndexBuildOrderTests
{
    private const int Partitions = 3;

    [Fact]
    public void Leaders_build_their_indexes_before_followers()
    {
        using var cluster = TestCluster.Formed(nodes: 3, Partitions, static options => options with { SliceSteps = 4_000 });
        var client = new BatchClient(cluster);
        for (int i = 0; i < 600; i++)
        {
            client.Exchange(0, Fakes.Requests.Call(1, Function.HSet, [$"key{i}", "text", "one two three four five six seven eight"]));
        }

        PartitionReplica[] replicas = [.. cluster.Nodes.SelectMany(static node => node.Engine.Replicas.OfType<PartitionReplica>())];
        Assert.Equal(Partitions, replicas.Where(static replica => replica.IsLeader).DistinctBy(static replica => replica.Raft.Id).Count());
        cluster.Nodes.ToList().ForEach(static node => node.TakesOneTurn = true);
        byte[][] schema = Array.ConvertAll(["SCHEMA", "text", "TEXT"], Encoding.ASCII.GetBytes);
        var catalog = IndexCatalog.Of([new CatalogEntry([1], schema, aliases: [])]);
        Request create = CatalogRequests.Replace(IndexCatalog.Empty, catalog, new SlotLayout(Partitions), static key => SlotHash.Of(key));
        Assert.Equal(FaultCode.None, client.Exchange(0, Fakes.Requests.Encode(create)).Fault);

        cluster.Until(() => replicas.Where(static replica => replica.IsLeader).All(IsBuilt));

        Assert.DoesNotContain(replicas, static replica => !replica.IsLeader && IsBuilt(replica));
        cluster.Until(() => replicas.All(IsBuilt));
    }

    private static bool IsBuilt(PartitionReplica replica) => replica.Machine.State.Indexes is { IsBuilding: false, UsedBytes: > 0 };
}
