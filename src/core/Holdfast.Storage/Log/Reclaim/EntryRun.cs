using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>
/// Where consecutive entries of a group are stored. The group's records between <see cref="Start"/> and <see cref="End"/> continue each
/// other, but those of other groups may lie between them. Entries after <see cref="Last"/> were replaced by a later run.
/// </summary>
/// <param name="Segment">The segment.</param>
/// <param name="First">The first entry of the first record.</param>
/// <param name="Last">The last entry that counts.</param>
/// <param name="Batch">The offset of the batch that holds the first record.</param>
/// <param name="Start">The offset of the first record.</param>
/// <param name="End">The offset after the last record.</param>
/// <param name="PayloadBytes">The size of the group's own payloads.</param>
internal readonly record struct EntryRun(Segment Segment, LogIndex First, LogIndex Last, int Batch, int Start, int End, int PayloadBytes)
{
    /// <summary>A run is read at once, so it ends at this size unless it has a single record.</summary>
    public const int MaxBytes = 256 * 1024;

    public int Bytes => End - Start;

    /// <summary>The run of one record.</summary>
    public static EntryRun Of(Segment segment, long batch, long start, in RecordHeader record) => new(
        segment, record.First, record.Last, checked((int)batch), checked((int)start),
        checked((int)start + RecordHeader.Size + record.PayloadBytes), record.PayloadBytes);
}
