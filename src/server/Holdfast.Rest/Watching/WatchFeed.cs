using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Watching;

/// <summary>
/// The one order of events that all watchers at the tail share, and the one vector of positions that their ids are made of. Whatever lies at
/// or below the vector was added to the queues that it concerns before any progress that covers it. Used by one thread.
/// </summary>
internal sealed class WatchFeed(WatchOrigin origin, HistoryCursor cursor, WatchHubOptions options, QueueMemory memory, WatchCounts counts)
{
    private readonly PrefixIndex _index = new();
    private readonly List<WatchQueue> _found = [];

    /// <summary>The position up to which all changes were added to the queues.</summary>
    public HistoryCursor Cursor => cursor;

    /// <summary>Adds what comes from now on to a queue, too.</summary>
    public void Add(WatchQueue queue)
    {
        queue.Reopen();
        _index.Add(queue);
    }

    /// <summary>Adds nothing more to a queue.</summary>
    public void Remove(WatchQueue queue) => _index.Remove(queue);

    /// <summary>Tells what a partition answered.</summary>
    public void Take(int partition, in Reply reply)
    {
        var to = new Revision((ulong)reply.Number);
        if (reply.Flags.HasFlag(ReplyFlags.Gap))
        {
            TakeGap(new Gap(partition, cursor[partition], to, Gap.History));
            return;
        }

        Revision after = cursor[partition];
        ReadOnlySpan<byte> page = reply.Payload;
        while (cursor.TryRead(partition, ref page, to, out ChangeItem item))
        {
            Invariant.Require(item.Revision > after, "a page has changes after the requested revision");
            TakeChange(partition, item);
        }

        Invariant.Require(page.IsEmpty || cursor.IsWaiting(partition), "a page holds whole changes");
    }

    /// <summary>Skips to later positions. All watchers read the skipped changes from the history, and find their own gaps there.</summary>
    public void SkipTo(ReadOnlySpan<Revision> positions)
    {
        cursor.Advance(positions);
        _index.FindAll(_found);
        _found.ForEach(Drop);
        _found.Clear();
    }

    /// <summary>Tells all how far everything was told, and ends the watches of users that may not read any more what they watch.</summary>
    public void TellProgress()
    {
        _index.FindAll(_found);
        foreach (WatchQueue queue in _found)
        {
            if (!queue.Rights.Hold)
            {
                queue.Close();
            }
        }

        Share(ServerSentEvent.OfProgress(origin.Token(cursor.Positions)));
    }

    /// <summary>Shows all that the connection lives.</summary>
    public void TellComment()
    {
        _index.FindAll(_found);
        Share(ServerSentEvent.OfComment());
    }

    private void TakeGap(in Gap gap)
    {
        cursor.Advance(gap.Partition, gap.To);
        _index.FindAll(_found);
        Share(ServerSentEvent.OfGap(gap, TokenOfEvent()));
    }

    private void TakeChange(int partition, in ChangeItem item)
    {
        if (item.Kind == ChangeKind.Flush)
        {
            _index.FindAll(_found);
        }
        else
        {
            _index.Find(item, _found);
        }

        if (item.Kind == ChangeKind.Edit)
        {
            _found.RemoveAll(static queue => !queue.TellsEdits);
        }

        if (item.LacksValue)
        {
            // It would not fit into a queue, so its watchers read it from the history.
            _found.ForEach(Drop);
            _found.Clear();
        }

        if (_found.Count == 0)
        {
            return;
        }

        ServerSentEvent change = ServerSentEvent.OfChange(partition, item, TokenOfEvent());
        if (!change.TryCount(memory))
        {
            DropFullest();
            if (!change.TryCount(memory))
            {
                _found.ForEach(Drop);
                _found.Clear();
            }
        }

        Share(change);
    }

    /// <summary>Adds an event to the queues that were found. Those that are not of a change are small, and not counted against the node's bound.</summary>
    private void Share(ServerSentEvent item)
    {
        foreach (WatchQueue queue in _found)
        {
            if (!queue.TryAdd(item))
            {
                Drop(queue);
            }
        }

        item.Release();
        _found.Clear();
    }

    private WatchToken? TokenOfEvent() => WatchOrigin.EveryEventHasId(cursor.Partitions) ? origin.Token(cursor.Positions) : null;

    /// <summary>The node's bound is reached: those that take up most of it make room for the others.</summary>
    private void DropFullest()
    {
        var all = new List<WatchQueue>();
        _index.FindAll(all);
        all.RemoveAll(queue => queue.Bytes <= options.QueueBytes / 2);
        all.ForEach(Drop);
    }

    private void Drop(WatchQueue queue)
    {
        queue.Overflow();
        if (_index.Remove(queue))
        {
            counts.CountFallenBehind();
        }
    }
}
