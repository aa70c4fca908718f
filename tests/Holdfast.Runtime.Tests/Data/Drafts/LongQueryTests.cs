using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>A script's command with a large result runs in slices, and a huge result reaches the script without a copy.</summary>
public sealed class LongQueryTests : IDisposable
{
    private const int ElementBytes = 1 << 20;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, partitions: 1, options => options with { SliceSteps = 20_000 });
    private readonly RecordingSink _sink = new();
    private readonly BatchClient _client;

    public LongQueryTests() => _client = new BatchClient(_cluster);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Other_keys_are_served_while_a_script_reads_a_huge_list(bool writesFirst)
    {
        int elements = SharedArrays.MinBytes / ElementBytes;
        Fill(elements);
        long before = GC.GetAllocatedBytesForCurrentThread();
        Drain script = BeginUntilPaused(writesFirst);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, SharedArrays.MinBytes * 3 / 4);

        Assert.Empty(_client.Get(0, "other"));
        Assert.True(script.IsReading);

        _cluster.Until(() => _sink.Find(1) is not null);
        Assert.True(_sink.Find(1)!.IsDone);
        Assert.Equal((2, elements + (writesFirst ? 1 : 0), true), (script.Runs, script.Elements, script.IsShared));
    }

    [Fact]
    public void A_flush_during_the_command_restarts_the_script()
    {
        Fill(elements: 12);
        Drain script = BeginUntilPaused(writesFirst: false);

        Assert.Equal(FaultCode.None, _client.Exchange(0, Encode(new Request { Id = 1, Operation = Operation.Flush })).Fault);

        _cluster.Until(() => _sink.Find(1) is not null);
        Assert.Equal((true, 3, 0), (_sink.Find(1)!.IsDone, script.Runs, script.Elements));
    }

    private void Fill(int elements)
    {
        byte[] push = Call(1, Function.RPush, ["list", new string('e', ElementBytes)]);
        for (int i = 0; i < elements; i++)
        {
            Assert.Equal(FaultCode.None, _client.Exchange(0, push).Fault);
        }
    }

    private Drain BeginUntilPaused(bool writesFirst)
    {
        var script = new Drain(writesFirst);
        _cluster[0].TakesOneTurn = true;
        Assert.True(_cluster[0].Engine.Open(_sink).TryRun(1, script, ["list"u8.ToArray()], timeoutMs: 0));
        _cluster.Until(() => script.IsReading || _sink.Find(1) is not null);
        return script;
    }

    private sealed class Drain(bool writesFirst) : IKeyProgram
    {
        public int Runs { get; private set; }

        public bool IsReading { get; private set; }

        public long Elements { get; private set; }

        public bool IsShared { get; private set; }

        public void Run(IKeyCopies copies)
        {
            Runs++;
            if (writesFirst)
            {
                copies.CarryOut(Call(0, Function.RPush, ["list", "last"]), new ChunkedBuffer());
            }

            var replies = new ChunkedBuffer();
            IsReading = true;
            copies.CarryOut(Call(0, Function.LRange, ["list", "0", "-1"]), replies);
            IsReading = false;
            if (copies.LacksKey)
            {
                return;
            }

            _ = Reply.TryRead(replies[0].Span, out Reply reply, out _);
            _ = new ResultReader(reply.Payload).TryRead(out ResultNode array);

            // Only the array in which the command built its result has room before the reply.
            IsShared = SharedArrays.TryFind(replies[0].Span, out ArraySegment<byte> shared) && shared.Offset > 0;
            Elements = array.Number;
            copies.CarryOut(Encode(new Request { Operation = Operation.Delete, Key = "list"u8 }), new ChunkedBuffer());
        }
    }
}
