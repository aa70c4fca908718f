using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>
/// Reads the history once for many watchers, as when all clients of a failed node resume here. At intervals it takes the waiting watchers,
/// and reads from the oldest one's revision until they can join the feed. A few watchers are cheaper to serve by <see cref="CatchUp"/>,
/// whose pages hold only their own keys.
/// </summary>
internal sealed class SharedCatchUp(SpaceName space, WatchOptions options, WatcherSet watchers, WatchMemory memory)
{
    private const int WaitMs = 1000;
    private const int MaxRestMs = 1000;

    private readonly WatcherGroup _group = watchers.Shared;
    private SpaceKeys _keys;
    private bool _withPrevious;
    private long _nextAdmissionMs;
    private long _passStartMs;
    private long _nextPassMs;
    private long _retryAtMs;

    public WatchCall? Call { get; private set; }

    public long NextDeadlineMs => Math.Min(
        watchers.Waiting.Count > 0 ? _nextAdmissionMs : long.MaxValue,
        Call is null && _group.Members.Count > 0 ? _retryAtMs : long.MaxValue);

    public void Advance(long nowMs, Queue<WatchCall> calls)
    {
        // The read for watchers that have ended may be from before the space was replaced, so its reply must not count.
        Call = _group.Members.Count == 0 ? null : Call;
        if (watchers.Waiting.Count > 0 && nowMs >= _nextAdmissionMs)
        {
            _nextAdmissionMs = nowMs + options.AdmissionIntervalMs;
            Admit(nowMs);
        }

        if (Call is null && _group.Members.Count > 0 && nowMs >= _retryAtMs)
        {
            Call = new WatchCall(space, nowMs, _group.Position, _keys, _withPrevious, WaitMs);
            calls.Enqueue(Call);
        }
    }

    /// <summary>Takes the reply; null if the read has to be repeated.</summary>
    public void Complete(SpaceReply<SpaceChanges>? reply, long nowMs, uint pauseMs)
    {
        (SpacePosition from, int waiting) = (_group.Position, watchers.Waiting.Count);
        if (reply is { } page)
        {
            _group.Deliver(page);
        }

        (Call, _retryAtMs) = (null, _group.Position == from ? nowMs + Math.Max(pauseMs, Backoff.MinPauseMs) : 0);
        if (watchers.IsInReachOfFeed(_group.Position))
        {
            // While watchers keep arriving, passes would otherwise take a whole core.
            _nextPassMs = nowMs + Math.Min(2 * (nowMs - _passStartMs), MaxRestMs);
            Release(static _ => true, watchers.Resume);
        }
        else if (watchers.Waiting.Count > waiting)
        {
            // The watchers of a full stream stay together. Otherwise each of their passes would read all the remaining history.
            HashSet<WatchStream> full = [.. watchers.Waiting.Skip(waiting).Select(static watcher => watcher.Stream)];
            Release(watcher => watcher.GatheredBytes == 0 && full.Contains(watcher.Stream), watchers.Resume);
        }
    }

    /// <summary>After a fault that is not temporary, each watcher finds out whether it is affected.</summary>
    public void Disband() => Release(static _ => true, watchers.ReadAlone);

    private static SpaceKeys Enclose(List<Watcher> all)
    {
        ReadOnlyMemory<byte> first = all[0].Spec.Keys.Key;
        byte[]? end = all[0].End;
        foreach (Watcher watcher in all)
        {
            first = watcher.Spec.Keys.Key.Span.SequenceCompareTo(first.Span) < 0 ? watcher.Spec.Keys.Key : first;
            end = end is not null && (watcher.End is null || watcher.End.AsSpan().SequenceCompareTo(end) > 0) ? watcher.End : end;
        }

        return new SpaceKeys(first, end ?? SpaceKeys.All.End);
    }

    private void Admit(long nowMs)
    {
        List<Watcher> waiting = watchers.Waiting;
        waiting.RemoveAll(watcher => watcher.HasEnded || watchers.TryJoinFeed(watcher));
        bool areFew = waiting.Count < options.MinSharedWatchers;
        Predicate<Watcher> isReady = watcher => areFew || watcher.Stream.Outbox.Bytes < options.StreamBytes / 2;
        List<Watcher> ready = waiting.FindAll(isReady);
        if (ready.Count < options.MinSharedWatchers)
        {
            waiting.RemoveAll(isReady);
            ready.ForEach(watchers.ReadAlone);
        }
        else if (_group.Members.Count == 0 && !memory.IsFull && nowMs >= _nextPassMs)
        {
            _passStartMs = nowMs;
            waiting.RemoveAll(isReady);
            _group.StartAt(ready.Min(static watcher => watcher.Position.Revision));
            ready.ForEach(_group.Add);
            (_keys, _withPrevious) = (Enclose(ready), ready.Exists(static watcher => watcher.Spec.WithPrevious));
        }
    }

    private void Release(Func<Watcher, bool> isChosen, Action<Watcher> place)
    {
        foreach (Watcher watcher in _group.Members.Where(isChosen).ToList())
        {
            watchers.Rewind(watcher, _group.NextRevisionOf(watcher));
            place(watcher);
        }
    }
}
