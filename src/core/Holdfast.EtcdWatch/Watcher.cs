using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>One watcher. It gathers events, and turns whole revisions into responses.</summary>
internal sealed class Watcher
{
    private readonly List<(WatchEvent Event, int Charge)> _gathered = [];
    private readonly int _responseBytes;
    private bool _hasSentFragment;

    public Watcher(WatchStream stream, WatchSpec spec, long serial, long firstRevision, int responseBytes)
    {
        (Stream, Spec, Serial, Position, _responseBytes) = (stream, spec, serial, new SpacePosition(firstRevision), responseBytes);
        End = spec.Keys.IsSingle ? [.. spec.Keys.Key.Span, 0] : spec.Keys.IsOpenEnded ? null : spec.Keys.End.ToArray();
        LaggingNode = new LinkedListNode<Watcher>(this);
    }

    public WatchStream Stream { get; }

    public WatchSpec Spec { get; }

    /// <summary>Unique in the hub.</summary>
    public long Serial { get; }

    /// <summary>The exclusive end of its keys; null if there is none.</summary>
    public byte[]? End { get; }

    /// <summary>Where it reads next. In a group, the first revision that it takes from there.</summary>
    public SpacePosition Position { get; set; }

    public WatcherGroup? Group { get; set; }

    public bool HasEnded { get; set; }

    public LinkedListNode<Watcher> LaggingNode { get; }

    /// <summary>Whether it reads the history alone.</summary>
    public bool IsLagging => LaggingNode.List is not null;

    /// <summary>Whether it has had events since its last progress check.</summary>
    public bool WasActive { get; set; }

    public long GatheredBytes { get; private set; }

    public bool Wants(SpaceEvent item) =>
        item.Item.ModRevision >= Position.Revision && !(item.IsDeletion ? Spec.OmitsDeletions : Spec.OmitsPuts);

    /// <summary>Keeps an event for the next response. An event counts once in a stream's backlog, however many watchers share it.</summary>
    public void Gather(WatchEvent item, bool isNewToStream)
    {
        int charge = WatchMemory.ReferenceBytes + (isNewToStream ? item.Bytes : 0);
        Stream.Outbox.Hold(item, charge);
        _gathered.Add((item, charge));
        GatheredBytes += item.Bytes;
    }

    /// <summary>Sends the gathered events up to a revision that is complete.</summary>
    public void Flush(long complete)
    {
        (int sent, int at, long bytes) = (0, 0, 0);
        while (at < _gathered.Count && RevisionAt(at) <= complete)
        {
            (int end, long revisionBytes) = (at, 0);
            while (end < _gathered.Count && RevisionAt(end) == RevisionAt(at))
            {
                revisionBytes += _gathered[end++].Event.Bytes;
            }

            bool isSplit = Spec.AllowsFragments && (_hasSentFragment || revisionBytes > _responseBytes);
            if (at > sent && (isSplit || bytes + revisionBytes > _responseBytes))
            {
                Send(sent, at, RevisionAt(at - 1), isFragment: false);
                (sent, bytes) = (at, 0);
            }

            if (isSplit)
            {
                Send(SendFragments(at, end), end, RevisionAt(at), isFragment: false);
                sent = end;
            }

            bytes += isSplit ? 0 : revisionBytes;
            at = end;
        }

        if (at > sent)
        {
            Send(sent, at, complete, isFragment: false);
        }

        Forget(at);
    }

    /// <summary>Sends most of an incomplete revision. Some events stay, so that the last fragment is never empty.</summary>
    public void FlushFragments() => Forget(SendFragments(0, _gathered.Count));

    public void Discard()
    {
        foreach ((WatchEvent item, int charge) in _gathered)
        {
            Stream.Outbox.Release(item, charge);
        }

        GatheredBytes = 0;
        Forget(_gathered.Count);
    }

    private long RevisionAt(int index) => _gathered[index].Event.Item.ModRevision;

    /// <summary>Sends all but the last fragment, and returns where that one starts.</summary>
    private int SendFragments(int start, int end)
    {
        long bytes = 0;
        for (int i = start; i < end; i++)
        {
            if (i > start && bytes + _gathered[i].Event.Bytes > _responseBytes)
            {
                Send(start, i, RevisionAt(i), isFragment: true);
                (start, bytes) = (i, 0);
            }

            bytes += _gathered[i].Event.Bytes;
        }

        return start;
    }

    private void Send(int start, int end, long revision, bool isFragment)
    {
        var events = new WatchEvent[end - start];
        long charge = 0;
        for (int i = start; i < end; i++)
        {
            events[i - start] = _gathered[i].Event;
            charge += _gathered[i].Charge;
            GatheredBytes -= _gathered[i].Event.Bytes;
        }

        (_hasSentFragment, WasActive) = (isFragment, true);
        Stream.Outbox.Add(new WatchResponse(Spec.Id, revision) { Events = events, IsFragment = isFragment, Charge = charge });
    }

    private void Forget(int count)
    {
        _gathered.RemoveRange(0, count);
        if (count > 0 && _gathered.Capacity > 16)
        {
            _gathered.TrimExcess();
        }
    }
}
