using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Backup.Taking;

/// <summary>A named restore point that is still to be written.</summary>
/// <param name="Id">Its id (<see cref="BackupNames.PointId"/>).</param>
/// <param name="Scope">The prefix or database that was deleted.</param>
/// <param name="Time">The time of the state that it restores.</param>
/// <param name="Positions">The revision of each partition.</param>
/// <param name="Keys">The number of keys; null when it isn't known.</param>
/// <param name="IsExact">Whether it is immediately before the deletion in all partitions.</param>
internal sealed record NamedPoint(string Id, string Scope, DateTimeOffset Time, ulong[] Positions, long? Keys, bool IsExact)
{
    /// <summary>How its deletion was released; null if this node doesn't know.</summary>
    public DeletionRelease? Release { get; init; }

    /// <summary>The same point at an earlier moment, for when its own can't be restored.</summary>
    public NamedPoint MoveTo(Moment earlier) => earlier.Positions.AsSpan().SequenceEqual(Positions)
        ? this
        : this with { Time = earlier.Time, Positions = earlier.Positions, Keys = earlier.Keys, IsExact = false };
}

/// <summary>The state of the backups when a deletion was released.</summary>
/// <param name="Acknowledged">Positions that include every write that was acknowledged before the deletion was sent.</param>
/// <param name="Saved">The restorable moment at those positions, if the deletion waited for one.</param>
/// <param name="Indexes">The index definitions before a flush. No history has them, and the last sample may be too old.</param>
internal sealed record DeletionRelease(ulong[] Acknowledged, Moment? Saved, IndexCatalog? Indexes);

/// <summary>Returns the recent releases of deletions like one that a partition reports, the oldest first.</summary>
internal delegate IReadOnlyList<DeletionRelease> ReleaseLookup(BulkDeletion report);

/// <summary>
/// Finds the restore points before flushes and deletions by prefix. Each partition reports where a deletion reached it; this matches the
/// reports of all partitions. It keeps no state, so another node finds the same points.
/// </summary>
internal static class DeletionPoints
{
    /// <summary>Per command and step: each point is a file, and some applications delete by prefix all the time.</summary>
    private const int MaxPoints = 16;

    /// <summary>Reports without a transaction belong to one deletion if they have the same scope and are at most this far apart.</summary>
    public const ulong MaxSpreadMs = 2_000;

    /// <summary>The points of the deletions that started between the first and the last of some consistent moments.</summary>
    public static async Task<List<NamedPoint>> FindAsync(
        ClusterCalls calls, IReadOnlyList<Moment> moments, ReleaseLookup? releases, CancellationToken cancellation)
    {
        IReadOnlyList<BulkDeletion>[] reports =
            [.. (await calls.ReadDeletionsAsync(since: null, cancellation)).Select(static one => one.Deletions)];
        List<Deletion> all = Match(reports).FindAll(deletion => deletion.HasStartedBy(moments[^1].Positions));
        IEnumerable<Deletion> started = all
            .Where(deletion => !deletion.HasStartedBy(moments[0].Positions))
            .GroupBy(static deletion => deletion.First.Kind)
            .SelectMany(static ofKind => ofKind.Take(MaxPoints));
        var points = new List<NamedPoint>();
        foreach (Deletion deletion in started)
        {
            DeletionRelease? release = releases?.Invoke(deletion.First).LastOrDefault(one => !deletion.HasStartedBy(one.Acknowledged));
            Deletion? earlier = release is null ? null : FindEarlierUser(release, deletion, all);
            if (earlier is not null && deletion.Repeats(earlier))
            {
                continue;
            }

            Moment before = moments.Last(moment => !deletion.HasStartedBy(moment.Positions));
            Moment after = moments.First(moment => deletion.HasStartedBy(moment.Positions));
            NamedPoint point = Place(deletion, before, after, points) with { Release = earlier is null ? release : null };
            points.Add(await KeepTransactionsWholeAsync(calls, point, before, after, cancellation));
        }

        return points;
    }

    /// <summary>Whether the cluster remembers a deletion that is of the same kind as a named point's, and later.</summary>
    public static async Task<bool> HasLaterAsync(ClusterCalls calls, string pointName, CancellationToken cancellation) =>
        (await calls.ReadDeletionsAsync(since: null, cancellation)).SelectMany(static partition => partition.Deletions).Any(report =>
        {
            // The names of one kind sort by time.
            string cause = CauseOf(report.Kind);
            var earliest = DateTimeOffset.FromUnixTimeMilliseconds((long)report.TimeMs - (long)MaxSpreadMs);
            return report.HasDeleted && pointName.StartsWith($"before-{cause}-", StringComparison.Ordinal)
                && string.CompareOrdinal(BackupNames.PointName(BackupNames.PointId(earliest, cause)), pointName) > 0;
        });

    /// <summary>A release counts for one deletion. A later one may have gone ahead without a release.</summary>
    private static Deletion? FindEarlierUser(DeletionRelease release, Deletion deletion, List<Deletion> all) =>
        all.TakeWhile(other => !ReferenceEquals(other, deletion)).FirstOrDefault(
            earlier => earlier.First.Kind == deletion.First.Kind && earlier.First.Scope.AsSpan().SequenceEqual(deletion.First.Scope)
                && !earlier.HasStartedBy(release.Acknowledged));

    private static string CauseOf(BulkDeletionKind kind) => kind switch
    {
        BulkDeletionKind.FlushAll => "flushall",
        BulkDeletionKind.FlushDatabase => "flushdb",
        _ => "clear",
    };

