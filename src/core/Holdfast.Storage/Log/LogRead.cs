using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>
/// Reads consecutive records of a group's entries, and verifies their checksums. It must be submitted to the bulk lane at once: segments
/// are deleted and recycled on that lane, so none of its segments is freed before it has run.
/// </summary>
public sealed class LogRead : DiskWork, IDisposable
{
    private readonly List<EntryRun> _runs;
    private readonly List<(ReadOnlyMemory<byte> Payload, LogIndex Last)> _records = [];
    private byte[] _buffer;
    private int _length;

    internal LogRead(GroupId group, List<EntryRun> runs, int bufferBytes) =>
        (Group, _runs, _buffer) = (group, runs, BufferPool.Rent(bufferBytes));

    /// <summary>The group whose entries it reads.</summary>
    public GroupId Group { get; }

    /// <summary>The memory that it holds until it is disposed.</summary>
    public int BufferBytes => _buffer.Length;

    /// <summary>The payloads, each with its last entry that was not replaced. Not to be used if the read has failed.</summary>
    public IReadOnlyList<(ReadOnlyMemory<byte> Payload, LogIndex Last)> Records => _records;

    /// <inheritdoc/>
    public override void Execute(IDisk disk)
    {
        for (int i = 0; i < _runs.Count;)
        {
            Segment segment = _runs[i].Segment;
            using IDiskFile file = disk.Open(segment.Path);
            for (; i < _runs.Count && _runs[i].Segment == segment; i++)
            {
                Read(file, _runs[i]);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_buffer.Length > 0)
        {
            BufferPool.Return(_buffer);
            _buffer = [];
            _records.Clear();
        }
    }

    private static DiskException Damage(Segment segment, long offset) =>
        new(DiskFault.Failed, $"{segment.Path} is corrupt at byte {offset}");

    private static long EndOfRecords(ReadOnlySpan<byte> bytes, Segment segment, long offset) =>
        BatchHeader.TryRead(bytes, new LogPosition(segment.Sequence, offset), segment.Seed, out BatchHeader header)
            ? offset + BatchHeader.Size + header.BodyBytes
            : throw Damage(segment, offset);

    /// <summary>Reads a run into the free part of the buffer, and moves the group's payloads to the front of that part.</summary>
    private void Read(IDiskFile file, in EntryRun run)
    {
        Segment segment = run.Segment;
        Span<byte> header = stackalloc byte[BatchHeader.Size];
        long batchEnd = EndOfRecords(header[..file.Read(run.Batch, header)], segment, run.Batch);
        Span<byte> bytes = _buffer.AsSpan(_length, run.Bytes);
        if (file.Read(run.Start, bytes) < bytes.Length)
        {
            throw Damage(segment, run.Start);
        }

        LogIndex next = run.First;
        for (long at = run.Start; next <= run.Last && at < run.End;)
        {
            if (at >= batchEnd)
            {
                at = LogFormat.AlignToSector(at);
                batchEnd = at < run.End ? EndOfRecords(bytes[(int)(at - run.Start)..], segment, at) : batchEnd;
                at += BatchHeader.Size;
                continue;
            }

            Span<byte> rest = bytes[(int)(at - run.Start)..];
            if (!RecordHeader.TryRead(rest, segment.Seed, out RecordHeader record))
            {
                throw Damage(segment, at);
            }

            if (record.Kind == RecordKind.Entries && record.Group == Group)
            {
                if (record.First != next || !record.PayloadVerifies(rest, segment.Seed))
                {
                    throw Damage(segment, at);
                }

                Keep(rest.Slice(RecordHeader.Size, record.PayloadBytes), LogIndex.Min(record.Last, run.Last));
                next = record.Last.Next;
            }

            at += RecordHeader.Size + record.PayloadBytes;
        }
    }

    private void Keep(ReadOnlySpan<byte> payload, LogIndex last)
    {
        payload.CopyTo(_buffer.AsSpan(_length));
        _records.Add((_buffer.AsMemory(_length, payload.Length), last));
        _length += payload.Length;
    }
}
