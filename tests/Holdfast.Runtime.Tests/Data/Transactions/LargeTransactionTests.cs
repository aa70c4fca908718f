using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>A transaction over all partitions with four keys in each. One partition's keys fill a wave and use up a turn.</summary>
public sealed class LargeTransactionTests : IDisposable
{
    private const int Partitions = SpreadScene.Partitions;
    private const int KeysPerPartition = 4;

    private readonly TestCluster _cluster =
        TestCluster.Formed(nodes: 3, Partitions, options => options with { WaveKeys = KeysPerPartition, SliceSteps = 1 });

    private readonly BatchClient _client;

    public LargeTransactionTests()
    {
        _client = new BatchClient(_cluster);
        _cluster.Until(() => _cluster.Nodes.SelectMany(ReplicasOf).All(one => one.Machine.State.FeatureLevel == FeatureLevels.Newest));
    }

    private int LockedPartitions => Enumerable.Range(0, Partitions).Count(IsLocked);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void The_partitions_prepare_and_finish_one_at_a_time()
    {
        BatchSink transaction = BeginWritingAll();
        List<int> locked = [0];
        _cluster.Until(() =>
        {
            locked.Add(LockedPartitions);
            return transaction.Reply is not null;
        });

        Assert.Equal(FaultCode.None, transaction.Reply!.Fault);
        Assert.Equal(Partitions - 1, locked.Max());
        Assert.All(locked.Zip(locked.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, -1, 1));
        AssertAllWritten();
    }

