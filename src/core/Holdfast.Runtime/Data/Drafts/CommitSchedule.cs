namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Keeps a round from stopping time during a slow query. Its attempt runs as of a future time instead, and time stops only just before
/// that, for the commit (docs/adr/0084).
/// </summary>
internal sealed class CommitSchedule(ScriptServices services)
{
    /// <summary>Each stop is so much longer than the last. So a round ends up with a plain stop if only that can help.</summary>
    private const int StopGrowth = 4;

    // How early the next plan stops time. The request must reach all leaders meanwhile.
    private long _nextStopMicros = 25_000;
    private long _lastSearchMicros;
    private long _dueMicros;
    private long? _stopAtMicros;

    /// <summary>Whether the last attempt has searched, and took longer than the stop for a commit does.</summary>
    public bool HasSlowSearch => _lastSearchMicros > _nextStopMicros;

    /// <summary>Whether the planned time is still ahead. A wall clock that was set back doesn't prolong this.</summary>
    public bool IsAhead => services.NowMicros < _dueMicros;

    /// <summary>Whether a new plan would end much sooner. The attempt before may have waited for an index to be built.</summary>
    public bool IsTooFarAhead => _dueMicros - services.NowMicros > 2 * LeadMicros;

    private long LeadMicros => _lastSearchMicros + (_lastSearchMicros / 2) + _nextStopMicros;

    /// <summary>Notes how long an attempt with a search has taken, from its locks to the end of its last run.</summary>
    public void OnSearched(long micros) => _lastSearchMicros = micros;

    /// <summary>Returns the time for an attempt that has just got its locks, in Unix ms.</summary>
    public ulong Plan()
    {
        long leadMicros = LeadMicros;
        _dueMicros = services.NowMicros + leadMicros;
        _stopAtMicros = _dueMicros - _nextStopMicros;
        return services.Clock.UnixMs + (ulong)(leadMicros / 1_000);
    }

    /// <summary>True once for each plan, when time is to stop. Never for an attempt that is too late.</summary>
    public bool TryBeginStop()
    {
        bool begins = IsAhead && services.NowMicros >= _stopAtMicros;
        (_stopAtMicros, _nextStopMicros) = begins ? (null, StopGrowth * _nextStopMicros) : (_stopAtMicros, _nextStopMicros);
        return begins;
    }
}
