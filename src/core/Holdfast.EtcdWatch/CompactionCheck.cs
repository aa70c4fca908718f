using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>
/// Decides about the watchers whose next revision is compacted. One whose keys have no event in the compacted history has missed nothing,
/// and continues after it. The others are canceled.
/// </summary>
internal sealed class CompactionCheck(SpaceName space, WatcherSet watchers, HeaderReader header)
{
    private const int MaxWatchers = 512;

    /// <summary>The watchers of each range in the call.</summary>
    private List<Watcher[]> _checked = [];
    private long _retryAtMs;

    public WatchCall? Call { get; private set; }

    public long NextDeadlineMs => Call is null && watchers.Compacted.Count > 0 ? _retryAtMs : long.MaxValue;

    public void Advance(long nowMs, Queue<WatchCall> calls)
    {
        if (nowMs < NextDeadlineMs)
        {
            return;
        }

        List<Watcher> next = [];
        while (next.Count < MaxWatchers && watchers.Compacted.TryDequeue(out Watcher? watcher))
        {
            if (!watcher.HasEnded)
            {
                next.Add(watcher);
            }
        }

        _checked = [.. next.GroupBy(NameOfKeys, StringComparer.Ordinal).Select(static same => same.ToArray())];
        if (_checked.Count > 0)
        {
            Call = new WatchCall(space, nowMs, _checked.ConvertAll(static same => same[0].Spec.Keys));
            calls.Enqueue(Call);
        }
    }

    public void Complete(SpaceReply<IReadOnlyList<long>> reply)
    {
        (SpaceHeader now, IReadOnlyList<long> unchangedFrom) = reply;
        Finish((watcher, range) =>
        {
            if (range >= unchangedFrom.Count)
            {
                watchers.Compacted.Enqueue(watcher);
            }
            else if (now.Restores == header.Known.Restores && watcher.Position.Revision >= unchangedFrom[range])
            {
                watcher.Position = new SpacePosition(Math.Max(watcher.Position.Revision, now.Compacted));
                watchers.Resume(watcher);
            }
            else
            {
                watchers.Cancel(watcher, Math.Max(now.Compacted, 1));
            }
        });
    }

    public void Retry(long nowMs, uint pauseMs)
    {
        _retryAtMs = nowMs + Math.Max(pauseMs, Backoff.MinPauseMs);
        Finish((watcher, _) => watchers.Compacted.Enqueue(watcher));
    }

    /// <summary>The leader can't tell, as during an upgrade.</summary>
    public void CancelAll() => Finish((watcher, _) => watchers.Cancel(watcher, header.Known.Compacted));

    private static string NameOfKeys(Watcher watcher) =>
        $"{Convert.ToHexString(watcher.Spec.Keys.Key.Span)}-{Convert.ToHexString(watcher.Spec.Keys.End.Span)}";

    private void Finish(Action<Watcher, int> decide)
    {
        for (int range = 0; range < _checked.Count; range++)
        {
            foreach (Watcher watcher in _checked[range].Where(static watcher => !watcher.HasEnded))
            {
                decide(watcher, range);
            }
        }

        (Call, _checked) = (null, []);
    }
}
