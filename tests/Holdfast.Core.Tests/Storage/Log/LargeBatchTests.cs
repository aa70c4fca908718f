using Holdfast.Primitives;

namespace Holdfast.Storage.Tests.Log;

public sealed class LargeBatchTests
{
    private const int Records = 32;
    private const int RecordBytes = 100_000;

    [Fact]
    public void Recovery_needs_memory_for_one_record_and_not_for_its_whole_batch()
    {
        LogHarness harness = new LogHarness().Recover();
        for (uint group = 1; group <= Records; group++)
        {
            harness.Entries(group, 1, 1, new string('x', RecordBytes));
        }

        harness.Flush();
        harness.Seal();
        var visitor = new Counter();
        long before = GC.GetAllocatedBytesForCurrentThread();
        RecoveredLog recovered = WriteAheadLog.Recover(harness.Disk, harness.Options, visitor);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal((LogVerdict.Clean, Records * RecordBytes), (recovered.Verdict, visitor.Bytes));
        Assert.InRange(allocated, 0, Records * RecordBytes / 2);
    }

    private sealed class Counter : IRecordVisitor
    {
        public int Bytes { get; private set; }

        public void State(GroupId group, ReadOnlySpan<byte> payload) => Bytes += payload.Length;

        public void Entries(GroupId group, LogIndex first, LogIndex last, ReadOnlyMemory<byte> payload, RecordPlace place) =>
            Bytes += payload.Length;

        public void Forgotten(GroupId group) => Bytes = 0;

        public void AllForgotten() => Bytes = 0;
    }
}
