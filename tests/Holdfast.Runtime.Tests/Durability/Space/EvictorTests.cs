using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Space;

public sealed class EvictorTests : IDisposable
{
    private const long MaxBytes = 1 << 20;
    private const int Partitions = 6;
    private const int ValueBytes = 2_000;

    /// <summary>About so many keys fill a node.</summary>
    private const int Fit = 500;

    private static readonly byte[] Value = new byte[ValueBytes];

    private TestCluster _cluster = null!;
    private double _fullest;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(EvictionPolicy.AllKeysLru)]
    [InlineData(EvictionPolicy.VolatileLfu)]
    [InlineData(EvictionPolicy.AllKeysRandom)]
    public void Writes_at_all_nodes_go_on_within_the_limit_and_replicas_agree(EvictionPolicy policy)
    {
        Begin(nodes: 3, _ => policy);
        for (uint node = 0; node < 3; node++)
        {
            AssertDone(Put($"from{node}:", Fit, node, lifeMs: 100_000));
        }

        _cluster.Steps(1_100);
        Assert.InRange(_fullest, 0.95, 1.1);
        Assert.All(_cluster.Nodes, node => Assert.InRange(node.Engine.UsedMemoryBytes, MaxBytes * 0.95, MaxBytes));
        Assert.Single(_cluster.Nodes.Select(node => string.Join(' ', StatesOf(node).Select(state => state.Checksum))).Distinct());
        ClusterView view = _cluster[0].Engine.View.Current;
        Assert.Equal(3 * Fit, StatesOf(_cluster[0]).Sum(state => state.Count) + _cluster.Nodes.Sum(node => node.Engine.EvictedKeys));
        Assert.All(view.Nodes, node => Assert.Equal((policy.Name(), true), (node.MaxmemoryPolicy, node.EvictedKeys > 0)));
        Assert.Empty(view.Problems);
    }

    [Theory]
    [InlineData(EvictionPolicy.AllKeysLru)]
    [InlineData(EvictionPolicy.AllKeysLfu)]
    public void Keys_that_are_read_outlast_those_that_are_not(EvictionPolicy policy)
    {
        Begin(nodes: 3, _ => policy);
        AssertDone([.. Put("hot", 50), .. Put("cold", 400)]);
        for (int round = 0; round < 3; round++)
        {
            _cluster.Steps(1_100);
            CountFound("hot", 50);
            AssertDone(Put($"new{round}:", 100));
        }

        Assert.InRange(CountFound("hot", 50), 49, 50);
        Assert.InRange(CountFound("cold", 400), 100, 250);
    }

    [Fact]
    public void The_keys_that_expire_first_go_first_by_volatile_ttl()
    {
        Begin(nodes: 1, _ => EvictionPolicy.VolatileTtl);
        AssertDone([.. Put("late", 100, lifeMs: 900_000), .. Put("soon", 350, lifeMs: 100_000), .. Put("lasting", 200)]);

        Assert.Equal((100, 200), (CountFound("late", 100), CountFound("lasting", 200)));
    }

    [Fact]
    public void Writes_to_one_partition_displace_the_old_keys_of_partitions_that_others_lead()
    {
        Begin(nodes: 3, _ => EvictionPolicy.AllKeysLru);
        AssertDone(Put("old", Fit));
        for (int round = 0; round < 100; round++)
        {
            AssertDone(Put($"{{one}}{round}:", 10));
            _cluster.Steps(50);
        }

        Assert.InRange(CountFound("old", Fit), 0, Fit / 3);
    }

    [Fact]
    public void A_write_waits_while_other_leaders_evict_for_it()
    {
        Begin(nodes: 3, _ => EvictionPolicy.VolatileLru);
        AssertDone(Put("{expiring}", Fit, lifeMs: 100_000));
        for (uint node = 0; node < 3; node++)
        {
            AssertDone(Put($"lasting{node}:", 100, node));
        }

        Assert.Equal(100, CountFound("lasting2:", 100));
    }

    [Fact]
    public void Writes_are_refused_once_only_locks_and_keys_without_a_deadline_are_left()
    {
        Begin(nodes: 3, _ => EvictionPolicy.VolatileLru);
        byte[] take = LockCall.Lock("lock0"u8, LockHolder.Of(1, "worker"), 600_000);
        AssertDone([.. Ask(1, 0, _ => Fakes.Requests.Encode(new Request { Operation = Operation.Call, Key = "lock0"u8, Value = take })), .. Put("expiring", 100, lifeMs: 100_000)]);

        List<KeptReply> replies = Put("lasting", Fit + 100);

        Assert.All(replies.Where(reply => !reply.IsDone), reply => Assert.Equal((FaultCode.MemoryFull, Outcome.NotApplied), (reply.Fault, reply.Outcome)));
        Assert.Contains("no key can be evicted", replies[^1].Payload, StringComparison.Ordinal);
        Assert.Equal((1, 0), (CountFound("lock", 1), CountFound("expiring", 100)));
        _cluster.Until(() => Problems().Contains("memory-full"));
    }

    [Fact]
    public void No_key_is_evicted_while_a_node_has_noeviction_even_if_it_is_down()
    {
        Begin(nodes: 3, id => id == 2 ? EvictionPolicy.NoEviction : EvictionPolicy.AllKeysLru);
        Assert.Contains("policies-differ", Problems());
        _cluster.Crash(2);
        _cluster.Until(() => Problems().Contains("node-down") && _cluster.HasLeaders(Partitions));

        Assert.Contains("node 2 has the eviction policy noeviction", Put("key", Fit + 100)[^1].Payload, StringComparison.Ordinal);
        Assert.Equal(0, _cluster.Nodes.Sum(node => node.Engine.EvictedKeys));

        Engine third = _cluster.Restart(2).Engine;
        third.MemorySettings = third.MemorySettings with { Policy = EvictionPolicy.AllKeysLfu };
        _cluster.Until(() => Put("again", 1)[0].IsDone);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void All_leaders_evict_for_the_node_whose_limit_is_lowered_and_little_more_than_it_needs(int nodes)
    {
        Begin(nodes, _ => EvictionPolicy.AllKeysLru, maxBytes: 0);
        AssertDone(Put("key", 3 * Fit));
        Engine small = _cluster[1].Engine;
        small.MemorySettings = small.MemorySettings with { MaxBytes = MaxBytes };

        AssertDone(Put("more", 100));
        _cluster.Steps(3_000);

        Assert.InRange(small.UsedMemoryBytes, MaxBytes * 0.9, MaxBytes);
    }

    [Fact]
    public void Nodes_that_hold_different_partitions_all_stay_within_their_limit()
    {
        Begin(nodes: 5, _ => EvictionPolicy.AllKeysLru);
        for (uint round = 0; round < 40; round++)
        {
            AssertDone(Put($"round{round}:", 50, round % 5));
            _cluster.Steps(50);
        }

        Assert.InRange(_fullest, 0.95, 1.1);
        Assert.InRange(_cluster.Nodes.Max(node => node.Engine.UsedMemoryBytes), MaxBytes * 0.9, MaxBytes * 1.05);
    }

    [Fact]
    public void Readers_of_changes_get_an_eviction_as_a_delete_which_is_marked_if_they_ask()
    {
        _cluster = TestCluster.Formed(1, partitions: 1, options => options with { EvictionPolicy = EvictionPolicy.AllKeysRandom });
        AssertDone(Put("key", 1));
        _cluster[0].Engine.MemorySettings = _cluster[0].Engine.MemorySettings with { MaxBytes = 1 };
        _cluster.Until(() => _cluster[0].Engine.EvictedKeys > 0);

        (ChangeKind, bool) Read(byte[] asked)
        {
            var sink = new BatchSink();
            _cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Encode(new Request { Operation = Operation.Changes, Revision = new Revision(1), Value = asked }));
            _cluster.Until(() => sink.Reply is not null);
            ReadOnlySpan<byte> page = sink.Payload;
            Assert.True(ChangeItem.TryRead(ref page, out ChangeItem item));
            return (item.Kind, item.IsEvicted);
        }

        Assert.Equal((ChangeKind.Delete, false), Read([.. ChangeItem.AskForEdits]));
        Assert.Equal((ChangeKind.Delete, true), Read(ChangeItem.AndEvictions(ChangeItem.AskForTransactions)));
    }

    [Fact]
    public void The_leader_tells_the_idle_time_or_the_frequency_that_a_key_was_restored_with_and_touching_it_is_a_use()
    {
        Begin(nodes: 1, _ => EvictionPolicy.NoEviction);
        long? Measure(UseMeasure asked) =>
            Ask(1, 0, _ => Fakes.Requests.Encode(new Request { Operation = Operation.Measure, Key = "k"u8, Argument = (long)asked })) is [{ Payload: "told" } told] ? told.Number : null;
        void Restore(UseMeasure kind) => AssertDone(Ask(1, 0, _ => Fakes.Requests.Call(
            1, Function.Restore, ["k", $"{(char)KeyType.String}v", new string('\0', 8), "\u0001", Encoding.ASCII.GetString(UseMeasures.Restored(kind, 100))])));

        Restore(UseMeasure.IdleTime);
        _cluster.Steps(2_000);
        Measure(UseMeasure.None);
        Assert.Equal((102, null), (Measure(UseMeasure.IdleTime), Measure(UseMeasure.Frequency)));
        Measure(UseMeasure.Touch);
        Assert.Equal(0, Measure(UseMeasure.IdleTime));

        _cluster[0].Engine.MemorySettings = _cluster[0].Engine.MemorySettings with { Policy = EvictionPolicy.AllKeysLfu };
        Restore(UseMeasure.Frequency);
        Assert.Equal((null, 100), (Measure(UseMeasure.IdleTime), Measure(UseMeasure.Frequency)));
    }

    [Fact]
    public void Asking_for_a_member_of_a_collection_is_a_use_and_asking_for_its_encoding_is_none()
    {
        Begin(nodes: 1, _ => EvictionPolicy.NoEviction);
        long IdleAfter(Function function, params string[] arguments)
        {
            _cluster.Steps(1_000);
            AssertDone(Ask(1, 0, _ => Fakes.Requests.Call(1, function, ["k", .. arguments])));
            return Ask(1, 0, _ => Fakes.Requests.Encode(new Request { Operation = Operation.Measure, Key = "k"u8, Argument = (long)UseMeasure.IdleTime }))[0].Number;
        }

        Assert.Equal([0, 0, 1, 0], [IdleAfter(Function.SAdd, "a"), IdleAfter(Function.SIsMember, "a"), IdleAfter(Function.ObjectEncoding), IdleAfter(Function.SAdd, "a")]);
    }

    private static void AssertDone(List<KeptReply> replies) => Assert.All(replies, reply => Assert.Equal(FaultCode.None, reply.Fault));

    private static IEnumerable<KeyspaceState> StatesOf(TestNode node) => node.Engine.Replicas.OfType<PartitionReplica>().Select(replica => replica.Machine.State);

    private IEnumerable<string> Problems() => _cluster[0].Engine.View.Current.Problems.Select(problem => problem.Code);

    private void Begin(int nodes, Func<uint, EvictionPolicy> policy, long maxBytes = MaxBytes) => _cluster = TestCluster.Formed(
        nodes, Partitions, options => options with { MaxMemoryBytes = maxBytes, EvictionPolicy = policy(options.Self.Value) });

    private List<KeptReply> Put(string prefix, int count, uint node = 0, long lifeMs = 0) => Ask(count, node, i => Fakes.Requests.Encode(new Request
    {
        Id = (ulong)i,
        Operation = Operation.Put,
        Key = Encoding.UTF8.GetBytes($"{prefix}{i}"),
        Value = Value,
        Expiry = lifeMs == 0 ? default : Expiry.After(lifeMs),
    }));

    private int CountFound(string prefix, int count) =>
        Ask(count, 0, i => Fakes.Requests.Get((ulong)i, $"{prefix}{i}")).Count(reply => reply.Flags.HasFlag(ReplyFlags.Found));

    /// <summary>Sends requests, 16 at a time, and notes how full any node gets.</summary>
    private List<KeptReply> Ask(int count, uint node, Func<int, byte[]> request)
    {
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[node].Engine.Open(sink);
        int sent = 0;
        _cluster.Until(() =>
        {
            _fullest = Math.Max(_fullest, _cluster.Nodes.Max(other => (double)other.Engine.UsedMemoryBytes / MaxBytes));
            while (sent < Math.Min(count, sink.Replies.Count + 16))
            {
                session.Submit(request(sent++));
            }

            return sink.Replies.Count == count;
        });
        return sink.Replies;
    }
}
