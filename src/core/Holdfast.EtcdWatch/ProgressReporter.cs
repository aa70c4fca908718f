namespace Holdfast.EtcdWatch;

/// <summary>
/// Answers progress requests and notifies quiet watchers. Clients resume from a reported revision, so it is never ahead of an unsent event,
/// below a watcher's start, or below an earlier response.
/// </summary>
internal sealed class ProgressReporter(WatchOptions options, WatcherSet watchers, Feed feed)
{
    /// <summary>The streams with open requests, and the revisions that were current at the first and the last of them.</summary>
    private readonly Dictionary<WatchStream, (long First, long Last)> _requests = [];
    private readonly Dictionary<Watcher, long> _quietSinceMs = [];
    private long _nextCheckMs;

    public long NextDeadlineMs => _quietSinceMs.Count == 0 ? long.MaxValue : _nextCheckMs;

    public void Request(WatchStream stream, long revision)
    {
        // Behind an open request it only notes the newer revision. Raising the open one could postpone the answer forever.
        if (_requests.TryGetValue(stream, out (long First, long Last) open))
        {
            _requests[stream] = (open.First, revision);
        }
        else if (!TryAnswer(stream, revision))
        {
            _requests.Add(stream, (revision, revision));
        }
    }

    public void NotifyWhenQuiet(Watcher watcher, long nowMs) => _quietSinceMs.Add(watcher, nowMs);

    /// <summary>Drops the open requests, whose revisions mean nothing once the space is replaced.</summary>
    public void Clear() => _requests.Clear();

    public void Advance(long nowMs)
    {
        foreach ((WatchStream stream, (long first, long last)) in _requests)
        {
            if (stream.IsClosed)
            {
                _requests.Remove(stream);
            }
            else if (TryAnswer(stream, first))
            {
                // Removing and overwriting entries is allowed during an enumeration.
                if (stream.Outbox.HighestRevision >= last || TryAnswer(stream, last))
                {
                    _requests.Remove(stream);
                }
                else
                {
                    _requests[stream] = (last, last);
                }
            }
        }

        if (nowMs >= NextDeadlineMs)
        {
            _nextCheckMs = nowMs + Math.Max(1, options.ProgressIntervalMs / 10);
            NotifyQuietWatchers(nowMs);
        }
    }

    private bool TryAnswer(WatchStream stream, long requested)
    {
        long revision = Math.Max(requested, stream.Outbox.HighestRevision);
        if (stream.Watchers.Count > 0 && !options.Bugs.ReportsProgressEarly)
        {
            if (stream.LiveCount < stream.Watchers.Count || feed.CompleteRevision < Math.Max(revision, stream.HighestStart))
            {
                return false;
            }

            revision = feed.CompleteRevision;
        }

        stream.Outbox.Add(new WatchResponse(WatchResponse.NoWatcher, revision));
        return true;
    }

    private void NotifyQuietWatchers(long nowMs)
    {
        long revision = feed.CompleteRevision;
        var restarted = new List<Watcher>();
        foreach ((Watcher watcher, long sinceMs) in _quietSinceMs)
        {
            Outbox outbox = watcher.Stream.Outbox;
            if (watcher.HasEnded)
            {
                _quietSinceMs.Remove(watcher);
            }
            else if (watcher.WasActive
                || (nowMs - sinceMs >= options.ProgressIntervalMs && watcher.Group == watchers.Live
                    && outbox.Bytes < options.ResponseBytes && revision >= Math.Max(watcher.Spec.StartRevision, outbox.HighestRevision)))
            {
                restarted.Add(watcher);
            }
        }

        // Sent afterwards, so that the notifications themselves don't count as the backlog that suppresses them.
        foreach (Watcher watcher in restarted)
        {
            if (!watcher.WasActive)
            {
                watcher.Stream.Outbox.Add(new WatchResponse(watcher.Spec.Id, revision));
            }

            (_quietSinceMs[watcher], watcher.WasActive) = (nowMs, false);
        }
    }
}