    [Fact]
    public void A_reply_at_the_commit_waits_until_all_finishes_are_sent()
    {
        _client.Wait(BeginWritingAll(flags: RequestFlags.WithoutRevisions));

        Assert.InRange(LockedPartitions, 0, 2);
        AssertAllWritten();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_short_timeout_ends_the_pacing_and_not_the_transaction()
    {
        Assert.Equal(FaultCode.None, _client.Wait(BeginWritingAll(timeoutMs: 200)).Fault);
        AssertAllWritten();
    }

    [Fact]
    public void A_transaction_that_prepares_for_longer_than_the_recovery_waits_is_not_aborted()
    {
        _cluster.StepMicros = 40_000;
        BatchSink transaction = BeginWritingAll(timeoutMs: 60_000);
        HashSet<TransactionId> attempts = [];
        int steps = 0;
        _cluster.Until(() =>
        {
            steps += LockedPartitions > 0 ? 1 : 0;
            attempts.UnionWith(_cluster.Nodes.SelectMany(ReplicasOf).SelectMany(replica => replica.Machine.State.OpenTransactions));
            return transaction.Reply is not null;
        });

        Assert.InRange(steps * _cluster.StepMicros, 4_000_000, int.MaxValue);
        Assert.Equal(FaultCode.None, transaction.Reply!.Fault);
        Assert.Single(attempts);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_huge_transaction_stays_in_waves_beyond_its_timeout()
    {
        string value = new('v', Limits.MaxSmallBatchBytes / Partitions);
        using var cluster = TestCluster.Formed(nodes: 1, Partitions, static options => options with { WaveKeys = KeysPerPartition });
        cluster.Until(() => ReplicasOf(cluster[0]).All(one => one.Machine.State.FeatureLevel == FeatureLevels.Newest));
        cluster.StepMicros = 150_000;
        var client = new BatchClient(cluster);
        for (int partition = 0; partition < Partitions; partition++)
        {
            client.Add(Operation.Put, SpreadScene.KeyIn(partition), value);
        }

        long beganMs = cluster.NowMs;
        BatchSink transaction = client.Begin(0, SpreadScene.KeyIn(0));
        List<int> locked = [0];
        cluster.Until(() =>
        {
            locked.Add(ReplicasOf(cluster[0]).Count(replica => !replica.Machine.State.Locks.IsEmpty));
            return transaction.Reply is not null;
        });

        Assert.Equal(FaultCode.None, transaction.Reply!.Fault);
        Assert.InRange(cluster.NowMs - beganMs, Limits.DefaultTimeoutMs, long.MaxValue);
        Assert.All(locked.Zip(locked.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, -1, 1));
        Assert.Equal(value, client.Get(0, SpreadScene.KeyIn(Partitions - 1)));
    }

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(0)]
    [InlineData(1)]
    public void A_huge_share_of_one_partition_arrives_whole(int partition)
    {
        using var cluster = TestCluster.Formed(nodes: 1, Partitions, segmentBytes: 64 << 20);
        cluster.Until(() => ReplicasOf(cluster[0]).All(one => one.Machine.State.FeatureLevel == FeatureLevels.Newest));
        string[] keys = [.. Enumerable.Range(0, 5).Select(i => $"{{{SpreadScene.KeyIn(partition)}}}{i}")];
        string ValueOf(string key) => string.Concat(Enumerable.Repeat(key, (5 << 20) / key.Length));
        var client = new BatchClient(cluster);
        client.Add(Operation.Put, SpreadScene.KeyIn(1 - partition), "small");
        Array.ForEach(keys, key => client.Add(Operation.Put, key, ValueOf(key)));

        Assert.Equal(FaultCode.None, client.Send(0, SpreadScene.KeyIn(0)).Fault);
        Assert.All(keys, key => Assert.Equal(ValueOf(key), client.Get(0, key)));
    }

    [Fact]
    public void The_partitions_finish_a_committed_transaction_whose_coordinator_crashes_between_waves()
    {
        uint coordinator = _cluster.LeaderOf(0)!.Value;
        BeginWritingAll(node: coordinator);
        _cluster.Until(() => LockedPartitions == Partitions - 1);
        _cluster.Until(() => LockedPartitions < Partitions / 2);
        _cluster.Crash(coordinator);
        _cluster.Restart(coordinator);

        _cluster.Until(() => _cluster.HasLeaders(Partitions) && _cluster.Nodes.All(node => node.Engine.OpenTransactions == 0));
        AssertAllWritten();
    }

    [Fact]
    public void No_leader_is_lost_while_each_turn_has_time_for_only_one_partition()
    {
        _cluster.Steps(4000);
        Term[] terms = [.. ReplicasOf(_cluster[0]).Select(replica => replica.Raft.Term)];
        _cluster.StepMicros = 100_000;
        foreach (TestNode node in _cluster.Nodes)
        {
            node.TakesOneTurn = true;
        }

        List<BatchSink> writes = [];
        for (int i = 0; i < 3 * Partitions; i++)
        {
            string key = SpreadScene.KeyIn(i % Partitions);
            writes.Add(Begin(_cluster.LeaderOf(i % Partitions)!.Value, [key], timeoutMs: 60_000));
        }

        _cluster.Until(() =>
        {
            Assert.All(_cluster.Nodes.SelectMany(ReplicasOf), replica => Assert.NotNull(replica.Raft.Leader));
            return writes.TrueForAll(write => write.Reply is not null);
        });

        Assert.All(writes, write => Assert.Equal(FaultCode.None, write.Reply!.Fault));
        Assert.Equal(terms, ReplicasOf(_cluster[0]).Select(replica => replica.Raft.Term));
    }

    private static IEnumerable<PartitionReplica> ReplicasOf(TestNode node) => node.Engine.Replicas.OfType<PartitionReplica>();

    private static IEnumerable<string> Keys() =>
        from partition in Enumerable.Range(0, Partitions)
        from i in Enumerable.Range(0, KeysPerPartition)
        select SpreadScene.KeyIn(partition, $"k{i}-");

    private bool IsLocked(int partition) => _cluster.Nodes.SelectMany(ReplicasOf)
        .Any(replica => replica.IsLeader && replica.Group.Partition.Value == partition && !replica.Machine.State.Locks.IsEmpty);

    private BatchSink BeginWritingAll(uint node = 0, RequestFlags flags = RequestFlags.None, uint timeoutMs = 0) =>
        Begin(node, Keys(), flags, timeoutMs);

    private BatchSink Begin(uint node, IEnumerable<string> names, RequestFlags flags = RequestFlags.None, uint timeoutMs = 0)
    {
        var batch = new BatchBuilder();
        byte[][] keys = [.. names.Select(Encoding.UTF8.GetBytes)];
        foreach (byte[] key in keys)
        {
            batch.Add(new Request { Operation = Operation.Put, Key = key, Value = "written"u8 });
        }

        Request request = batch.ToRequest(keys[0]);
        (request.Id, request.Flags, request.TimeoutMs) = (1, request.Flags | flags, timeoutMs);
        return _client.Begin(node, Fakes.Requests.Encode(request));
    }

    private void AssertAllWritten() => Assert.All(Keys(), key => Assert.Equal("written", _client.Get(0, key)));
}
