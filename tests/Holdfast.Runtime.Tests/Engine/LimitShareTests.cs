using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.EngineLife;

/// <summary>One node, whose keys are all in one partition.</summary>
public sealed class LimitShareTests : IDisposable
{
    private const int RequestsPerStep = 20_000;

    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = null!;

    private KeyspaceState State =>
        _cluster[0].Engine.Replicas.OfType<PartitionReplica>().MaxBy(static one => one.StateIndex)!.Machine.State;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, 16_000)]
    [InlineData(16, 1_000)]
    public void A_backlog_of_expired_keys_is_removed_at_a_rate_that_follows_the_slots(int partitions, int keysPerTick)
    {
        Form(partitions);
        Send(20_000, static (id, key) => Fakes.Requests.Encode(
            new Request { Id = id, Operation = Operation.Put, Key = key, Value = "v"u8, Expiry = Expiry.After(1_000) }));
        Assert.Equal(20_000, State.Count);

        long most = 0;
        for (long before = State.Count; before > 0; before = State.Count)
        {
            _cluster.Until(() => State.Count < before);
            most = Math.Max(most, before - State.Count);
        }

        Assert.Equal(keysPerTick, most);
    }

    [Theory]
    [InlineData(1, 100_000, 15_000)]
    [InlineData(1, 12_000, 12_000)]
    [InlineData(16, 200_000, 10_000)]
    public void The_limit_for_blocked_clients_follows_the_slots_within_the_budget(int partitions, int maxPendingRequests, int blocked)
    {
        Form(partitions, options => options with { MaxPendingRequests = maxPendingRequests });

        Send(15_000, static (id, key) =>
        {
            byte[] wait = new byte[ElementWait.Size];
            new ElementWait(KeyType.List, HasWaited: false, id).Write(wait);
            return Fakes.Requests.Encode(new Request { Id = id, Operation = Operation.Await, Key = key, Value = wait, Argument = 4_000 });
        });

        Assert.Equal(15_000 - blocked, _sink.Replies.Count);
        Assert.All(_sink.Replies, static reply => Assert.Contains("blocked clients", reply.Payload, StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(64 << 20, true)]
    [InlineData(256 << 20, false)]
    public void Further_shares_of_absence_marks_need_room_in_the_budget(long budgetBytes, bool isRefused)
    {
        Form(partitions: 1, options => options with { Budget = new BufferBudget(budgetBytes) });

        Send(AbsenceMarks.MaxCount + (2 * RequestsPerStep),
            static (id, key) => Fakes.Requests.Encode(new Request { Id = id, Operation = Operation.MarkAbsent, Key = key }));

        Assert.True(State.Marks.Count > AbsenceMarks.MaxCount);
        Assert.Equal(isRefused ? FaultCode.Overloaded : FaultCode.None, _sink.Replies.MaxBy(static reply => reply.Id)!.Fault);
    }

    private void Form(int partitions, Func<EngineOptions, EngineOptions>? change = null)
    {
        _cluster = TestCluster.Formed(nodes: 1, partitions, change, segmentBytes: 16 << 20);
        _cluster.Until(() => _cluster[0].Engine.Replicas.OfType<PartitionReplica>()
            .All(static replica => replica.Machine.State.FeatureLevel == FeatureLevels.Newest));
    }

    private void Send(int count, Func<ulong, byte[], byte[]> encode)
    {
        IRequestSession session = _cluster[0].Engine.Open(_sink);
        foreach (int[] ids in Enumerable.Range(1, count).Chunk(RequestsPerStep))
        {
            session.Submit([.. ids.SelectMany(id => encode((ulong)id, Encoding.ASCII.GetBytes($"{{tag}}{id}")))]);
            _cluster.Steps(10);
        }
    }
}
