using System.Buffers;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

public class HistoryCursorTests
{
    [Fact]
    public void A_target_waits_at_its_marker_until_the_source_is_read_up_to_its_own()
    {
        var cursor = new HistoryCursor([new(10), new(3)]);
        byte[] marker = Marker(source: 0, target: 1, givenAt: 12);

        Assert.Equal(["other"], Read(cursor, 1, through: 15, Put("other", 4), Slots(marker, 13), Put("moved", 14)));
        Assert.True(cursor.IsWaiting(1));
        Assert.Equal(["moved"], Read(cursor, 0, through: 11, Put("moved", 11)));
        Assert.True(cursor.IsWaiting(1));
        Assert.Empty(Read(cursor, 0, through: 12, Slots(marker, 12)));
        Assert.False(cursor.IsWaiting(1));
        Assert.Equal([new(12), new(12)], cursor.Positions.ToArray());

        Assert.Equal(["moved"], Read(cursor, 1, through: 15, Slots(marker, 13), Put("moved", 14)));
        Assert.Equal([new(12), new(15)], cursor.Positions.ToArray());
    }

    [Fact]
    public void A_marker_adds_the_partitions_that_it_names_at_their_start()
    {
        var cursor = new HistoryCursor([new(10)]);

        Assert.Empty(Read(cursor, 0, through: 11, Slots(Marker(source: 0, target: 1, givenAt: 11), 11)));
        Assert.Empty(Read(cursor, 0, through: 30, Slots(Marker(source: 2, target: 0, givenAt: 29), 30)));

        Assert.Equal([new(29), default, default], cursor.Positions.ToArray());
        Assert.True(cursor.IsWaiting(0));
    }

    [Fact]
    public void Only_the_last_entry_of_a_revision_advances_the_position()
    {
        var cursor = new HistoryCursor([new(1)]);
        ReadOnlySpan<byte> page = [.. Put("a", 2), .. Put("b", 2)];

        Assert.True(cursor.TryRead(0, ref page, new Revision(5), out _));
        Assert.Equal(new Revision(1), cursor[0]);
        Assert.True(cursor.TryRead(0, ref page, new Revision(5), out _));
        Assert.Equal(new Revision(2), cursor[0]);
    }

    [Fact]
    public void A_malformed_marker_is_not_passed()
    {
        var cursor = new HistoryCursor([new(1)]);

        Assert.Empty(Read(cursor, 0, through: 3, Slots([1, 2, 3], 2), Put("a", 3)));

        Assert.Equal((new Revision(1), false), (cursor[0], cursor.IsWaiting(0)));
    }

    private static List<string> Read(HistoryCursor cursor, int partition, ulong through, params byte[][] items)
    {
        List<string> keys = [];
        ReadOnlySpan<byte> page = [.. items.SelectMany(item => item)];
        while (cursor.TryRead(partition, ref page, new Revision(through), out ChangeItem change))
        {
            keys.Add(Encoding.UTF8.GetString(change.Key));
        }

        return keys;
    }

    private static byte[] Marker(uint source, uint target, ulong givenAt) =>
        new SlotMarker(new SlotMove(1, new PartitionId(source), new PartitionId(target), SlotRange.Of(0, 8)), new(givenAt)).ToBytes();

    private static byte[] Put(string key, ulong revision) =>
        Encode(new ChangeItem { Kind = ChangeKind.Put, Key = Encoding.UTF8.GetBytes(key), Revision = new(revision) });

    private static byte[] Slots(byte[] marker, ulong revision) =>
        Encode(new ChangeItem { Kind = ChangeKind.Slots, Value = marker, Revision = new(revision) });

    private static byte[] Encode(ChangeItem item)
    {
        var bytes = new ArrayBufferWriter<byte>();
        item.Write(bytes);
        return bytes.WrittenSpan.ToArray();
    }
}
