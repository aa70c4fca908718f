using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>The steps of a hand-over at their leaders. The tests send them, so no map announces the move.</summary>
public sealed class HandOverStepTests : IDisposable
{
    private const string Key = "b";
    private const long AnyBytes = 1 << 20;

    private static readonly Slot Slot = SlotHash.Of(Encoding.UTF8.GetBytes(Key));
    private static readonly SlotLayout Layout = new SlotLayout(2).WithMove(new SlotRange(Slot, Slot), new PartitionId(1));

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 2, static options => options with
    {
        MaxEntryBytes = 16 << 10,
        PieceBytes = 4 << 10,
    });

    private readonly BatchClient _client;

    public HandOverStepTests()
    {
        _client = new BatchClient(_cluster);
        _cluster.Until(() => Replicas.All(static replica => replica.Machine.State.FeatureLevel == FeatureLevels.Newest));
    }

    private IEnumerable<PartitionReplica> Replicas =>
        _cluster.Nodes.SelectMany(static node => node.Engine.Replicas).OfType<PartitionReplica>();

    private IEnumerable<PartitionReplica> Sources => Replicas.Where(static replica => replica.Group.Partition.Value == 0);

    private uint SourceLeader => _cluster.LeaderOf(0)!.Value;

    private static Request Give => HandOverRequests.Give(Layout, AnyBytes, AnyBytes);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_client_can_not_hand_over_slots()
    {
        BatchReply reply = _client.Exchange(SourceLeader, Fakes.Requests.Encode(Give with { Id = 1 }));

        Assert.Equal((FaultCode.BadRequest, "only nodes can hand over slots"), (reply.Fault, reply.Payload));
    }

    [Fact]
    public void A_step_for_another_partition_or_with_a_damaged_parcel_is_refused()
    {
        Assert.Equal(FaultCode.BadRequest, Send(0, Give with { Partition = new PartitionId(1) }).Reply!.Fault);

        byte[] parcel = Send(SourceLeader, Give).Payload;
        parcel[^5] ^= 1;
        Assert.Equal(FaultCode.BadRequest, Send(0, HandOverRequests.Take(Layout.Move!.Value, parcel)).Reply!.Fault);
    }

    [Fact]
    public void Steps_are_forwarded_and_can_be_repeated_also_with_a_parcel_in_pieces()
    {
        _client.Put(Key, new string('v', 100_000));
        BatchSink given = Send((SourceLeader + 1) % 3, Give);
        for (uint node = 0; node < 3; node++)
        {
            Assert.Equal(given.Payload, Send(node, Give).Payload);
            Assert.Equal(FaultCode.None, Send(node, HandOverRequests.Take(Layout.Move!.Value, given.Payload)).Reply!.Fault);
        }

        Assert.Equal(FaultCode.None, Send(0, HandOverRequests.Drop(Layout.Move!.Value)).Reply!.Fault);
        Assert.True(Send(1, Give) is { Reply: { Fault: FaultCode.None, Number: 1 }, Payload: [] });
        _cluster.Until(() => Replicas.All(static replica => replica.Machine.State.Count == replica.Group.Partition.Value));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_write_is_logged_behind_a_give(bool isOnSpace)
    {
        var layout = new SlotLayout(2);
        Request write = isOnSpace
            ? SpaceCalls.Txn(SpaceName.Default, new([], [new SpacePut("k"u8.ToArray(), "v"u8.ToArray())], [])).ToRequest()
            : new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(Key), Value = "v"u8 };
        Slot slot = SlotHash.Of(write.Key);
        uint source = layout.PartitionOf(slot).Value;
        uint leader = _cluster.LeaderOf((int)source)!.Value;

        BatchSink give = Begin(leader, HandOverRequests.Give(layout.WithMove(new(slot, slot), new(1 - source)), AnyBytes, AnyBytes));

        Assert.Equal(FaultCode.Moved, Send(leader, write).Reply!.Fault);
        Assert.Equal(1, _client.Wait(give).Number);
    }

    [Fact]
    public void A_new_leader_logs_no_write_behind_the_give_of_its_predecessor()
    {
        uint former = SourceLeader;
        LogIndex before = Sources.Max(static replica => replica.Raft.LastIndex);
        Begin(former, Give);
        _cluster.Until(() => Sources.All(replica => replica.Raft.LastIndex > before));
        _cluster.Crash(former);
        _cluster.Until(() => Sources.Any(static replica => replica.Serves));
        Assert.All(Sources, static replica => Assert.Equal(0U, replica.Machine.State.SlotVersion));

        var write = new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(Key), Value = "v"u8 };
        Assert.Equal(FaultCode.Moved, Send(Sources.Single(static replica => replica.Serves).Raft.Id.Node.Value, write).Reply!.Fault);
    }

    [Fact]
    public void A_give_takes_the_writes_of_a_transaction_that_was_prepared_before_it()
    {
        BatchSink transaction = _client.Add(Operation.Put, "a", "1").Add(Operation.Put, Key, "committed").Begin(0, "a");
        _cluster.Until(() => Sources.Any(static replica => replica.IsLeader && !replica.Locks.Logged.IsEmpty));

        BatchReply given = Send(SourceLeader, Give).Reply!;

        Assert.Equal(FaultCode.None, _client.Wait(transaction).Fault);
        Assert.Contains("committed", given.Payload, StringComparison.Ordinal);
    }

    [Fact]
    public void While_a_cut_is_read_a_give_is_refused_but_its_move_can_be_cancelled()
    {
        var cut = TransactionId.Read(Send(0, new Request { Operation = Operation.Cut }).Payload);
        Assert.Equal(FaultCode.None, Send(0, new Request { Operation = Operation.Count, Cut = cut }).Reply!.Fault);

        Assert.Equal(FaultCode.Overloaded, Send(0, Give).Reply!.Fault);
        Assert.True(Send(0, HandOverRequests.Give(Layout, AnyBytes, maxBytes: 0)).Reply is { Fault: FaultCode.None, Number: 0 });
        Assert.True(Send(0, Give).Reply is { Fault: FaultCode.None, Number: 0 });
    }

    private BatchSink Begin(uint node, in Request request)
    {
        var sink = new BatchSink();
        _cluster[node].Engine.OpenForCluster(sink).Submit(Fakes.Requests.Encode(request with { Id = 1 }));
        return sink;
    }

    private BatchSink Send(uint node, in Request request)
    {
        BatchSink sink = Begin(node, request);
        _client.Wait(sink);
        return sink;
    }
}
