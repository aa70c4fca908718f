using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>Watchers that get their events from the same pages. It never waits for a client: a watcher without room falls behind.</summary>
internal sealed class WatcherGroup(WatchOptions options, WatcherSet watchers, WatchMemory memory)
{
    private readonly WatcherIndex _index = new();
    private readonly HashSet<Watcher> _members = [];
    private readonly List<Watcher> _found = [];

    /// <summary>The watchers that have gathered events.</summary>
    private readonly List<Watcher> _gathering = [];

    public IReadOnlyCollection<Watcher> Members => _members;

    /// <summary>Where the next page starts.</summary>
    public SpacePosition Position { get; private set; }

    /// <summary>Only for a group without members.</summary>
    public void StartAt(long revision)
    {
        Position = new SpacePosition(revision);
        _gathering.Clear();
    }

    public void Add(Watcher watcher)
    {
        _members.Add(watcher);
        _index.Add(watcher);
        watcher.Group = this;
    }

    public void Remove(Watcher watcher)
    {
        _members.Remove(watcher);
        _index.Remove(watcher);
        watcher.Group = null;
    }

    /// <summary>The first revision of which a member may lack events.</summary>
    public long NextRevisionOf(Watcher member) => Math.Max(member.Position.Revision, Position.Revision);

    /// <summary>Takes the page that starts at <see cref="Position"/>.</summary>
    public void Deliver(SpaceReply<SpaceChanges> reply)
    {
        (SpaceHeader header, SpaceChanges page) = reply;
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
            if (watcher.Group == this)
            {
                watcher.Flush(Position.Revision - 1);
            }
        }

        _gathering.RemoveAll(watcher => watcher.Group != this || watcher.GatheredBytes == 0);
    }

    private void Dispatch(SpaceEvent item)
    {
        WatchEvent? plain = null;
        WatchEvent? withPrevious = null;
        long number = watchers.NextEventNumber();
        _index.Find(item.Item.Key.Span, _found);
        foreach (Watcher watcher in _found)
        {
            if (!watcher.Wants(item))
            {
                continue;
            }

            WatchStream stream = watcher.Stream;
            bool isNewToStream = stream.LastEventNumber != number;
            if (memory.IsFull || (isNewToStream && stream.Outbox.Bytes >= options.StreamBytes))
            {
                FallBehind(watcher, item.Item.ModRevision);
                continue;
            }

            if (watcher.GatheredBytes == 0)
            {
                _gathering.Add(watcher);
            }

            stream.LastEventNumber = number;
            watcher.Gather(
                watcher.Spec.WithPrevious && item.Previous is not null
                    ? withPrevious ??= new WatchEvent(item, withPrevious: true)
                    : plain ??= new WatchEvent(item, withPrevious: false),
                isNewToStream);
        }

        _found.Clear();
    }

    private void FallBehind(Watcher watcher, long revision)
    {
        // Only a watcher that reads alone can finish a revision that exceeds the limits.
        bool isStuck = watcher.Position.Revision == revision && watcher.GatheredBytes > 0;
        watchers.Rewind(watcher, revision);
        if (isStuck)
        {
            watchers.ReadAlone(watcher);
        }
        else
        {
            watchers.Waiting.Add(watcher);
        }
    }

    /// <summary>The history was freed before the group read it. The watchers that start later miss nothing.</summary>
    private void SkipTo(long compacted)
    {
        foreach (Watcher watcher in _members.Where(watcher => watcher.Position.Revision < compacted).ToList())
        {
            watchers.Rewind(watcher, NextRevisionOf(watcher));
            watchers.Compacted.Enqueue(watcher);
        }

        Position = new SpacePosition(compacted);
    }
}
