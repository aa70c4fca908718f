using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Replication;

/// <summary>The history of etcd keyspaces under the memory limit and under quotas.</summary>
public sealed class SpaceMemoryTests : IDisposable
{
    private const long MaxBytes = 4 << 20;
    private const long QuotaBytes = 1 << 20;
    private const int ValueBytes = 20_000;

    private static readonly SpaceName[] Spaces = [SpaceName.Default, NameOf("events"), NameOf("other")];

    private TestCluster _cluster = null!;

    private IEnumerable<string> Problems => _cluster[0].Engine.View.Current.Problems.Select(static problem => problem.Code);

    private long EvictedKeys => _cluster.Nodes.Sum(static node => node.Engine.EvictedKeys);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, EvictionPolicy.AllKeysLru)]
    [InlineData(3, EvictionPolicy.AllKeysLru)]
    [InlineData(3, EvictionPolicy.NoEviction)]
    [InlineData(5, EvictionPolicy.VolatileLru)]
    [InlineData(5, EvictionPolicy.NoEviction)]
    [Trait("Tier", "Extended")]
    public void Fast_writers_of_several_keyspaces_evict_no_key_and_get_no_refusal(int nodes, EvictionPolicy policy)
    {
        Begin(nodes, options => options with { MaxMemoryBytes = MaxBytes, EvictionPolicy = policy });
        AssertDone(Send(100, static i => PutKey($"cart:{i}")));

        // More bytes are in flight than the memory has left.
        AssertDone(Send(1_200, static i => i % 10 == 0 ? PutKey("page") : Put(Spaces[i % Spaces.Length], "status"), window: 128));

        _cluster.Steps(1_100);
        Assert.Equal(0, EvictedKeys);
        Assert.Empty(Problems);
        Assert.All(_cluster.Nodes, static node => Assert.InRange(node.Engine.UsedMemoryBytes, 0, MaxBytes * 9 / 10));
    }

    [Fact]
    public void History_makes_way_for_other_keys_and_then_eviction_resumes()
    {
        Begin(nodes: 3, static options => options with { MaxMemoryBytes = MaxBytes, EvictionPolicy = EvictionPolicy.AllKeysLru });
        AssertDone(Send(120, static _ => Put(Spaces[0], "status")));
        Assert.Equal(0, TallyOf(Spaces[0]).Compacted);

        AssertDone(Send(180, static i => PutKey($"cart:{i}")));
        Assert.Equal(0, EvictedKeys);

        AssertDone(Send(300, static i => i % 5 == 0 ? Put(Spaces[0], "status") : PutKey($"more:{i}")));
        Assert.InRange(EvictedKeys, 150, 300);
    }

    [Fact]
    public void A_quiet_keyspace_keeps_its_history_beside_a_busy_one()
    {
        Begin(nodes: 1, static options => options with { MaxMemoryBytes = MaxBytes });
        AssertDone(Send(10, static _ => Put(Spaces[1], "status")));
        AssertDone(Send(600, static _ => Put(Spaces[0], "status"), window: 1));
        Assert.Equal((0, true), (TallyOf(Spaces[1]).Compacted, TallyOf(Spaces[0]).Compacted > 0));
    }

    [Fact]
    public void History_that_fills_the_memory_with_compaction_off_is_a_problem_until_a_client_compacts()
    {
        Begin(nodes: 3, static options => options with { MaxMemoryBytes = MaxBytes, SpaceHistoryMs = 0 });
        Assert.Equal(FaultCode.MemoryFull, Send(250, static _ => Put(Spaces[0], "status"))[^1].Fault);
        _cluster.Until(() => Problems.Contains("etcd-history-full"));
        Assert.Equal(0, TallyOf(Spaces[0]).Compacted);

        SpaceCall<bool> compact = SpaceCalls.Compact(Spaces[0], TallyOf(Spaces[0]).Revision);
        AssertDone(Send(1, _ => compact.ToRequest()));
        _cluster.Until(() => !Problems.Any());
        AssertDone(Send(1, static _ => Put(Spaces[0], "status")));
    }

    [Fact]
    public void Blocks_that_earlier_puts_have_replaced_cause_no_refusal()
    {
        Begin(nodes: 1, static options => options with { MaxMemoryBytes = MaxBytes, SpaceHistoryMs = 0 });
        int puts = 0;
        while (Send(1, _ => Put(Spaces[0], $"key{puts}"))[0].IsDone)
        {
            Assert.InRange(++puts, 1, 2 * MaxBytes / ValueBytes);
        }

        _cluster.Steps(1_100);

        Assert.Equal(FaultCode.MemoryFull, Send(1, static _ => Put(Spaces[0], "later"))[0].Fault);
    }

    [Fact]
    public void A_keyspace_at_its_quota_refuses_puts_until_keys_are_deleted()
    {
        Begin(nodes: 3, static options => options with
        {
            SpaceQuotas = new Dictionary<string, long>(StringComparer.Ordinal) { [""] = QuotaBytes, ["events"] = 4 * QuotaBytes },
        });
        AssertDone(Send(200, static _ => Put(Spaces[0], "rewritten"), window: 64));
        Assert.Equal(FaultCode.MemoryFull, Send(100, static i => Put(Spaces[0], $"key{i}"), window: 64)[^1].Fault);
        Assert.InRange(TallyOf(Spaces[0]).Size.Bytes, QuotaBytes, QuotaBytes + (2 * ValueBytes));
        Assert.Equal(["etcd-quota-exceeded"], Problems);
        AssertDone(Send(100, static i => Put(Spaces[1], $"key{i}")));

        AssertDone(Send(1, static _ => SpaceCalls.Txn(Spaces[0], SpaceTxn.Of(new SpaceDelete(SpaceKeys.All))).ToRequest()));
        AssertDone(Send(1, static _ => Put(Spaces[0], "again")));
        _cluster.Until(() => !Problems.Any());
    }

    private static SpaceName NameOf(string text) => SpaceName.TryParse(text, out SpaceName? name) ? name : throw new FormatException();

    private static Request Put(SpaceName space, string key) =>
        SpaceCalls.Txn(space, SpaceTxn.Of(new SpacePut(Encoding.UTF8.GetBytes(key), new byte[ValueBytes]))).ToRequest();

    private static Request PutKey(string key) => new()
    {
        Operation = Operation.Put,
        Key = Encoding.UTF8.GetBytes(key),
        Value = new byte[ValueBytes],
        Expiry = Expiry.After(900_000),
    };

    private static void AssertDone(List<KeptReply> replies) => Assert.Null(replies.Find(static reply => !reply.IsDone));

    private void Begin(int nodes, Func<EngineOptions, EngineOptions> change)
    {
        _cluster = TestCluster.Formed(nodes, partitions: 5, change);
        _cluster.Steps(1_500);
    }

    private SpaceTally TallyOf(SpaceName space)
    {
        _cluster.Steps(1_100);
        return _cluster[0].Engine.View.Current.Partitions.SelectMany(static partition => partition.Spaces)
            .Single(tally => string.Equals(tally.Name, space.ToString(), StringComparison.Ordinal));
    }

    private List<KeptReply> Send(int count, Func<int, Request> request, int window = 16)
    {
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[0].Engine.Open(sink);
        int sent = 0;
        _cluster.Until(() =>
        {
            for (; sent < Math.Min(count, sink.Replies.Count + window); sent++)
            {
                session.Submit(Fakes.Requests.Encode(request(sent) with { Id = (ulong)sent }));
            }

            return sink.Replies.Count == count;
        });
        return sink.Replies;
    }
}
