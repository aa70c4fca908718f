using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Finds moments in the histories where samples are missing (docs/adr/0054). Such a moment has all changes up to a time at which no
/// transaction was partly applied. It may lie inside a hand-over, but never has the target's marker without the source's.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="taken">A moment with <see cref="Moment.ClusterMs"/>.</param>
/// <param name="takenBy">This node's time after it was taken.</param>
internal sealed class HistoryMoments(ClusterCalls calls, Moment taken, DateTimeOffset takenBy)
{
    private static readonly long IntervalMs = (long)MomentSampler.Interval.TotalMilliseconds;

    /// <summary>How far the cluster's time is certainly ahead of this node's clock. It is zero if they agree.</summary>
    private readonly long _aheadMs = (long)taken.ClusterMs
        - Math.Max(taken.Time.ToUnixTimeMilliseconds(), Math.Min((long)taken.ClusterMs, takenBy.ToUnixTimeMilliseconds()));

    /// <summary>The moments between two others, in order; none if a history has lost the changes.</summary>
    public async Task<List<Moment>> FindAsync(Moment earlier, Moment later, CancellationToken cancellation)
    {
        var timeline = new Timeline(_aheadMs);
        try
        {
            for (int partition = 0; partition < later.Positions.Length; partition++)
            {
                for (ulong position = earlier.Positions.At(partition); position < later.Positions[partition];)
                {
                    (ReadOnlyMemory<byte> page, position) = await calls.ReadChangeTimesAsync(partition, position, cancellation);
                    timeline.Add(page.Span, partition, later.Positions[partition]);
                }
            }
        }
        catch (ChangesLostException)
        {
            return [];
        }

        ulong[] positions = [.. later.Positions.Select((_, partition) => earlier.Positions.At(partition))];
        IEnumerable<Pause> pauses = timeline.FindPauses(earlier.Time.ToUnixTimeMilliseconds(), later.Time.ToUnixTimeMilliseconds());
        var moments = new List<Moment>();

        // The longest pause best tolerates differences between the leaders' clocks.
        foreach (Pause pause in pauses.GroupBy(static one => one.FromMs / IntervalMs).Select(static some => some.MaxBy(Length)))
        {
            timeline.Advance(positions, pause.FromMs);
            moments.Add(At(pause.FromMs, positions));
            if (Length(pause) > IntervalMs)
            {
                // This shows that the pause is no gap.
                moments.Add(At(pause.UntilMs, positions));
            }
        }

        return moments;
    }

    private static long Length(Pause pause) => pause.UntilMs - pause.FromMs;

    private static Moment At(long timeMs, ulong[] positions) =>
        new(DateTimeOffset.FromUnixTimeMilliseconds(timeMs), [.. positions], ClusterMs: 0);

    /// <summary>The times before which exactly the same changes were made, and no transaction only in part.</summary>
    private readonly record struct Pause(long FromMs, long UntilMs);

    /// <summary>The times of the changes of all partitions, by this node's clock.</summary>
    private sealed class Timeline(long aheadMs)
    {
        private readonly Dictionary<TransactionId, long> _starts = [];

        /// <summary>For each time with changes, the time of the last change of the transactions that start then.</summary>
        private readonly SortedDictionary<long, long> _ends = [];
        private readonly Dictionary<int, Queue<(long TimeMs, ulong Revision)>> _changes = [];

        public void Add(ReadOnlySpan<byte> page, int partition, ulong end)
        {
            _changes.TryAdd(partition, []);
            while (ChangeItem.TryRead(ref page, out ChangeItem change) && change.Revision.Value <= end)
            {
                long timeMs = (long)change.TimeToLiveMs - aheadMs;
                _changes[partition].Enqueue((timeMs, change.Revision.Value));
                _ends.TryAdd(timeMs, timeMs);
                if (!change.Transaction.IsNone)
                {
                    long otherMs = _starts.GetValueOrDefault(change.Transaction, timeMs);
                    long startMs = _starts[change.Transaction] = Math.Min(otherMs, timeMs);
                    _ends[startMs] = Math.Max(_ends[startMs], Math.Max(otherMs, timeMs));
                }
            }
        }

        /// <summary>The pauses strictly between two times, in order.</summary>
        public IEnumerable<Pause> FindPauses(long afterMs, long beforeMs)
        {
            long fromMs = afterMs + 1;
            foreach ((long timeMs, long endMs) in _ends.Append(new(beforeMs, beforeMs)))
            {
                long untilMs = Math.Min(timeMs, beforeMs - 1);
                if (fromMs <= untilMs)
                {
                    yield return new Pause(fromMs, untilMs);
                }

                fromMs = Math.Max(fromMs, endMs + 1);
            }
        }

        /// <summary>Moves positions past the changes before a time. The times of successive calls must rise.</summary>
        public void Advance(ulong[] positions, long beforeMs)
        {
            foreach ((int partition, Queue<(long TimeMs, ulong Revision)> changes) in _changes)
            {
                while (changes.TryPeek(out (long TimeMs, ulong Revision) next) && next.TimeMs < beforeMs)
                {
                    positions[partition] = changes.Dequeue().Revision;
                }
            }
        }
    }
}
