namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Keeps a round from stopping time during a slow query. Its attempt runs as of a future time instead, and time stops only just before
/// that, for the commit (docs/adr/0084).
/// </summary>
internal sealed class CommitSchedule(ScriptServices services)
{
    /// <summary>If a stop didn't help, the next is so much longer. So a round ends up with a plain stop if only that can help.</summary>
    private const int StopGrowth = 4;

    // How early time is stopped. The request must reach all leaders meanwhile.
    private long _stopMicros = 25_000;
    private long _lastSearchMicros;
    private long _dueMicros;
    private bool _hasStopped;

    /// <summary>Whether the last attempt has searched, and took longer than the stop for a commit does.</summary>
    public bool HasSlowSearch => _lastSearchMicros > _stopMicros;

    /// <summary>Whether the planned time is still ahead. A wall clock that was set back doesn't prolong this.</summary>
    public bool IsAhead => services.NowMicros < _dueMicros;

    /// <summary>Notes how long an attempt with a search has taken, from its locks to the end of its last run.</summary>
    public void OnSearched(long micros) => _lastSearchMicros = micros;

    /// <summary>Returns the time for an attempt that has just got its locks, in Unix ms.</summary>
    public ulong Plan()
    {
        long leadMicros = _lastSearchMicros + (_lastSearchMicros / 2) + _stopMicros;
        (_dueMicros, _hasStopped) = (services.NowMicros + leadMicros, false);
        return services.Clock.UnixMs + (ulong)(leadMicros / 1_000);
    }

    /// <summary>True once for each plan, when time is to stop. Never for an attempt that is too late.</summary>
    public bool TryBeginStop()
    {
        if (_hasStopped || !IsAhead || services.NowMicros < _dueMicros - _stopMicros)
        {
            return false;
        }

        (_hasStopped, _stopMicros) = (true, StopGrowth * _stopMicros);
        return true;
    }
}
