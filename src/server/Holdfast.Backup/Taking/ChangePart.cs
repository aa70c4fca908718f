using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Writes the changes between two moments. Of each key it keeps the last change before each stop, so a restore can end at any of the stops.
/// The changes of a key are written in order: a partition's history waits at arriving slots until their source's has been written.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="writer">Takes the changes.</param>
/// <param name="from">The positions after which the changes start.</param>
/// <param name="to">The moment at which they end.</param>
/// <param name="stops">Positions in between.</param>
/// <param name="overflows">The partitions to copy whole.</param>
/// <param name="wholeKeys">Whether to write edited keys whole. The result can then be applied to any state between the two moments.</param>
internal sealed class ChangePart(
    ClusterCalls calls, DataWriter writer, ulong[] from, Moment to, IReadOnlyList<ulong[]> stops, Overflows overflows,
    bool wholeKeys = false)
{
    private readonly HistoryReader?[] _readers = new HistoryReader?[to.Positions.Length];
    private readonly UntoldKeys _untold = new(calls) { IncludesEdited = wholeKeys };
    private long _copied;
    private long _copiedBytes;
    private bool _mustRepeat;

    /// <summary>The longest string to read from a history.</summary>
    public required int MaxStringBytes { get; init; }

    /// <summary>The number of changes written.</summary>
    public long Count => _copied + _readers.Sum(static reader => reader?.Count ?? 0);

    /// <summary>Writes all partitions. Returns false when it has to be repeated with a new kept moment.</summary>
    /// <exception cref="ChangesLostException">The cluster no longer has all the changes.</exception>
    public async Task<bool> TryWriteAsync(CancellationToken cancellation)
    {
        // These come first: a busy partition soon gives up the kept moment.
        foreach (int partition in overflows.Partitions)
        {
            await WriteWholeAsync(partition, cancellation);
        }

        for (int partition = 0; partition < _readers.Length && !_mustRepeat; partition++)
        {
            if (await TryWriteChangesAsync(partition, to.Positions[partition], cancellation))
            {
                await WriteUntoldAsync(partition, cancellation);
            }
        }

        foreach (int partition in overflows.Partitions)
        {
            _untold.AddWhole(new HistoryPlace(partition, to.Positions[partition]), SlotsOf(partition));
        }

        return !_mustRepeat;
    }

    /// <summary>For each partition the revision of its last flush up to a stop; zero when there was none.</summary>
    public ulong[] FlushedBy(ulong[] stop) =>
    [
        .. stop.Select((end, partition) => overflows.Partitions.Contains(partition)
            ? (end == to.Positions[partition] ? end - 1 : 0)
            : _readers.ElementAtOrDefault(partition)?.Flushes.LastOrDefault(revision => revision <= end) ?? 0),
    ];

    /// <summary>Fills in what a manifest says about the changes that were written, except for their files.</summary>
    public BackupManifest Describe(BackupManifest manifest) => manifest with
    {
        From = from,
        To = to.Positions,
        Flushed = FlushedBy(to.Positions),
        SlotFlushes = manifest.PartitionBy is not null && DescribeFlushes().ToArray() is [_, ..] flushes ? flushes : null,
        WholePartitions = overflows.Partitions.Count > 0 ? [.. overflows.Partitions] : null,
        Count = Count,
    };

    /// <summary>Whether the content of all keys is known at a stop.</summary>
    public bool CanRestore(ulong[] stop) => _untold.AreKnownAt(stop)
        && overflows.Partitions.All(partition => stop.At(partition) <= from.At(partition) || stop[partition] == to.Positions[partition]);

    private IEnumerable<SlotFlush> DescribeFlushes() => _readers.SelectMany((reader, partition) => overflows.Partitions.Contains(partition)
        ? [SlotFlush.Of(partition, to.Positions[partition] - 1, SlotsOf(partition), [])]
        : reader!.DescribeFlushes(SlotsOf(partition)));

    private SlotSet SlotsOf(int partition) => to.Layout!.SlotsOf(new PartitionId((uint)partition));

    /// <summary>Returns false if the partition lacks changes up to the revision, and is therefore copied whole.</summary>
    private async Task<bool> TryWriteChangesAsync(int partition, ulong until, CancellationToken cancellation)
    {
        if (overflows.Partitions.Contains(partition))
        {
            return false;
        }

        HistoryReader reader = _readers[partition] ??= new HistoryReader(
            calls, writer, _untold, new HistoryPlace(partition, from.At(partition)),
            [.. stops.Append(to.Positions).Select(stop => stop.At(partition)).Order()])
        {
            MaxStringBytes = MaxStringBytes,
        };
        try
        {
            // A source only waits for earlier moves, so this never waits for itself.
            while (await reader.WriteAsync(until, cancellation) is { Move: var move } marker)
            {
                if (move.Target.Value == partition
                    && !await TryWriteChangesAsync((int)move.Source.Value, marker.GivenAt.Value, cancellation))
                {
                    // The arriving keys lack changes too.
                    throw new ChangesLostException((int)move.Source.Value);
                }

                _untold.AddMarker(partition, move);
            }

            return true;
        }
        catch (ChangesLostException) when (overflows.TryAdd(partition, _copiedBytes))
        {
            // The copy replaces the changes that were written of this partition, but not those of slots that it gave away.
            _mustRepeat |= to.Kept.IsNone || reader.HasGiven;
            await (_mustRepeat ? Task.CompletedTask : WriteWholeAsync(partition, cancellation));
            return false;
        }
    }

    private async Task WriteUntoldAsync(int partition, CancellationToken cancellation)
    {
        IReadOnlyList<(byte[] Key, HistoryPlace Last, ulong DeadlineMs)> keys = _untold.Take(partition);
        _mustRepeat |= keys.Count > 0 && to.Kept.IsNone;
        var blocks = new Dictionary<int, PairBlock>();
        foreach ((byte[] key, HistoryPlace last, ulong deadlineMs) in _mustRepeat ? [] : keys)
        {
            // A key has the revision of its last change, which a restore compares with the position of that change's partition.
            PairBlock block = blocks[last.Partition] = blocks.GetValueOrDefault(last.Partition) ?? new PairBlock(writer, last.Partition);
            long before = block.Count;
            await block.AddAsync(calls, to, ListPlace.At(key), (in _, in _) => deadlineMs, cancellation);
            if (block.Count == before)
            {
                // It or its last field has expired, but is not removed yet. Its earlier value must not come back.
                block.AddExpiry(key, new Revision(last.Revision));
            }
        }

        foreach (PairBlock block in blocks.Values)
        {
            await block.WriteAsync(isLast: true, cancellation);
            _copied += block.Count;
        }
    }

    /// <summary>See <see cref="BackupManifest.WholePartitions"/>.</summary>
    private async Task WriteWholeAsync(int partition, CancellationToken cancellation)
    {
        var block = new PairBlock(writer, partition) { Revision = new Revision(to.Positions[partition]) };
        ListPlace? next = ListPlace.At([]);
        while (next is { } place)
        {
            next = block.AddPage(await calls.ListAsync(partition, place, to, cancellation), overflows.Clock.DeadlineOf);
            await block.WriteAsync(isLast: next is null, cancellation);
        }

        (_copied, _copiedBytes) = (_copied + block.Count, _copiedBytes + block.Bytes);
    }
}
