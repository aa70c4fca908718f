using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

/// <summary>Small writes with large replies, on nodes that have 256 KiB for replies.</summary>
public sealed class ReplyEstimatesTests : IDisposable
{
    private const int Writes = 12;
    private const int ValueBytes = 100_000;

    private static readonly string Value = new('v', ValueBytes);

    private readonly TestCluster _cluster =
        TestCluster.Formed(nodes: 3, partitions: 1, static options => options with { Budget = new BufferBudget(1 << 20) });

    public ReplyEstimatesTests() =>
        _cluster.Until(() => _cluster.Nodes.All(static node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("getdel", 0)]
    [InlineData("getdel", 1)]
    [InlineData("lpop", 0)]
    [InlineData("lpop", 1)]
    [InlineData("etcd", 0)]
    public void A_burst_of_writes_with_large_replies_takes_turns(string kind, uint fromLeader)
    {
        Send(0, id => kind switch
        {
            "getdel" => Fakes.Requests.Put(id, $"key{id}", Value),
            "lpop" => Fakes.Requests.Call(id, Function.RPush, ["list", Value]),
            _ => Txn(id, new SpacePut(KeyOf(id), new byte[ValueBytes])),
        });

        RecordingSink sink = Send(fromLeader, id => kind switch
        {
            "getdel" => Fakes.Requests.Encode(
                new Request { Id = id, Operation = Operation.Delete, Key = KeyOf(id), Flags = RequestFlags.ReturnOld }),
            "lpop" => Fakes.Requests.Call(id, Function.LPop, ["list"]),
            _ => Txn(id, new SpacePut(KeyOf(Writes), default), new SpaceRange(new SpaceKeys(KeyOf(id)))),
        });

        Assert.All(sink.Replies, static reply => Assert.InRange(reply.Payload.Length, ValueBytes, ValueBytes + 100));
        Assert.InRange(sink.MostAtOnce, 1, 3);
    }

    [Fact]
    public void An_etcd_write_whose_result_exceeds_the_budget_changes_nothing()
    {
        Send(0, static id => Txn(id, new SpacePut(KeyOf(id), new byte[ValueBytes])));
        RecordingSink before = Send(0, static id => Txn(id, new SpaceRange(SpaceKeys.All) { KeysOnly = true }));

        RecordingSink refused = Send(1, static id => id % 2 == 0
            ? Txn(id, new SpaceDelete(SpaceKeys.All) { ReturnsPrevious = true })
            : Txn(id, new SpacePut(KeyOf(Writes), default), new SpaceRange(SpaceKeys.All)));

        Assert.All(refused.Replies, static reply => Assert.True(StoredErrors.IsOverBudget(Encoding.UTF8.GetBytes(reply.Payload))));
        RecordingSink after = Send(0, static id => Txn(id, new SpaceRange(SpaceKeys.All) { KeysOnly = true }));
        Assert.Equal((FaultCode.None, before.Replies[0].Payload), (after.Replies[0].Fault, after.Replies[0].Payload));
    }

    private static byte[] KeyOf(ulong id) => Encoding.UTF8.GetBytes($"key{id}");

    private static byte[] Txn(ulong id, params SpaceOperation[] operations) =>
        Fakes.Requests.Encode(SpaceCalls.Txn(SpaceName.Default, new SpaceTxn([], operations, [])).ToRequest() with { Id = id });

    private RecordingSink Send(uint fromLeader, Func<ulong, byte[]> request)
    {
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[(_cluster.LeaderOf(0)!.Value + fromLeader) % 3].Engine.Open(sink);
        for (ulong id = 0; id < Writes; id++)
        {
            session.Submit(request(id));
        }

        _cluster.Until(() => sink.Replies.Count == Writes);
        return sink;
    }
}
