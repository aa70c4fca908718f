using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Bench.Micro.Fakes;

namespace Holdfast.Bench.Micro.Tests;

/// <summary>Finding out that a write is short allocates nothing. Decoding an etcd transaction does, and so does a trial run.</summary>
public sealed class WriteEstimateAllocationTests : IReplySink, IDisposable
{
    private const int Depth = 16;

    private static readonly byte[] Key = [.. "/registry/pods/default/web"u8];

    private readonly MemoryCluster _cluster = new(nodes: 1, partitions: 1, stepMicros: 20);
    private readonly IRequestSession _session;
    private int _inFlight;

    public WriteEstimateAllocationTests()
    {
        _cluster.Form();
        _session = _cluster[0].Open(this);

        // A partition without collections estimates nothing.
        Send(Encode(Call(Function.RPush, "other", "element")));
    }

    [Fact]
    public void An_etcd_put_is_decoded_once() => RequireOneDecode(SpaceTxn.Of(new SpacePut(Key, Key)));

    [Fact]
    public void A_conditional_etcd_update_is_decoded_once() => RequireOneDecode(new SpaceTxn(
        [new SpaceCompare(new(Key), SpaceCompareField.ModRevision, SpaceRelation.Equal)],
        [new SpacePut(Key, Key)],
        [new SpaceRange(new(Key)) { CountOnly = true }]));

    [Fact]
    public void A_short_call_has_no_trial_run() => Require(0, Call(Function.LPop, "absent"));

    [Fact]
    public void A_transaction_of_short_calls_has_no_trial_run()
    {
        var batch = new BatchBuilder();
        batch.Add(Call(Function.LSet, "other", "0", "element"));
        batch.Add(Call(Function.LPop, "absent"));
        Require(0, batch.ToRequest("other"u8, sequential: true));
    }

    void IReplySink.OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            _inFlight -= reply.Fault == FaultCode.None ? 1 : throw new InvalidOperationException($"a write failed: {reply.Fault}");
        }
    }

    public void Dispose()
    {
        _session.Dispose();
        _cluster.Dispose();
    }

    private static Request Call(Function function, params string[] words)
    {
        byte[][] arguments = [.. words.Select(Encoding.ASCII.GetBytes)];
        byte[] body = new byte[CallBody.HeaderBytes + arguments.Sum(static argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, function, keys: 1, arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        return new Request { Operation = Operation.Call, Key = arguments[0], Value = body };
    }

    private static byte[] Encode(Request request)
    {
        var output = new ArrayBufferWriter<byte>();
        for (request.Id = 1; request.Id <= Depth; request.Id++)
        {
            request.Write(output);
        }

        return output.WrittenSpan.ToArray();
    }

    private void RequireOneDecode(SpaceTxn txn)
    {
        var encoded = new ArrayBufferWriter<byte>();
        SpaceTxnCodec.Write(txn, new SpaceEncoder(encoded));
        Assert.NotNull(SpaceTxnCodec.Read(encoded.WrittenMemory));
        var decode = ManagedBytes.Begin();
        _ = SpaceTxnCodec.Read(encoded.WrittenMemory);
        Require((int)decode.Allocated * 3 / 2, SpaceCalls.Txn(SpaceName.Default, txn).ToRequest());
    }

    private void Require(int bytes, Request write)
    {
        byte[] requests = Encode(write);
        AllocationBudget.Require(bytes, () => Send(requests), Depth);
    }

    private long Send(byte[] requests)
    {
        _inFlight = Depth;
        _session.Submit(requests);
        for (int step = 0; _inFlight > 0; step++)
        {
            Assert.True(step < 10_000);
            _cluster.Step();
        }

        return Depth;
    }
}
