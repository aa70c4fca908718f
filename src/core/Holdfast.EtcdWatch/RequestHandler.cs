using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>Answers the requests of streams, in order. The reasons that etcd also has use its exact texts.</summary>
internal sealed class RequestHandler(WatchOptions options, HeaderReader header, WatcherSet watchers, Feed feed, ProgressReporter progress)
{
    /// <summary>Answers the requests whose read of the header has finished.</summary>
    public void Handle(WatchStream stream, long nowMs)
    {
        while (stream.Requests.TryPeek(out StreamRequest? request) && request.Round <= header.FinishedRound)
        {
            switch (stream.Requests.Dequeue())
            {
                case StreamRequest.Create create when RefusalOf(stream, create.Spec) is { } reason:
                    Refuse(stream, reason);
                    break;
                case StreamRequest.Create create:
                    Create(stream, create.Spec, nowMs);
                    break;
                case StreamRequest.Refuse refuse:
                    Refuse(stream, refuse.Reason);
                    break;
                case StreamRequest.Cancel cancel:
                    Cancel(stream, cancel.Id);
                    break;
                default:
                    progress.Request(stream, header.Known.Revision);
                    break;
            }
        }
    }

    public void Cancel(WatchStream stream, long id)
    {
        if (stream.Watchers.TryGetValue(id, out Watcher? watcher))
        {
            watchers.Cancel(watcher);
        }
    }

    private string? RefusalOf(WatchStream stream, WatchSpec spec) => spec switch
    {
        { StartRevision: < 0 } => $"etcdserver: {SpaceError.Compacted.Text()}",
        { Keys: { IsSingle: false, IsOpenEnded: false } keys } when keys.Key.Span.SequenceCompareTo(keys.End.Span) >= 0 =>
            "mvcc: watcher range is empty",
        { Id: WatchResponse.NoWatcher } => "the watch ID -1 is reserved",
        { Id: not 0 } when stream.Watchers.ContainsKey(spec.Id) => "mvcc: duplicate watch ID provided on the WatchStream",
        _ when watchers.All.Count >= options.MaxWatchers =>
            $"too many watchers: a node serves at most {options.MaxWatchers} for each keyspace",
        _ => null,
    };

    private void Refuse(WatchStream stream, string reason) => stream.Outbox.Add(
        new WatchResponse(WatchResponse.NoWatcher, header.Known.Revision) { IsCreated = true, IsCanceled = true, CancelReason = reason });

    private void Create(WatchStream stream, WatchSpec spec, long nowMs)
    {
        // The feed may have seen a later revision than the read did. That one was current during the request too, and needs no catching up.
        SpaceHeader known = header.Known;
        spec = spec.Id == 0 ? spec with { Id = stream.NextFreeId() } : spec;
        Watcher watcher = watchers.Add(stream, spec, spec.StartRevision == 0 ? known.Revision + 1 : spec.StartRevision);
        stream.Outbox.Add(new WatchResponse(spec.Id, known.Revision) { IsCreated = true });
        feed.Start(known.Revision);
        if (watcher.Position.Revision < known.Compacted)
        {
            watchers.Compacted.Enqueue(watcher);
        }
        else
        {
            watchers.Resume(watcher);
        }

        if (spec.NotifiesProgress)
        {
            progress.NotifyWhenQuiet(watcher, nowMs);
        }
    }
}
