using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Space;

public sealed class IdlePartitionsTests : IDisposable
{
    private const int ValueBytes = 100_000;
    private const int IdleMs = (int)(IdlePartitions.IdleMicros / 1000);

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1, segmentBytes: 16 << 20);
    private readonly RecordingSink _sink = new();
    private ulong _id;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void An_idle_partition_frees_history_and_log_entries_on_all_replicas_until_the_next_writes()
    {
        Write(20);
        Wait(IdleMs / 2);
        AssertAll(memory => memory.History > 18 * ValueBytes && memory.Log > 4 * ValueBytes);

        Wait(IdleMs);
        AssertAll(memory => memory.History < IdlePartitions.HistoryBytes && memory.Log < 2 * ValueBytes);

        Write(20);
        Wait(IdleMs / 2);
        AssertAll(memory => memory.History > 18 * ValueBytes);
    }

    [Fact]
    public void A_watch_keeps_the_history_of_an_idle_partition()
    {
        Send(Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Changes, Flags = RequestFlags.FromNow }));
        Write(20);
        Wait(2 * IdleMs);
        AssertAll(memory => memory.History > 18 * ValueBytes);
    }

    [Fact]
    public void An_idle_partition_keeps_the_entries_that_a_replica_lacks()
    {
        uint leader = _cluster.LeaderOf(0)!.Value;
        uint down = leader == 2 ? 1U : 2U;
        _cluster.Crash(down);
        Write(20);
        Wait(2 * IdleMs);
        Assert.True(_cluster[leader].Engine.MeasuredMemory.Log > 20 * ValueBytes);

        _cluster.Restart(down);
        _cluster.Until(() => _cluster[leader].Engine.MeasuredMemory.Log < ValueBytes);
        Assert.Equal(LogIndex.Zero, _cluster[down].Engine.FindReplica(new PartitionId(0).Group)!.SnapshotIndex);
    }

    private void AssertAll(Func<EngineMemory, bool> holds) =>
        Assert.All(_cluster.Nodes.Select(node => node.Engine.MeasuredMemory), memory => Assert.True(holds(memory), memory.ToString()));

    private void Wait(int milliseconds)
    {
        _cluster.StepMicros = 10_000;
        _cluster.Steps(milliseconds / 10);
    }

    private void Write(int count)
    {
        for (int i = 0; i < count; i++)
        {
            Send(Fakes.Requests.Put(++_id, "key", new string('x', ValueBytes)));
        }
    }

    private void Send(byte[] request)
    {
        using IRequestSession session = _cluster[0].Engine.Open(_sink);
        session.Submit(request);
        _cluster.Until(() => _sink.Find(_id) is not null);
    }
}
