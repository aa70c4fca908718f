using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Search;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>With these tiny slices, the build of the index takes several seconds.</summary>
public sealed class IndexWorkTests : IDisposable
{
    private static readonly IndexCatalog Catalog = IndexCatalog.Of([new CatalogEntry([1], Words("SCHEMA text TEXT"), aliases: [])]);

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 4, partitions: 1, static options => options with { SliceSteps = 40 });
    private readonly BatchClient _client;
    private readonly uint _leader;
    private readonly uint _outside;

    public IndexWorkTests()
    {
        (_client, _leader, _cluster.StepMicros) = (new BatchClient(_cluster), _cluster.LeaderOf(0)!.Value, 10_000);
        _outside = (uint)Enumerable.Range(0, 4).Single(node => IndexesAt((uint)node) is null);
        _client.Exchange(_leader, Fakes.Requests.Call(1, Function.HSet, ["a", "text", string.Join(' ', Enumerable.Range(0, 100))]));
        for (int i = 0; i < 20; i++)
        {
            _client.Exchange(_leader, Fakes.Requests.Call(1, Function.HSet, [$"b{i}", "text", "word"]));
        }

        _cluster.Nodes.ToList().ForEach(static node => node.TakesOneTurn = true);
        Request create = CatalogRequests.Replace(IndexCatalog.Empty, Catalog, new SlotLayout(1), static _ => default);
        Assert.Equal(FaultCode.None, _client.Exchange(_leader, Fakes.Requests.Encode(create)).Fault);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    [Trait("Tier", "Extended")]
    public void Searches_that_wait_for_a_build_do_not_delay_the_other_requests_of_their_node()
    {
        var count = new IndexRequest(IndexResult.BestHits, Catalog.Id, Index: 0) { Arguments = Words("*") };
        byte[] request = Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Search, Value = count.Encode() });
        BatchSink[] searches = [.. Enumerable.Range(0, 20).Select(_ => _client.Begin(_outside, request))];

        _client.Put("other", "value", _outside);

        Assert.Equal("value", _client.Get(_outside, "other"));
        Assert.All(searches, static search => Assert.Null(search.Reply));
        Assert.All(searches, search => Assert.Equal(FaultCode.None, _client.Wait(search).Fault));
        Assert.All(searches, static search => Assert.Equal(21, new HitPage(search.Payload).Total));
    }

    [Fact]
    public void A_forwarded_search_can_be_stopped()
    {
        var count = new IndexRequest(IndexResult.BestHits, Catalog.Id, Index: 0) { Arguments = Words("*") };
        var request = new Request { Id = 1, Operation = Operation.Search, Value = count.Encode(), Argument = 7 };
        BatchSink search = _client.Begin(_outside, Fakes.Requests.Encode(request));

        _client.Exchange(_outside, Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.EndCut, Argument = 8 }));
        Assert.Null(search.Reply);
        _client.Exchange(_outside, Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.EndCut, Argument = 7 }));

        Assert.Equal(FaultCode.InvalidArgument, _client.Wait(search).Fault);
        Assert.True(IndexesAt(_leader)!.IsBuilding);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_replica_is_replaced_only_after_the_new_one_has_built_its_indexes()
    {
        _cluster.Until(() => IndexesAt(_leader) is { HasWork: false });
        var move = new Request { Id = 1, Operation = Operation.Move, Revision = new Revision(_leader), Argument = _outside };
        Assert.Equal(FaultCode.None, _client.Exchange(_leader, Fakes.Requests.Encode(move)).Fault);

        _cluster.Until(() => IndexesAt(_leader) is null);

        Assert.True(IndexesAt(_outside) is { IsBuilding: false, UsedBytes: > 0 });
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_replica_is_replaced_only_after_the_new_one_has_loaded_its_snapshot_and_built_its_indexes()
    {
        _cluster.Until(() => IndexesAt(_leader) is { HasWork: false });
        _cluster[_leader].Engine.ForceSnapshot(_cluster[_leader].Engine.FindReplica(new PartitionId(0).Group)!);
        _cluster[_outside].HoldsReceivedLoads = true;
        var move = new Request { Id = 1, Operation = Operation.Move, Revision = new Revision(_leader), Argument = _outside };
        Assert.Equal(FaultCode.None, _client.Exchange(_leader, Fakes.Requests.Encode(move)).Fault);
        _cluster.Until(() => _cluster[_outside].HasReceivedLoad);
        _cluster.Steps(500);
        _cluster[_outside].HoldsReceivedLoads = false;

        _cluster.Until(() => IndexesAt(_leader) is null);

        Assert.True(IndexesAt(_outside) is { IsBuilding: false, UsedBytes: > 0 });
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_failed_index_is_one_problem_until_a_new_build_has_finished()
    {
        IndexSet indexes = IndexesAt(_leader)!;
        indexes.LimitGrowth(0);
        while (indexes.HasWork)
        {
            indexes.RunSlice();
        }

        _cluster.Until(() => Problem() is not null);
        Assert.Contains(@"index '\u0001' in partition 0: it doesn't fit", Problem()!.What, StringComparison.Ordinal);

        _cluster.Until(() => !indexes.Failures.Any());
        Assert.False(indexes.IsBuilding);
        _cluster.Until(() => Problem() is null);

        ProblemView? Problem() =>
            _cluster[_outside].Engine.View.Latest.Problems.SingleOrDefault(static found => found.Code == "index-failed");
    }

    private static byte[][] Words(string text) => Array.ConvertAll(text.Split(' '), Encoding.ASCII.GetBytes);

    private IndexSet? IndexesAt(uint node) =>
        (_cluster[node].Engine.FindReplica(new PartitionId(0).Group) as PartitionReplica)?.Machine.State.Indexes;
}
