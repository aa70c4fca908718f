using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Transfer.Tests.Migrate;

public sealed class ChangeBufferTests
{
    [Fact]
    public void A_backlog_is_divided_into_small_pages_of_whole_transactions()
    {
        var random = new Random(1);
        var buffer = new ChangeBuffer(new ulong[4], maxChanges: 50_000, maxBytes: 1 << 20);
        ulong[] ends = new ulong[4];
        void Add(int partition, int transaction) =>
            buffer.Add(Event(WatchEventKind.Put, partition, ++ends[partition]) with { Transaction = $"{transaction}" });

        // The last partition is rarely written, and some transactions commit in a different order in each partition.
        for (int id = 0; id < 10_000; id += 2)
        {
            (int first, int second) = (random.Next(3), id % 4_000 == 3_000 ? 3 : random.Next(3));
            int swap = random.Next(2);
            Add(first, id);
            Add(first, id + 1);
            Add(second, id + swap);
            Add(second, id + 1 - swap);
        }

        Array.ForEach([0, 1, 2, 3], partition => buffer.Add(Event(WatchEventKind.Progress, partition, ends[partition])));
        Assert.False(buffer.HasReleased);
        buffer.Release(ends);
        ulong[] taken = new ulong[4];
        while (buffer.HasReleased)
        {
            List<WatchEvent> page = buffer.TakePage(out bool isSplit);
            Assert.False(isSplit);
            Assert.InRange(page.Count, 1, 600);
            Assert.All(page.CountBy(static change => change.Transaction!), static transaction => Assert.Equal(2, transaction.Value));
            Assert.All(page, change => Assert.Equal(++taken[change.Partition.Value], change.Revision.Value));
            Assert.Equal(taken, buffer.Taken);
        }

        Assert.Equal(ends, taken);
        Assert.False(buffer.HasTransactions);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public void A_page_reports_that_it_ends_inside_a_transaction(ulong changes, bool expected)
    {
        var buffer = new ChangeBuffer(new ulong[1], maxChanges: 3, maxBytes: 1 << 20);
        for (ulong revision = 1; revision <= changes; revision++)
        {
            buffer.Add(Event(WatchEventKind.Put, 0, revision) with { Transaction = "one" });
        }

        buffer.Release([changes]);
        Assert.Equal((3, expected), (buffer.TakePage(out bool isSplit).Count, isSplit));
    }

    [Fact]
    public void The_changes_of_a_moved_key_keep_their_order()
    {
        var marker = new SlotMarker(new SlotMove(1, Source: new(0), Target: new(1), SlotRange.Of(0, 1)), GivenAt: new Revision(3));
        var buffer = new ChangeBuffer(new ulong[1], maxChanges: 100, maxBytes: 1 << 20);
        buffer.Add(Event(WatchEventKind.Put, 0, 1));
        buffer.Add(Event(WatchEventKind.Put, 0, 2));
        buffer.Add(Event(default, 0, 3) with { Marker = marker });
        buffer.Add(Event(default, 1, 4) with { Marker = marker });
        buffer.Add(Event(WatchEventKind.Put, 1, 5));

        buffer.Release([3, 5]);

        Assert.Equal([1UL, 2, 5], buffer.TakePage(out _).Select(static change => change.Revision.Value));
        Assert.Equal([3UL, 5], buffer.Taken);
    }

    private static WatchEvent Event(WatchEventKind kind, int partition, ulong revision) =>
        new(kind, new PartitionId((uint)partition), new Revision(revision), token: null);
}
