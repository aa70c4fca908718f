using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>A batch with an intact header, as found in a segment.</summary>
internal readonly record struct FoundBatch(BatchHeader Header, Body Body);

/// <summary>Everything in one segment file that verifies, wherever it stands.</summary>
internal sealed class SegmentScan
{
    private readonly List<FoundBatch> _batches = [];

    public required Segment Segment { get; init; }

    public required SegmentHeaderState State { get; init; }

    public required SegmentHeader Header { get; init; }

    public IReadOnlyList<FoundBatch> Batches => _batches;

    /// <summary>Looks at a segment's header only.</summary>
    public static SegmentScan Open(IDisk disk, LogOptions options, ulong sequence)
    {
        using IDiskFile file = disk.Open($"{options.Folder}/{LogFormat.SegmentName(sequence)}");
        Span<byte> bytes = stackalloc byte[SegmentHeader.Size];
        int read = file.Read(0, bytes);
        SegmentHeaderState state = SegmentHeader.Read(bytes[..read], options, sequence, out SegmentHeader header);
        return new SegmentScan { Segment = new Segment(options, sequence, file.Length), State = state, Header = header };
    }

    /// <summary>
    /// Finds the batches. Where no intact header stands, it goes on sector by sector: a header further on tells that
    /// something is missing in between.
    /// </summary>
    public void FindBatches(SegmentContent content)
    {
        for (long at = LogFormat.SectorBytes; at + BatchHeader.Size <= Segment.Bytes;)
        {
            var position = new LogPosition(Segment.Sequence, at);
            if (BatchHeader.TryRead(content.Of(Segment, at, BatchHeader.Size).Span, position, Segment.Seed, out BatchHeader header))
            {
                _batches.Add(new FoundBatch(header, Verify(content, header)));
                at = header.End.Offset;
            }
            else
            {
                at += LogFormat.SectorBytes;
            }
        }
    }

    /// <summary>What stands at an offset after which the segment has no intact header.</summary>
    public Spot SpotWithoutHeader(SegmentContent content, long offset)
    {
        if (offset >= Segment.Bytes)
        {
            return Spot.EndOfFile;
        }

        if (IsBlank(content, offset))
        {
            return Spot.Blank;
        }

        // A recycled segment is full of its earlier life. A write that was torn before its first sector came down looks no different;
        // nothing of it counts either way.
        ReadOnlySpan<byte> rest = content.Of(Segment, offset, BatchHeader.Size).Span;
        return Header.RecycledFrom != 0 && !BatchHeader.LooksLikeOneOf(rest, Segment.Sequence) ? Spot.Stale : Spot.Torn;
    }

    private bool IsBlank(SegmentContent content, long offset)
    {
        for (; offset < Segment.Bytes; offset += content.StretchBytes)
        {
            if (content.Of(Segment, offset, content.StretchBytes).Span.ContainsAnyExcept((byte)0))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Reads one record at a time, because a batch can be larger than the heap of a node that has lost memory since.</summary>
    private Body Verify(SegmentContent content, in BatchHeader header)
    {
        long start = header.At.Offset + BatchHeader.Size;
        long end = start + header.BodyBytes;
        if (end > Segment.Bytes)
        {
            return Body.Unreadable;
        }

        var body = Body.Intact;
        for (int i = 0; i < header.Records; i++)
        {
            if (!RecordHeader.TryRead(content.Of(Segment, start, RecordHeader.Size).Span, end - start, Segment.Seed, out var record))
            {
                return Body.Unreadable;
            }

            int size = RecordHeader.Size + record.PayloadBytes;
            if (!record.PayloadVerifies(content.Of(Segment, start, size).Span, Segment.Seed))
            {
                body = Body.PayloadChanged;
            }

            start += size;
        }

        return body;
    }
}
