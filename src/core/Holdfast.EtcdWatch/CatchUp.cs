using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>
/// Reads the history for single watchers until they can join the feed. Streams take turns, and so do the watchers of a stream. A stream
/// has at most one read, which starts only while there is room for its page.
/// </summary>
internal sealed class CatchUp(SpaceName space, WatchOptions options, WatcherSet watchers, WatchMemory memory)
{
    private const int WaitMs = 1000;

    private readonly Queue<WatchStream> _queue = new();
    private readonly HashSet<WatchStream> _queued = [];
    private readonly List<Read> _reads = [];

    /// <summary>The watchers that have read part of a revision. Each keeps its stream's turn until it has the rest.</summary>
    private readonly List<Watcher> _midRevision = [];

    public long NextDeadlineMs =>
        _reads.Count == 0 ? long.MaxValue : _reads.Min(static read => read.Call is null ? read.RetryAtMs : long.MaxValue);

    /// <summary>Whether a stream waits for the exempt one to finish.</summary>
    public bool IsExemptionWanted => _midRevision.Exists(watcher => watcher.Stream != memory.Exempt && IsStuck(watcher));

    public void Enqueue(WatchStream stream)
    {
        if (stream.Lagging.Count > 0 && _queued.Add(stream))
        {
            _queue.Enqueue(stream);
        }
    }

    public void Advance(long nowMs, Queue<WatchCall> calls)
    {
        foreach (Read read in _reads.FindAll(static read => read.Call is null && !read.Watcher.IsLagging))
        {
            Finish(read);
        }

        AdvanceExemption();
        while (_reads.Count < options.MaxReads && !memory.IsFull && _queue.TryDequeue(out WatchStream? stream))
        {
            // A stream that is skipped here is enqueued again when its read ends or its client takes responses.
            _queued.Remove(stream);
            if (!IsReading(stream) && FirstLagging(stream) is { } watcher && stream.Outbox.Bytes < options.StreamBytes)
            {
                _reads.Add(new Read(watcher));
            }
        }

        foreach (Read read in _reads)
        {
            if (read.Call is null && nowMs >= read.RetryAtMs)
            {
                WatchSpec spec = read.Watcher.Spec;
                read.Call = new WatchCall(space, nowMs, read.Watcher.Position, spec.Keys, spec.WithPrevious, WaitMs);
                calls.Enqueue(read.Call);
            }
        }
    }

    /// <summary>The watcher that a call reads for; null if the call is not one of these reads.</summary>
    public Watcher? WatcherOf(WatchCall call) => _reads.Find(read => read.Call == call)?.Watcher;

    public void Retry(WatchCall call, long nowMs, uint pauseMs)
    {
        Read read = _reads.Find(read => read.Call == call)!;
        (read.Call, read.RetryAtMs) = (null, nowMs + Math.Max(pauseMs, Backoff.MinPauseMs));
    }

    public void Complete(WatchCall call, SpaceReply<SpaceChanges> reply, long nowMs, uint pauseMs)
    {
        Read read = _reads.Find(read => read.Call == call)!;
        Watcher watcher = read.Watcher;
        if (watcher.IsLagging && reply.Result.Next != call.From)
        {
            Deliver(watcher, reply.Result);
        }
        else if (watcher.IsLagging && call.From.Revision < reply.Header.Compacted && call.From.Index == 0)
        {
            watchers.Rewind(watcher, call.From.Revision);
            watchers.Compacted.Enqueue(watcher);
        }
        else if (watcher.IsLagging && call.From.Revision < reply.Header.Compacted)
        {
            watchers.Cancel(watcher, reply.Header.Compacted);
        }
        else if (watcher.IsLagging)
        {
            Retry(call, nowMs, pauseMs);
            return;
        }

        Finish(read);
    }

    private void Finish(Read read)
    {
        _reads.Remove(read);
        Enqueue(read.Watcher.Stream);
    }

    private void Deliver(Watcher watcher, SpaceChanges page)
    {
        foreach (SpaceEvent item in page.Events.Where(watcher.Wants))
        {
            watcher.Gather(new WatchEvent(item, watcher.Spec.WithPrevious), isNewToStream: true);
        }

        _midRevision.Remove(watcher);
        watcher.Position = page.Next;
        watcher.Flush(page.Next.Revision - 1);
        if (page.Next.Index == 0)
        {
            if (!watchers.TryJoinFeed(watcher))
            {
                watcher.Stream.Lagging.Remove(watcher.LaggingNode);
                watcher.Stream.Lagging.AddLast(watcher.LaggingNode);
            }

            return;
        }

        _midRevision.Add(watcher);
        if (watcher.Spec.AllowsFragments)
        {
            watcher.FlushFragments();
        }
        else if (watcher.GatheredBytes > options.RevisionBytes)
        {
            // Reported as a compaction, because that makes every client list the keys again instead of retrying this revision forever.
            long revision = page.Next.Revision;
            watchers.Cancel(watcher, revision + 1, $"revision {revision} is too large for one response; set fragment to receive it");
        }
    }

    private Watcher? FirstLagging(WatchStream stream)
    {
        Watcher? watcher = stream.Lagging.First?.Value;
        while (watcher is not null && watchers.TryJoinFeed(watcher))
        {
            watcher = stream.Lagging.First?.Value;
        }

        return watcher;
    }

    /// <summary>Part of a revision can't be sent, so waiting frees no memory. So one stream at a time may pass the limits.</summary>
    private void AdvanceExemption()
    {
        _midRevision.RemoveAll(static watcher => !watcher.IsLagging);
        if (memory.Exempt is { } exempt && exempt.Outbox.Bytes < options.StreamBytes && !IsReading(exempt)
            && (!memory.IsFull || (exempt.Outbox.IsDrained && !_midRevision.Exists(watcher => watcher.Stream == exempt))))
        {
            memory.Exempt = null;
        }

        if (_midRevision.Count > 0
            && _midRevision.Find(watcher => (memory.Exempt ?? watcher.Stream) == watcher.Stream && IsStuck(watcher)) is { } stuck)
        {
            memory.Exempt = stuck.Stream;
            _reads.Add(new Read(stuck));
        }
    }

    private bool IsStuck(Watcher watcher) =>
        watcher.Stream.Outbox is { IsDrained: true } outbox && (memory.IsFull || outbox.Bytes >= options.StreamBytes)
        && !IsReading(watcher.Stream);

    private bool IsReading(WatchStream stream) => _reads.Exists(read => read.Watcher.Stream == stream);

    private sealed class Read(Watcher watcher)
    {
        public Watcher Watcher { get; } = watcher;

        public WatchCall? Call { get; set; }

        public long RetryAtMs { get; set; }
    }
}
