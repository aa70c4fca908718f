using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Writes the changes between two moments. Of each key it keeps the last change before each stop, so a restore can end at any of the stops.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="writer">Takes the changes.</param>
/// <param name="from">The positions after which the changes start.</param>
/// <param name="to">The moment at which they end.</param>
/// <param name="stops">Positions in between.</param>
/// <param name="overflows">The partitions to copy whole.</param>
internal sealed class ChangePart(
    ClusterCalls calls, DataWriter writer, ulong[] from, Moment to, IReadOnlyList<ulong[]> stops, Overflows overflows)
{
    private const int MaxHeldBytes = 1 << 20;

    private readonly IReadOnlyList<ulong>[] _flushes = new IReadOnlyList<ulong>[from.Length];
    private readonly IReadOnlyList<(ulong From, ulong Until)>[] _gaps = new IReadOnlyList<(ulong, ulong)>[from.Length];
    private long _copiedBytes;

    /// <summary>The longest string to read from a history.</summary>
    public required int MaxStringBytes { get; init; }

    /// <summary>The number of changes written.</summary>
    public long Count { get; private set; }

    /// <summary>Writes all partitions. Returns false when keys or partitions have to be read whole from a kept moment.</summary>
    /// <exception cref="ChangesLostException">The cluster no longer has all the changes.</exception>
    public async Task<bool> TryWriteAsync(CancellationToken cancellation)
    {
        // These come first: a busy partition soon gives up the kept moment.
        foreach (int partition in overflows.Partitions)
        {
            await WriteWholeAsync(partition, cancellation);
        }

        foreach (int partition in Enumerable.Range(0, from.Length).Except(overflows.Partitions))
        {
            var changes = new LastChanges();
            try
            {
                await WriteAsync(changes, partition, cancellation);
            }
            catch (ChangesLostException) when (overflows.TryAdd(partition, _copiedBytes))
            {
                if (to.Kept.IsNone)
                {
                    return false;
                }

                // The copy replaces the changes that were written of this partition.
                await WriteWholeAsync(partition, cancellation);
                continue;
            }

            if (changes.Untold.Count > 0 && to.Kept.IsNone)
            {
                return false;
            }

            var block = new PairBlock(writer, partition);
            foreach ((byte[] key, ulong last, ulong deadlineMs) in changes.Untold)
            {
                long before = block.Count;
                await block.AddAsync(calls, to.Kept, key, _ => deadlineMs, cancellation);
                if (block.Count == before && deadlineMs != 0)
                {
                    // It has expired, but is not removed yet. Its earlier value must not come back.
                    block.AddExpiry(key, new Revision(last));
                }
            }

            await block.WriteAsync(isLast: true, cancellation);
            Count += block.Count;
            (_flushes[partition], _gaps[partition]) = (changes.Flushes, changes.Gaps);
        }

        return true;
    }

    /// <summary>For each partition the revision of its last flush up to a stop; zero when there was none.</summary>
    public ulong[] FlushedBy(ulong[] stop) =>
    [
        .. stop.Select((end, partition) => overflows.Partitions.Contains(partition) && end == to.Positions[partition]
            ? end - 1
            : _flushes[partition].LastOrDefault(revision => revision <= end)),
    ];

    /// <summary>Whether the content of all keys is known at a stop.</summary>
    public bool CanRestore(ulong[] stop) =>
        !_gaps.Where((gaps, partition) => gaps.Any(gap => gap.From <= stop[partition] && stop[partition] < gap.Until)).Any();

    /// <summary>See <see cref="BackupManifest.WholePartitions"/>.</summary>
    private async Task WriteWholeAsync(int partition, CancellationToken cancellation)
    {
        ulong end = to.Positions[partition];
        var block = new PairBlock(writer, partition) { Revision = new Revision(end) };
        ListPlace? next = ListPlace.At([]);
        while (next is { } place)
        {
            byte[] page = await calls.ListAsync(partition, place, to.Kept, isOneKey: false, cancellation);
            next = block.AddPage(page, overflows.Clock.DeadlineOf);
            await block.WriteAsync(isLast: next is null, cancellation);
        }

        (Count, _copiedBytes) = (Count + block.Count, _copiedBytes + block.Bytes);
        (_flushes[partition], _gaps[partition]) = ([], [(from[partition] + 1, end)]);
    }

    private async Task WriteAsync(LastChanges changes, int partition, CancellationToken cancellation)
    {
        ReadOnlyMemory<byte> page = default;
        ulong position = from[partition];
        foreach (ulong end in stops.Append(to.Positions).Select(stop => stop[partition]).Distinct().Order())
        {
            page = page[^changes.Take(page.Span, end)..];
            while (position < end)
            {
                await DrainAsync(changes, partition, MaxHeldBytes, cancellation);
                var filter = new StringFilter(MaxStringBytes, LastOnlyUntil: new Revision(end));
                (page, position) = await calls.ReadChangesAsync(partition, position, filter, cancellation);
                page = page[^changes.Take(page.Span, end)..];
            }

            await DrainAsync(changes, partition, minBytes: 0, cancellation);
        }
    }

    private async ValueTask DrainAsync(LastChanges changes, int partition, int minBytes, CancellationToken cancellation)
    {
        if (!changes.IsEmpty && changes.HeldBytes >= minBytes)
        {
            (ReadOnlyMemory<byte> last, long count) = changes.Drain();
            await writer.AddAsync(partition, last, cancellation);
            Count += count;
        }
    }
}
