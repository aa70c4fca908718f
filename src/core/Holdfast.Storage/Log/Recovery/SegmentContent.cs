using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>Reads segments from front to back, a stretch at a time, into one buffer. For one thread at a time.</summary>
internal sealed class SegmentContent(IDisk disk, LogOptions options) : IDisposable
{
    /// <summary>A stretch is long enough to keep all workers busy for a while, and short enough for each of them to have one.</summary>
    private const int StretchesOfSegment = 8;

    private byte[] _buffer = [];
    private Segment? _segment;
    private IDiskFile? _file;
    private long _start;
    private long _end;

    /// <summary>How much is read at once, unless more is asked for.</summary>
    public long StretchBytes { get; init; } = Math.Max(LogFormat.SectorBytes, options.SegmentBytes / StretchesOfSegment);

    /// <summary>Whether <see cref="Of"/> has these bytes without reading, so that what it gave before stays valid.</summary>
    public bool Holds(Segment segment, long offset, long length) =>
        segment == _segment && offset >= _start && Math.Min(offset + length, segment.Bytes) <= _end;

    /// <summary>Bytes of a segment; fewer where it ends. They are valid until others are read.</summary>
    public ReadOnlyMemory<byte> Of(Segment segment, long offset, long length)
    {
        if (!Holds(segment, offset, length))
        {
            Read(segment, offset, checked((int)Math.Min(Math.Max(length, StretchBytes), segment.Bytes - offset)));
        }

        return _buffer.AsMemory((int)(offset - _start), (int)Math.Min(length, _end - offset));
    }

    public void Dispose()
    {
        _file?.Dispose();
        (_file, _segment) = (null, null);
    }

    private void Read(Segment segment, long offset, int length)
    {
        if (_segment != segment)
        {
            Dispose();
            (_file, _segment) = (disk.Open(segment.Path), segment);
        }

        if (_buffer.Length < length)
        {
            // The heap may have no room for the old buffer beside the new one. The slack lets records of similar size share it.
            _buffer = [];
            _buffer = GC.AllocateUninitializedArray<byte>((int)Math.Min(length + (length / 16L), Array.MaxLength));
        }

        int read = _file!.Read(offset, _buffer.AsSpan(0, length));
        Invariant.Require(read == length, "a segment keeps its length while it is recovered");
        (_start, _end) = (offset, offset + length);
    }
}
