using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>All watchers. Each is either in the feed, and so in the index, or lagging, and so in its stream's list.</summary>
internal sealed class WatcherSet(WatchOptions options, HeaderReader header, Action<WatchStream> onLagging)
{
    private readonly HashSet<Watcher> _all = [];
    private long _serial;

    public WatcherIndex Index { get; } = new();

    public IReadOnlyCollection<Watcher> All => _all;

    public int LaggingCount { get; private set; }

    /// <summary>Adds a lagging watcher.</summary>
    public Watcher Add(WatchStream stream, WatchSpec spec, long firstRevision)
    {
        var watcher = new Watcher(stream, spec, ++_serial, firstRevision, options.ResponseBytes);
        _all.Add(watcher);
        stream.Add(watcher);
        StartLagging(watcher);
        return watcher;
    }

    /// <summary>Moves a lagging watcher into the feed, unless the feed has passed events that the watcher lacks.</summary>
    public bool TryJoin(Watcher watcher, SpacePosition feed)
    {
        long firstWhole = feed.Revision + (feed.Index == 0 ? 0 : 1) - (options.Bugs.LosesEventsOnRejoin ? 1 : 0);
        if (watcher.Position.Index != 0 || watcher.Position.Revision < firstWhole)
        {
            return false;
        }

        Unlink(watcher);
        Index.Add(watcher);
        watcher.IsInFeed = true;
        return true;
    }

    /// <summary>Takes a watcher out of the feed. It will read the history from the start of a revision.</summary>
    public void FallBehind(Watcher watcher, long revision)
    {
        watcher.Flush(revision - 1);
        watcher.Discard();
        watcher.Position = new SpacePosition(revision);
        Unlink(watcher);
        StartLagging(watcher);
    }

    /// <summary>Removes a watcher and notifies its client.</summary>
    public void Cancel(Watcher watcher, long compactRevision = 0, string reason = "")
    {
        Remove(watcher);
        watcher.Stream.Outbox.Add(new WatchResponse(watcher.Spec.Id, header.Known.Revision)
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
        _all.Remove(watcher);
    }

    private void StartLagging(Watcher watcher)
    {
        watcher.Stream.Lagging.AddLast(watcher.LaggingNode);
        LaggingCount++;
        onLagging(watcher.Stream);
    }

    private void Unlink(Watcher watcher)
    {
        if (watcher.IsInFeed)
        {
            Index.Remove(watcher);
            watcher.IsInFeed = false;
            return;
        }

        watcher.Stream.Lagging.Remove(watcher.LaggingNode);
        LaggingCount--;
    }
}
