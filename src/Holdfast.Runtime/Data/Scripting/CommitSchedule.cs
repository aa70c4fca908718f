using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Lets a program commit although its keys keep expiring, which reservations can't prevent (docs/adr/0073). A scheduled attempt sees the
/// keys as of a moment in the near future, and the leaders log its commit at that moment (<see cref="Request.TimeMs"/>).
/// </summary>
internal sealed class CommitSchedule(ScriptServices services)
{
    private const ulong MarginMs = 10;

    private ulong _runStartMs;
    private ulong _firstDeadlineMs = ulong.MaxValue;
    private ulong _delayMs;

    /// <summary>Whether the current attempt is scheduled.</summary>
    public bool IsActive => _delayMs > 0;

    /// <summary>The time of the attempt's runs and commit, in ms since the Unix epoch; zero if it is not scheduled, or has not run yet.</summary>
    public ulong TimeMs { get; private set; }

    /// <summary>Whether <see cref="TimeMs"/> is still in the future.</summary>
    public bool IsPending => TimeMs > services.Clock.UnixMs;

    /// <summary>Schedules an attempt if expiry may have failed the previous one. It gets a quarter more time than that one took.</summary>
    /// <param name="maySchedule">False while a plain retry is likely to be faster.</param>
    public void BeginAttempt(bool maySchedule)
    {
        ulong nowMs = Math.Max(services.Clock.UnixMs, _runStartMs);
        bool isNeeded = maySchedule && _firstDeadlineMs <= nowMs && services.FeatureLevel() >= FeatureLevels.ScheduledCommits;

        // An attempt that failed before its time doesn't show that the delay was too short.
        _delayMs = !isNeeded ? 0 : nowMs < TimeMs || (IsActive && TimeMs == 0) ? _delayMs : ((nowMs - _runStartMs) * 5 / 4) + MarginMs;
        TimeMs = 0;
    }

    /// <summary>Returns the time of a run that starts now.</summary>
    public ulong BeginRun()
    {
        if (TimeMs == 0)
        {
            _runStartMs = services.Clock.UnixMs;
            TimeMs = IsActive ? _runStartMs + _delayMs : 0;
        }

        return Math.Max(TimeMs, _runStartMs);
    }

    /// <summary>Takes the earliest deadline that a run has seen.</summary>
    public void EndRun(ulong firstDeadlineMs) => _firstDeadlineMs = firstDeadlineMs;
}
