using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api.Tests.Streams;

/// <summary>The items that streams consist of, in snapshots and in the history.</summary>
public sealed class StreamItemTests
{
    [Theory]
    [InlineData(StreamPart.Entry, "0102012C00", "01610162")]
    [InlineData(StreamPart.Counters, "02", "02012C00010101020A")]
    [InlineData(StreamPart.Group, "03000167", "02012C000A")]
    [InlineData(StreamPart.Consumer, "04000167000163", "8001")]
    [InlineData(StreamPart.Pending, "0500016702012C00", "00016380010A")]
    [InlineData(StreamPart.Owned, "0600016700016302012C00", "")]
    public void The_bytes_of_items_are_frozen(StreamPart part, string name, string value)
    {
        var item = new StreamItem { Part = part, Id = new(300, 0), Group = "g"u8, Consumer = "c"u8, Fields = "\u0001a\u0001b"u8, MaxDeletedId = new(1, 2), Count = 5, TimeMs = 128 };
        ReadOnlySpan<byte> stored = item.Write(new byte[item.MaxBytes], out int nameLength);
        Assert.Equal((name, value), (Convert.ToHexString(stored[..nameLength]), Convert.ToHexString(stored[nameLength..])));
        Assert.Equal(stored.ToArray(), StreamItem.Read(stored).Write(new byte[item.MaxBytes], out _).ToArray());
    }

    [Fact]
    public void Stored_ids_compare_as_ids_do()
    {
        ulong[] halves = [0, 1, 255, 256, 65_535, 1UL << 40, ulong.MaxValue];
        StreamId[] ids = [.. halves.SelectMany(ms => halves.Select(sequence => new StreamId(ms, sequence)))];
        string[] stored = [.. ids.Select(Stored)];
        Assert.Equal(ids.Order(), ids);
        Assert.Equal(stored.Distinct().Order(StringComparer.Ordinal), stored);
    }

    [Theory]
    [InlineData(EditStep.Add, "0102012C00", "0161")]
    [InlineData(EditStep.Add, "0102012C00", "")]
    [InlineData(EditStep.Add, "0102012C00", "01610562")]
    [InlineData(EditStep.Add, "0102002C00", "01610162")]
    [InlineData(EditStep.Add, "0600016700016302012C00", "")]
    [InlineData(EditStep.Put, "03000167", "02012C000A00")]
    [InlineData(EditStep.Put, "07", "")]
    [InlineData(EditStep.Take, "02", "")]
    [InlineData(EditStep.Take, "030001", "")]
    [InlineData(EditStep.Trim, "03000167", "")]
    public void A_step_that_would_spoil_a_stream_is_none(EditStep step, string name, string value) =>
        Assert.False(StreamItem.TryRead(new EditItem { Step = step, Name = Convert.FromHexString(name), Value = Convert.FromHexString(value) }, out _));

    [Fact]
    public void The_steps_of_a_stream_are_frozen()
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.Stream, log);
        var entry = new StreamItem { Part = StreamPart.Entry, Id = new(1, 0), Fields = "\0\0"u8 };
        entry.AddTo(log);
        entry.AddTo(log, EditStep.Trim);
        Assert.Equal("05" + "0A0401010100020000" + "0B0401010100", Convert.ToHexString(log.WrittenSpan));
    }

    private static string Stored(StreamId id)
    {
        byte[] bytes = new byte[StreamId.MaxStoredBytes];
        var writer = new ByteWriter(bytes);
        id.Write(ref writer);
        return Convert.ToHexString(bytes, 0, writer.Written);
    }
}
