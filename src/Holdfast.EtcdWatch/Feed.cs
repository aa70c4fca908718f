using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>The one long poll for all events of the space. It never waits for a client: a watcher without room falls behind.</summary>
internal sealed class Feed(SpaceName space, WatchOptions options, WatcherSet watchers, WatchMemory memory)
{
    // Short, because only the end of a poll shows that the node still has a leader.
    private const int WaitMs = 1000;

    private readonly List<Watcher> _found = [];

    /// <summary>The watchers that have gathered events.</summary>
    private readonly List<Watcher> _gathering = [];
    private long _eventNumber;
    private bool _isRunning;

    public SpacePosition Position { get; private set; }

    /// <summary>The watchers in the feed have all their events up to this revision.</summary>
    public long CompleteRevision => Position.Revision - 1;

    public WatchCall? Call { get; private set; }

    public Backoff Backoff { get; } = new();

    public long NextDeadlineMs => _isRunning && Call is null ? Backoff.RetryAtMs : long.MaxValue;

    /// <summary>Starts after a revision, unless it is running.</summary>
    public void Start(long revision)
    {
        if (!_isRunning)
        {
            (_isRunning, Position) = (true, new SpacePosition(revision + 1));
        }
    }

    /// <summary>Stops, and disowns the poll in flight.</summary>
    public void Stop()
    {
        (_isRunning, Call) = (false, null);
        _gathering.Clear();
        Backoff.Reset();
    }

    public void Advance(long nowMs, Queue<WatchCall> calls)
    {
        // A poll in flight is kept for the next watcher, so that short watches don't leave many polls waiting.
        if (Call is null && watchers.All.Count == 0)
        {
            Stop();
        }
        else if (nowMs >= NextDeadlineMs)
        {
            Call = new WatchCall(space, nowMs, Position, SpaceKeys.All, withPrevious: true, Backoff.FailingSinceMs is null ? WaitMs : 0);
            calls.Enqueue(Call);
        }
    }

    /// <summary>Takes a fault, and returns for how long polls have failed.</summary>
    public long Fail(long nowMs, uint pauseMs)
    {
        long failingMs = Backoff.Fail(Call!, nowMs, pauseMs);
        Call = null;
        return failingMs;
    }

    /// <summary>Takes the reply; null if it must be ignored.</summary>
    public void Complete(SpaceReply<SpaceChanges>? reply, long nowMs, uint pauseMs)
    {
        Call = null;
        Backoff.Succeed(nowMs, reply is null ? Math.Max(pauseMs, Backoff.MinPauseMs) : pauseMs);
        if (reply is not var (header, page))
        {
            return;
        }

        if (page.Next == Position && Position.Revision < header.Compacted)
        {
            SkipTo(header.Compacted);
            return;
        }

        for (int i = 0; i < page.Events.Count; i++)
        {
            Dispatch(page.Events[i]);
        }

        Position = page.Next;
        foreach (Watcher watcher in _gathering)
        {
            if (watcher.IsInFeed)
            {
                watcher.Flush(CompleteRevision);
            }
        }

        _gathering.RemoveAll(static watcher => !watcher.IsInFeed || watcher.GatheredBytes == 0);
    }

    private void Dispatch(SpaceEvent item)
    {
        WatchEvent? plain = null;
        WatchEvent? withPrevious = null;
        _eventNumber++;
        watchers.Index.Find(item.Item.Key.Span, _found);
        foreach (Watcher watcher in _found)
        {
            if (!watcher.Wants(item))
            {
                continue;
            }

            WatchStream stream = watcher.Stream;
            bool isNewToStream = stream.LastEventNumber != _eventNumber;
            if (memory.IsFull || (isNewToStream && stream.Outbox.Bytes >= options.StreamBytes))
            {
                watchers.FallBehind(watcher, item.Item.ModRevision);
                continue;
            }

            if (watcher.GatheredBytes == 0)
            {
                _gathering.Add(watcher);
            }

            stream.LastEventNumber = _eventNumber;
            watcher.Gather(
                watcher.Spec.WithPrevious && item.Previous is not null
                    ? withPrevious ??= new WatchEvent(item, withPrevious: true)
                    : plain ??= new WatchEvent(item, withPrevious: false),
                isNewToStream);
        }

        _found.Clear();
    }

    /// <summary>The history was freed before the feed read it. Only the watchers that start later miss nothing.</summary>
    private void SkipTo(long compacted)
    {
        foreach (Watcher watcher in watchers.All.Where(watcher => watcher.IsInFeed && watcher.Position.Revision < compacted).ToList())
        {
            watchers.Cancel(watcher, compacted);
        }

        Position = new SpacePosition(compacted);
    }
}
