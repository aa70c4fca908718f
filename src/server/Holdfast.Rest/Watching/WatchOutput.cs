using System.Buffers;
using System.IO.Pipelines;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Watching;

/// <summary>
/// What one watcher's client gets, and up to where it was told: its positions only ever rise, and so do the ids that it sees. Events of the
/// feed bring the feed's ids; those are used once the feed has passed all that the watcher was told, and until then, as in the history, the watcher makes its
/// own. Used by one caller at a time.
/// </summary>
internal sealed class WatchOutput(
    PipeWriter writer, WatchRights rights, WatchOrigin origin, HistoryCursor cursor, WatchCounts counts, TimeProvider clock)
{
    private const int FlushBytes = 32 * 1024;
    private const int ChangesPerProgress = 1000;
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(1);

    private bool _isAtTail;
    private int _changesSinceProgress;
    private long _lastProgress;

    /// <summary>The position up to which the client has received all changes.</summary>
    public HistoryCursor Cursor => cursor;

    /// <summary>Whether the client has not taken yet what it was sent.</summary>
    public bool IsFlushing { get; private set; }

    private bool EveryEventHasId => WatchOrigin.EveryEventHasId(cursor.Partitions);

    /// <summary>Uses ids of its own until the feed's are ahead of what was told.</summary>
    public void LeaveTail() => _isAtTail = false;

    /// <summary>Writes an event of the feed, unless it was told before.</summary>
    public void Write(ServerSentEvent item)
    {
        if (item.Partition is { } partition)
        {
            WriteOfPartition(item, partition);
        }
        else if (item.Token is { } token)
        {
            MoveTo(token.Positions);
            WriteProgress(_isAtTail ? item.Id : OwnId());
        }
        else
        {
            writer.Write(item.Data.Span);
        }
    }

    /// <summary>Writes a change that <see cref="Cursor"/> has just read, if the watcher may see it.</summary>
    public void Write(int partition, in ChangeItem item)
    {
        if (item.Kind != ChangeKind.Flush && !rights.MayRead(item))
        {
            return;
        }

        WriteLines(EventText.NameOf(item.Kind), EveryEventHasId ? OwnId() : default);
        EventText.WriteChange(writer, item, partition);
        CountChange();
    }

    /// <summary>Writes a gap and moves to its end. <paramref name="hasId"/>: whether the client may go on from there.</summary>
    public void WriteGap(in Gap gap, bool hasId)
    {
        cursor.Advance(gap.Partition, gap.To);
        WriteLines(EventText.GapName, hasId && EveryEventHasId ? OwnId() : default);
        EventText.WriteGap(writer, gap);
        counts.CountGap();
    }

    /// <summary>
    /// Writes a gap for each partition, skips to <paramref name="ends"/>, and writes the progress. The gaps have no ids, since a
    /// client that has got only some must get all again.
    /// </summary>
    public void WriteGaps(ReadOnlySpan<Revision> from, ReadOnlySpan<Revision> ends, string reason)
    {
        cursor.Advance(ends);
        for (int i = 0; i < cursor.Partitions; i++)
        {
            WriteGap(new Gap(i, i < from.Length ? from[i] : Revision.None, cursor[i], reason), hasId: false);
        }

        WriteProgress();
    }

    /// <summary>Tells up to where everything was told.</summary>
    public void WriteProgress() => WriteProgress(OwnId());

    /// <summary>The same, when the last time is long ago.</summary>
    public void WriteProgressIfDue()
    {
        if (clock.GetElapsedTime(_lastProgress) >= ProgressPeriod)
        {
            WriteProgress();
        }
    }

    /// <summary>Sends what was written once it is worth sending, and waits until the client's socket takes more.</summary>
    public ValueTask FlushIfFullAsync(CancellationToken cancellation) =>
        writer.UnflushedBytes >= FlushBytes ? FlushAsync(cancellation) : default;

    /// <summary>Sends what was written, and waits until the client's socket takes more.</summary>
    /// <exception cref="OperationCanceledException">Cancelled, or the user may not read any more what it watches.</exception>
    public async ValueTask FlushAsync(CancellationToken cancellation)
    {
        if (!rights.Hold)
        {
            throw new OperationCanceledException();
        }

        rights.Count(writer.UnflushedBytes);
        IsFlushing = true;
        await writer.FlushAsync(cancellation);
        cancellation.ThrowIfCancellationRequested();
        IsFlushing = false;
    }

    private void WriteOfPartition(ServerSentEvent item, int partition)
    {
        if (item.Revision <= cursor[partition])
        {
            return;
        }

        if (_isAtTail && item.Token is { } token)
        {
            cursor.Advance(token.Positions);
        }

        cursor.Advance(partition, item.Revision);
        WriteLines(item.Name, _isAtTail || !EveryEventHasId ? item.Id : OwnId());
        writer.Write(item.Data.Span);
        if (item.Name.Equals(EventText.GapName))
        {
            counts.CountGap();
        }
        else
        {
            CountChange();
        }
    }

    private void WriteProgress(ReadOnlyMemory<byte> id)
    {
        WriteLines(EventText.ProgressName, id);
        writer.Write(EventText.NoData.Span);
        _changesSinceProgress = 0;
        _lastProgress = clock.GetTimestamp();
    }

    private void CountChange()
    {
        counts.CountEvent();
        _changesSinceProgress++;
        if (_changesSinceProgress == ChangesPerProgress)
        {
            WriteProgress();
        }
    }

    /// <summary>Takes the feed's positions where they are ahead, and notes whether they are everywhere.</summary>
    private void MoveTo(ReadOnlySpan<Revision> feed)
    {
        bool isAtTail = true;
        cursor.Advance(feed);
        for (int i = 0; i < cursor.Partitions; i++)
        {
            isAtTail &= cursor[i] == (i < feed.Length ? feed[i] : Revision.None);
        }

        _isAtTail = isAtTail;
    }

    private void WriteLines(ReadOnlyMemory<byte> name, ReadOnlyMemory<byte> id)
    {
        writer.Write(name.Span);
        writer.Write(id.Span);
    }

    private byte[] OwnId() => EventText.IdOf(origin.Token(cursor.Positions));
}
