using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>
/// All watchers. Each is in one place: in the <see cref="Live"/> or the <see cref="Shared"/> group, in the <see cref="Waiting"/> or the
/// <see cref="Compacted"/> list, or in its stream's list of those that read alone. The two lists keep ended watchers until their turn.
/// </summary>
internal sealed class WatcherSet
{
    private readonly WatchOptions _options;
    private readonly HeaderReader _header;
    private readonly Action<WatchStream> _onReadingAlone;
    private readonly HashSet<Watcher> _all = [];
    private long _serial;
    private long _eventNumber;

    public WatcherSet(WatchOptions options, HeaderReader header, WatchMemory memory, Action<WatchStream> onReadingAlone)
    {
        (_options, _header, _onReadingAlone) = (options, header, onReadingAlone);
        (Live, Shared) = (new WatcherGroup(options, this, memory), new WatcherGroup(options, this, memory));
    }

    public IReadOnlyCollection<Watcher> All => _all;

    /// <summary>The watchers of the <see cref="Feed"/>.</summary>
    public WatcherGroup Live { get; }

    /// <summary>The watchers of the <see cref="SharedCatchUp"/>.</summary>
    public WatcherGroup Shared { get; }

    /// <summary>The watchers that need the history, and for which <see cref="SharedCatchUp"/> has not yet chosen how to read it.</summary>
    public List<Watcher> Waiting { get; } = [];

    /// <summary>The watchers for the <see cref="CompactionCheck"/>.</summary>
    public Queue<Watcher> Compacted { get; } = new();

    public long NextEventNumber() => ++_eventNumber;

    /// <summary>Adds a watcher, which the caller must then put in a place.</summary>
    public Watcher Add(WatchStream stream, WatchSpec spec, long firstRevision)
    {
        var watcher = new Watcher(stream, spec, ++_serial, firstRevision, _options.ResponseBytes);
        _all.Add(watcher);
        stream.Add(watcher);
        return watcher;
    }

    /// <summary>Whether the feed has passed no event from a position on.</summary>
    public bool IsInReachOfFeed(SpacePosition position) => position.Index == 0
        && position.Revision >= Live.Position.Revision + (Live.Position.Index == 0 ? 0 : 1) - (_options.Bugs.LosesEventsOnRejoin ? 1 : 0);

    /// <summary>Moves a watcher into the feed, unless the feed has passed events that the watcher lacks.</summary>
    public bool TryJoinFeed(Watcher watcher)
    {
        if (!IsInReachOfFeed(watcher.Position))
        {
            return false;
        }

        Unlink(watcher);
        Live.Add(watcher);
        watcher.Stream.LiveCount++;
        return true;
    }

    /// <summary>Puts a watcher that has no place into the feed, or lets it wait for the history.</summary>
    public void Resume(Watcher watcher)
    {
        if (!TryJoinFeed(watcher))
        {
            Waiting.Add(watcher);
        }
    }

    /// <summary>Takes a watcher out of its place. It will continue at the start of a revision.</summary>
    public void Rewind(Watcher watcher, long revision)
    {
        watcher.Flush(revision - 1);
        watcher.Discard();
        watcher.Position = new SpacePosition(revision);
        Unlink(watcher);
    }

    /// <summary>Hands a watcher that has no place to <see cref="CatchUp"/>.</summary>
    public void ReadAlone(Watcher watcher)
    {
        watcher.Stream.Lagging.AddLast(watcher.LaggingNode);
        _onReadingAlone(watcher.Stream);
    }

    /// <summary>Removes a watcher and notifies its client.</summary>
    public void Cancel(Watcher watcher, long compactRevision = 0, string reason = "")
    {
        Remove(watcher);
        watcher.Stream.Outbox.Add(new WatchResponse(watcher.Spec.Id, _header.Known.Revision)
        {
            IsCanceled = true,
            CompactRevision = compactRevision,
            CancelReason = reason,
        });
    }

    public void Remove(Watcher watcher)
    {
        watcher.Discard();
        Unlink(watcher);
        watcher.Stream.Remove(watcher);
        watcher.HasEnded = true;
        _all.Remove(watcher);
    }

    private void Unlink(Watcher watcher)
    {
        watcher.Stream.LiveCount -= watcher.Group == Live ? 1 : 0;
        watcher.Group?.Remove(watcher);
        watcher.LaggingNode.List?.Remove(watcher.LaggingNode);
    }
}
