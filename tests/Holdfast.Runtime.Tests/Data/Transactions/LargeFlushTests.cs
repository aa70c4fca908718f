using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>A flush of database 0, which has many keys in the flush's home partition and in another one. Database 1 has keys too.</summary>
public sealed class LargeFlushTests : IDisposable
{
    private const int Partitions = SpreadScene.Partitions;
    private const int AtOnce = 1024;
    private const int Keys = AtOnce + 400;
    private const int KeysPerTick = 8;

    private readonly TestCluster _cluster =
        TestCluster.Formed(nodes: 3, Partitions, static options => options with { WaveKeys = 4 * KeysPerTick });

    private readonly BatchClient _client;

    public LargeFlushTests()
    {
        _client = new BatchClient(_cluster);
        _cluster.Until(() => States.All(static state => state.FeatureLevel == FeatureLevels.Newest));
        for (int partition = 0; partition < 2; partition++)
        {
            for (int i = 0; i < Keys; i++)
            {
                _client.Add(Operation.Put, Key(partition, i), "old");
            }

            Assert.Equal(FaultCode.None, _client.Send(0, Key(partition, 0)).Fault);
            Assert.Equal(FaultCode.None, _client.Exchange(0, InDatabaseOne(Operation.Put, partition)).Fault);
        }
    }

    private IEnumerable<KeyspaceState> States =>
        _cluster.Nodes.SelectMany(static node => node.Engine.Replicas.OfType<PartitionReplica>()).Select(static one => one.Machine.State);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Each_entry_deletes_a_few_keys_and_the_other_database_is_served_meanwhile()
    {
        Assert.Equal(2 * Keys, _client.Wait(BeginFlush()).Number);
        BatchSink read = _client.BeginGet(0, Key(1, Keys - 1));
        BatchSink count = _client.Begin(0, Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Count, Partition = new(1) }));
        _cluster.Steps(3);

        Assert.Equal(FaultCode.None, _client.Exchange(0, InDatabaseOne(Operation.Put, partition: 1)).Fault);
        Assert.Equal(FaultCode.None, _client.Exchange(0, InDatabaseOne(Operation.Get, partition: 1)).Fault);

        PartitionReplica leader = LeaderOf(1);
        Assert.Equal((true, null, null), (leader.Machine.State.IsFlushing, read.Reply, count.Reply));
        (long left, ulong index) = (leader.Machine.State.CountIn(0), leader.StateIndex.Value);
        Assert.Empty(_client.Wait(read).Payload);
        Assert.InRange(left, 1, (long)(leader.StateIndex.Value - index) * KeysPerTick);
        Assert.Equal(1, _client.Wait(count).Number);
        AssertSettled(keys: 2);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(1, false)]
    public void A_write_that_arrives_while_the_flush_is_in_the_log_is_not_applied_to_a_key_that_is_left(int partition, bool isTransaction)
    {
        uint node = _cluster.LeaderOf(partition)!.Value;
        PartitionReplica leader = LeaderOf(partition);
        var alone = new Request { Id = 1, Operation = Operation.Flush, Argument = 1, Partition = new((uint)partition) };
        _ = isTransaction ? BeginFlush() : _client.Begin(node, Fakes.Requests.Encode(alone));
        var append = new Request { Id = 1, Operation = Operation.Append, Key = Encoding.UTF8.GetBytes(Key(partition, Keys - 1)) };
        byte[] request = Fakes.Requests.Encode(append with { Value = "+"u8 });

        // One write arrives in each step, so that some are right behind each entry of the flush.
        List<BatchSink> appends = [];
        _cluster.Until(() =>
        {
            appends.Add(_client.Begin(node, request));
            return leader.Machine.State.IsFlushing;
        });

        Assert.All(appends, sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Fault));
        Assert.Matches(@"^\++$", _client.Get(node, Key(partition, Keys - 1)));
    }

    [Fact]
    public void A_new_leader_continues_the_flush()
    {
        _client.Wait(BeginFlush());
        uint leader = _cluster.LeaderOf(1)!.Value;
        Assert.True(LeaderOf(1).Machine.State.IsFlushing);

        _cluster.Crash(leader);
        Assert.Empty(_client.Get((leader + 1) % 3, Key(1, Keys - 1)));
        _cluster.Restart(leader);

        AssertSettled(keys: 2);
    }

    [Theory]
    [InlineData(EvictionPolicy.NoEviction)]
    [InlineData(EvictionPolicy.AllKeysLru)]
    public void A_write_at_the_memory_limit_waits_for_the_flush_and_evicts_nothing(EvictionPolicy policy)
    {
        _client.Wait(BeginFlush());
        _cluster.Until(() => States.Count(static state => state.IsFlushing) == 3 * 2);
        foreach (Engine engine in _cluster.Nodes.Select(static node => node.Engine))
        {
            engine.MemorySettings = engine.MemorySettings with { MaxBytes = engine.UsedMemoryBytes - 8_000, Policy = policy };
        }

        _client.Put(Key(1, Keys - 1), "new");

        AssertSettled(keys: 3);
    }

    private static string Key(int partition, int number) => $"{{{SpreadScene.KeyIn(partition)}}}{number:D4}";

    private static byte[] InDatabaseOne(Operation operation, int partition) => Fakes.Requests.Encode(
        new Request { Id = 1, Operation = operation, Key = KeyDatabase.KeyOf(1, Encoding.UTF8.GetBytes(Key(partition, 0))) });

    private BatchSink BeginFlush() => _client.Add(Operation.Flush, "", argument: 1).Begin(0, "");

    private PartitionReplica LeaderOf(int partition) => _cluster[_cluster.LeaderOf(partition)!.Value].Engine.Replicas
        .OfType<PartitionReplica>().Single(replica => replica.Group.Partition.Value == partition);

    private void AssertSettled(int keys) =>
        _cluster.Until(() => States.Sum(static state => state.Count) == 3 * keys && States.All(static state => state.Locks.IsEmpty));
}
