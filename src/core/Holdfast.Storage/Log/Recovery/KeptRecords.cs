using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>The records that a start found in a log. They stay where they are while the log goes on, so that other threads can read them.</summary>
public sealed class KeptRecords
{
    /// <summary>Records that are so close together are read at once. It fits a core's cache.</summary>
    private const int StretchBytes = 256 * 1024;

    private readonly LogOptions _options;
    private readonly Dictionary<ulong, Segment> _segments;
    private Segment? _oldest;

    internal KeptRecords(LogOptions options, IReadOnlyList<Segment> live)
    {
        _options = options;
        _segments = live.ToDictionary(static segment => segment.Sequence);

        // Segments go in their order, so the oldest keeps all.
        _oldest = live.Count > 0 ? live[0] : null;
        _oldest?.Pins += 1;
    }

    /// <summary>The payloads of records, verified, each valid until the next is taken. Any thread may ask, and blocks.</summary>
    /// <param name="disk">The directory.</param>
    /// <param name="places">What <see cref="IRecordVisitor"/> was told, in <see cref="RecordPlace.LogOrder"/>.</param>
    /// <exception cref="DiskException">The disk failed, or a record is not what it was.</exception>
    public IEnumerable<ReadOnlyMemory<byte>> Read(IDisk disk, RecordPlace[] places)
    {
        using var content = new SegmentContent(disk, _options) { StretchBytes = 0 };
        for (int i = 0; i < places.Length; i++)
        {
            RecordPlace place = places[i];
            Segment segment = _segments[place.Segment];
            if (!content.Holds(segment, place.Offset, place.Bytes))
            {
                content.Of(segment, place.Offset, StretchOf(places.AsSpan(i)));
            }

            ReadOnlyMemory<byte> record = content.Of(segment, place.Offset, place.Bytes);
            yield return RecordHeader.TryRead(record.Span, segment.Seed, out RecordHeader header) && header.PayloadVerifies(record.Span, segment.Seed)
                ? record[RecordHeader.Size..]
                : throw new DiskException(DiskFault.Failed,
                    $"the record at byte {place.Offset} of {segment.Path} changed while it was being read");
        }
    }

    /// <summary>Nobody reads any more: the log may let go of them. On the engine's thread.</summary>
    public void Release()
    {
        _oldest?.Pins -= 1;
        _oldest = null;
    }

    /// <summary>The bytes from the first of some records to the end of the last one that is read with it.</summary>
    private static int StretchOf(ReadOnlySpan<RecordPlace> places)
    {
        RecordPlace first = places[0];
        int bytes = first.Bytes;
        foreach (RecordPlace place in places[1..])
        {
            int reach = place.Offset + place.Bytes - first.Offset;
            if (place.Segment != first.Segment || reach > StretchBytes)
            {
                break;
            }

            bytes = reach;
        }

        return bytes;
    }
}
