using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>
/// Gives the records of batches to the visitor, notes what each group needs of the log, and gathers the damage. One thread does all that decides the
/// verdict. The workers only visit, all records of a stretch of the log at a time.
/// </summary>
internal sealed class RecordReplay(IRecordVisitor visitor, GroupTable groups, SegmentContent content, IWorkers? workers)
{
    private readonly SharedSteps<(RecordHeader Record, ReadOnlyMemory<byte> Payload, RecordPlace Place)> _visits =
        new(workers, step => Visit(visitor, step.Record, step.Payload, step.Place));

    private readonly List<LogDamage> _damage = [];

    public IReadOnlyList<LogDamage> Damage => _damage;

    public void DamageOfAll(LogPosition at, string what) =>
        _damage.Add(new LogDamage(at, Group: null, Kind: null, LogIndex.Zero, LogIndex.Zero, what));

    /// <summary>Replays what verifies; a record whose payload does not is its group's damage.</summary>
    public void Replay(in BatchHeader header, Segment segment)
    {
        long start = header.At.Offset + BatchHeader.Size;
        long end = Math.Min(start + header.BodyBytes, segment.Bytes);
        for (int i = 0; i < header.Records; i++)
        {
            if (!RecordHeader.TryRead(Read(segment, start, RecordHeader.Size).Span, end - start, segment.Seed, out RecordHeader record))
            {
                return;
            }

            int size = RecordHeader.Size + record.PayloadBytes;
            ReadOnlyMemory<byte> bytes = Read(segment, start, size);
            Note(record, segment, header.At.Offset, start);
            if (record.PayloadVerifies(bytes.Span, segment.Seed))
            {
                Take(record, bytes[RecordHeader.Size..], new RecordPlace(segment.Sequence, checked((int)start), size));
            }
            else
            {
                _damage.Add(new LogDamage(header.At, record.Group, record.Kind, record.First, record.Last,
                    $"a record of group {record.Group} is corrupt"));
            }

            start += size;
        }
    }

    /// <summary>Gives the visitor the records that it has not seen yet.</summary>
    public void VisitAll() => _visits.Run();

    /// <summary>A read from the disk overwrites the records that wait for the visitor, so those are visited first.</summary>
    private ReadOnlyMemory<byte> Read(Segment segment, long offset, int length)
    {
        if (!content.Holds(segment, offset, length))
        {
            VisitAll();
        }

        return content.Of(segment, offset, length);
    }

    private void Note(in RecordHeader record, Segment segment, long batch, long start)
    {
        switch (record.Kind)
        {
            case RecordKind.State:
                groups.Use(record.Group).StateWritten(segment);
                break;
            case RecordKind.Entries:
                groups.Use(record.Group).EntriesWritten(EntryRun.Of(segment, batch, start, record));
                break;
            case RecordKind.Forget:
                groups.Forget(record.Group);
                break;
            default:
                groups.ForgetAll();
                break;
        }
    }

    private void Take(in RecordHeader record, ReadOnlyMemory<byte> payload, RecordPlace place)
    {
        GroupId group = record.Group;
        if (record.Kind == RecordKind.Reset)
        {
            _damage.Clear();
            VisitAll();
            visitor.AllForgotten();
            return;
        }

        if (record.Kind == RecordKind.Forget)
        {
            _damage.RemoveAll(damage => damage.Group == group);
        }

        _visits.Add(visitor.ShareOf(group), (record, payload, place));
    }

    private static void Visit(IRecordVisitor visitor, in RecordHeader record, ReadOnlyMemory<byte> payload, RecordPlace place)
    {
        switch (record.Kind)
        {
            case RecordKind.State:
                visitor.State(record.Group, payload.Span);
                break;
            case RecordKind.Entries:
                visitor.Entries(record.Group, record.First, record.Last, payload, place);
                break;
            case RecordKind.Forget:
                visitor.Forgotten(record.Group);
                break;
            default:
                throw Invariant.Unreachable($"a verified record of this version has a known kind, not {(byte)record.Kind}");
        }
    }
}
