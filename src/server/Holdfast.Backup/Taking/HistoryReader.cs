using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>Writes the changes of one partition for a <see cref="ChangePart"/>, from one hand-over to the next. One caller.</summary>
/// <param name="calls">The cluster.</param>
/// <param name="writer">Takes the changes.</param>
/// <param name="untold">Takes the keys whose content they lack.</param>
/// <param name="from">The place after which the changes start.</param>
/// <param name="stops">The revisions at which a restore can end, in order.</param>
internal sealed class HistoryReader(ClusterCalls calls, DataWriter writer, UntoldKeys untold, HistoryPlace from, ulong[] stops)
{
    private const int MaxHeldBytes = 1 << 20;

    private readonly List<(ulong Revision, SlotMove Move)> _markers = [];
    private readonly List<ulong> _flushes = [];
    private ReadOnlyMemory<byte> _page;
    private ulong _pageEnd = from.Revision;
    private ulong _written = from.Revision;

    /// <summary>The longest string to read.</summary>
    public required int MaxStringBytes { get; init; }

    /// <summary>The number of changes written.</summary>
    public long Count { get; private set; }

    /// <summary>The revision of the last flush before each stop and each marker.</summary>
    public IReadOnlyList<ulong> Flushes => _flushes;

    /// <summary>Whether it has passed a marker of slots that left.</summary>
    public bool HasGiven => _markers.Exists(marker => marker.Move.Source.Value == from.Partition);

    /// <summary>Writes the changes up to a revision and returns null, or up to an earlier marker and returns that.</summary>
    /// <exception cref="ChangesLostException">The partition no longer has them.</exception>
    public async Task<SlotMarker?> WriteAsync(ulong until, CancellationToken cancellation)
    {
        var changes = new LastChanges(from.Partition, untold);
        while (_written < until)
        {
            ulong end = Math.Min(until, stops.First(stop => stop > _written));
            _page = _page[^changes.Take(_page.Span, end, out (ulong Revision, SlotMarker Marker)? found)..];
            if (found is null && _pageEnd < end)
            {
                await DrainAsync(changes, MaxHeldBytes, cancellation);
                var filter = new StringFilter(MaxStringBytes, LastOnlyUntil: new Revision(end));
                (_page, _pageEnd) = await calls.ReadChangesAsync(from.Partition, _pageEnd, filter, cancellation);
                continue;
            }

            await DrainAsync(changes, minBytes: 0, cancellation);
            _written = found?.Revision ?? end;
            if (changes.LastFlush > _flushes.LastOrDefault())
            {
                _flushes.Add(changes.LastFlush);
            }

            if (found is var (revision, marker))
            {
                _markers.Add((revision, marker.Move));
                return marker;
            }
        }

        _page = _written == stops[^1] ? default : _page;
        return null;
    }

    /// <summary>The flushes with the slots that they emptied, given the partition's slots after all its changes.</summary>
    public IEnumerable<SlotFlush> DescribeFlushes(SlotSet last) => _flushes.Select(flush =>
    {
        IEnumerable<SlotMove> later = _markers.Where(marker => marker.Revision > flush).Select(static marker => marker.Move);
        return SlotFlush.Of(from.Partition, flush, last, later);
    });

    private async ValueTask DrainAsync(LastChanges changes, int minBytes, CancellationToken cancellation)
    {
        if (!changes.IsEmpty && changes.HeldBytes >= minBytes)
        {
            (ReadOnlyMemory<byte> last, long count) = changes.Drain();
            await writer.AddAsync(from.Partition, last, cancellation);
            Count += count;
        }
    }
}
