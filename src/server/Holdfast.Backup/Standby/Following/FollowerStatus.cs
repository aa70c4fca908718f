using Holdfast.Api;
using Holdfast.Backup.Standby.State;

namespace Holdfast.Backup.Standby.Following;

/// <summary>The status of a <see cref="Follower"/>. It is computed on request, so a follower that hangs is noticed. Thread-safe.</summary>
internal sealed class FollowerStatus(TimeProvider clock, Action<BackupNotice> log)
{
    /// <summary>An election at either site takes less, and is no problem.</summary>
    private static readonly TimeSpan MaxStall = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private StandbyState _state;
    private DateTimeOffset? _dataUntil;
    private long _skewMs;
    private (string Cause, Exception? Unexpected, bool IsOfLink)? _failure;
    private bool _isLogged;
    private long _progressAt = clock.GetTimestamp();
    private long? _waitingSince;

    /// <summary>The status for a role; null if that is not a standby's.</summary>
    public StandbyView? Describe(SiteRecord site)
    {
        lock (_lock)
        {
            string? problem = _state == StandbyState.Diverged ? _failure?.Cause
                : clock.GetElapsedTime(_progressAt) < MaxStall ? null
                : _failure?.Cause ?? (_waitingSince is { } since && clock.GetElapsedTime(since) >= MaxStall ? "it doesn't reply" : null);
            if (problem is not null && !_isLogged && site.IsStandby)
            {
                _isLogged = true;
                log(new BackupNotice(BackupNoticeKind.StandbyFailed, problem) { Unexpected = _failure?.Unexpected });
            }

            StandbyState state = site.Takeover is not null ? StandbyState.TakingOver
                : problem is not null && _state != StandbyState.Diverged ? StandbyState.Failing
                : _state;
            return !site.IsStandby ? null : new StandbyView(state, site.Peer!.ToString())
            {
                DataUntil = _dataUntil,
                LagMs = _dataUntil is { } until ? Math.Max(0, (long)(clock.GetUtcNow() - until).TotalMilliseconds) : null,
                ClockSkewMs = _skewMs,
                Problem = problem,
            };
        }
    }

    /// <summary>Records that the follower has advanced.</summary>
    public void Progress(StandbyState state)
    {
        lock (_lock)
        {
            if (_isLogged && state is StandbyState.Following or StandbyState.Copying)
            {
                log(new BackupNotice(BackupNoticeKind.StandbyChanged, "it gets changes from its primary again"));
            }

            (_state, _failure, _isLogged, _progressAt) = (state, null, false, clock.GetTimestamp());
        }
    }

    /// <summary>Records that data has arrived. That ends a failure of the link, but not one of applying the data.</summary>
    public void Receive(StandbyState state)
    {
        lock (_lock)
        {
            if (_failure is not { IsOfLink: false })
            {
                Progress(state);
            }
        }
    }

    /// <summary>Records up to which time the standby has the primary's writes.</summary>
    public void SetData(DateTimeOffset? until, long skewMs)
    {
        lock (_lock)
        {
            (_dataUntil, _skewMs) = (until, skewMs);
        }
    }

    /// <summary>Records that the follower has just heard from the primary and waits for more, or that it doesn't wait.</summary>
    public void SetWaiting(bool isWaiting)
    {
        lock (_lock)
        {
            _waitingSince = isWaiting ? clock.GetTimestamp() : null;
        }
    }

    /// <summary>Records why the follower can't advance. An exception that indicates a bug is logged with its stack.</summary>
    public void Fail(string cause, Exception? unexpected = null, bool isOfLink = false, bool hasDiverged = false)
    {
        lock (_lock)
        {
            _failure = (cause, unexpected, isOfLink);
            _state = hasDiverged ? StandbyState.Diverged : _state == StandbyState.Diverged ? StandbyState.Connecting : _state;
        }
    }
}
