using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>The one long poll for all events of the space.</summary>
internal sealed class Feed(SpaceName space, WatcherSet watchers)
{
    // Short, because only the end of a poll shows that the node still has a leader.
    private const int WaitMs = 1000;

    private bool _isRunning;

    public SpacePosition Position => watchers.Live.Position;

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
            _isRunning = true;
            watchers.Live.StartAt(revision + 1);
        }
    }

    /// <summary>Stops, and disowns the poll in flight.</summary>
    public void Stop()
    {
        (_isRunning, Call) = (false, null);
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
        if (reply is { } page)
        {
            watchers.Live.Deliver(page);
        }
    }
}