    private static List<Deletion> Match(IReadOnlyList<BulkDeletion>[] reports)
    {
        var all = new List<Deletion>();
        var open = new Dictionary<(BulkDeletionKind, string, TransactionId), List<Deletion>>();
        foreach ((BulkDeletion report, int partition) in reports
            .SelectMany(static (ofPartition, partition) => ofPartition.Select(report => (Report: report, Partition: partition)))
            .OrderBy(static one => one.Report.TimeMs))
        {
            (BulkDeletionKind, string, TransactionId) key = (report.Kind, Encoding.Latin1.GetString(report.Scope), report.Transaction);
            List<Deletion> alike = open.TryGetValue(key, out List<Deletion>? known) ? known : open[key] = [];
            alike.RemoveAll(earlier => report.Transaction.IsNone && report.TimeMs - earlier.First.TimeMs > MaxSpreadMs);
            if (alike.Find(earlier => earlier.Reports[partition] is null) is not { } deletion)
            {
                deletion = new Deletion(report, new BulkDeletion?[reports.Length]);
                alike.Add(deletion);
                all.Add(deletion);
            }

            deletion.Reports[partition] = report;
        }

        return all;
    }

    private static NamedPoint Place(Deletion deletion, Moment before, Moment after, List<NamedPoint> others)
    {
        // A partition without a report has restarted, or wasn't part of the deletion. The moment before is safe there.
        ulong[] positions = [.. after.Positions.Select((end, partition) =>
            Math.Clamp(deletion.Reports[partition]?.Before ?? 0, before.Positions.At(partition), end))];

        // A partition that was idle before needs no report. If it took slots in time, the point moves back to before that hand-over.
        bool isComplete = deletion.Reports.Index().All(report => report.Item is not null || report.Index >= before.Positions.Length
            || before.Owners?.Contains(new PartitionId((uint)report.Index)) == false);
        string cause = CauseOf(deletion.First.Kind);
        var time = DateTimeOffset.FromUnixTimeMilliseconds((long)deletion.First.TimeMs);
        while (others.Exists(other => other.Id == BackupNames.PointId(time, cause)))
        {
            time = time.AddMilliseconds(1);
        }

        long? keys = isComplete ? deletion.Reports.Sum(static report => report?.Keys ?? 0) : null;
        return new NamedPoint(
            BackupNames.PointId(time, cause), Encoding.UTF8.GetString(deletion.First.Scope), time, positions, keys, isComplete);
    }

    /// <summary>
    /// Moves a point back until it has all or none of the changes of each transaction ID. A deletion doesn't lock all keys, so a
    /// transaction can be before it in one partition and after it in another. And a large flush has other changes between its own.
    /// The two markers of a hand-over count as one transaction.
    /// </summary>
    private static async Task<NamedPoint> KeepTransactionsWholeAsync(
        ClusterCalls calls, NamedPoint point, Moment before, Moment after, CancellationToken cancellation)
    {
        var transactions = new Dictionary<(TransactionId, uint Move), List<Part>>();
        try
        {
            for (int partition = 0; partition < after.Positions.Length; partition++)
            {
                for (ulong position = before.Positions.At(partition); position < after.Positions[partition];)
                {
                    (ReadOnlyMemory<byte> page, position) =
                        await calls.ReadChangesAsync(partition, position, StringFilter.NoValues, cancellation);
                    AddParts(page.Span, partition, after.Positions[partition], transactions);
                }
            }
        }
        catch (ChangesLostException)
        {
            return point.MoveTo(before);
        }

        ulong[] positions = [.. point.Positions];
        bool HasStarted(Part part) => part.First <= positions[part.Partition];
        bool HasEnded(Part part) => part.Last <= positions[part.Partition];
        for (bool hasMoved = true; hasMoved;)
        {
            hasMoved = false;
            foreach (List<Part> parts in transactions.Values.Where(parts => parts.Exists(HasStarted) && !parts.TrueForAll(HasEnded)))
            {
                parts.ForEach(part => positions[part.Partition] = Math.Min(positions[part.Partition], part.First - 1));
                hasMoved = true;
            }
        }

        return positions.AsSpan().SequenceEqual(point.Positions)
            ? point
            : point with { Positions = positions, Keys = null, IsExact = false };
    }

    private static void AddParts(
        ReadOnlySpan<byte> page, int partition, ulong end, Dictionary<(TransactionId, uint Move), List<Part>> transactions)
    {
        while (ChangeItem.TryRead(ref page, out ChangeItem change) && change.Revision.Value <= end)
        {
            uint move = change.Kind == ChangeKind.Slots ? SlotMarker.Read(change.Value)!.Value.Move.Id : 0;
            if (change.Transaction.IsNone && move == 0)
            {
                continue;
            }

            if (!transactions.TryGetValue((change.Transaction, move), out List<Part>? parts))
            {
                transactions[(change.Transaction, move)] = parts = [];
            }

            if (parts.Count == 0 || parts[^1].Partition != partition)
            {
                parts.Add(new Part(partition, change.Revision.Value, change.Revision.Value));
            }
            else
            {
                parts[^1] = parts[^1] with { Last = change.Revision.Value };
            }
        }
    }

    /// <summary>The first and last revision of a transaction in one partition.</summary>
    private readonly record struct Part(int Partition, ulong First, ulong Last);

    /// <summary>One deletion, with the report of each partition that has one.</summary>
    private sealed record Deletion(BulkDeletion First, BulkDeletion?[] Reports)
    {
        public bool HasStartedBy(ulong[] positions) =>
            Reports.Where((report, partition) => report is { HasDeleted: true } && report.Before < positions.At(partition)).Any();

        /// <summary>On the cluster port, two nodes flush the same partition if its slots have just changed their leader.</summary>
        public bool Repeats(Deletion earlier) =>
            First is { Kind: not BulkDeletionKind.Clear, Transaction.IsNone: true } && First.TimeMs - earlier.First.TimeMs <= MaxSpreadMs;
    }
}
