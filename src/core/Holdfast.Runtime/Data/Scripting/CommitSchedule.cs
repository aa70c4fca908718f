using Holdfast.Api;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Lets a program commit although its keys keep expiring, which reservations can't prevent (docs/adr/0073). A scheduled attempt sees the
/// keys as of a moment in the near future, and the leaders log its commit at that moment (<see cref="Request.TimeMs"/>).
/// </summary>
internal sealed class CommitSchedule(ScriptServices services)
{
    private const ulong MarginMs = 10;
    private const ulong MaxDoubledMs = 500;

    // A quick attempt mostly passes when it is simply repeated, and then waits for no time.
    private const int PlainAttempts = 2;
    private const ulong MaxPlainRetryMs = 40;

    // An estimate of a commit that waits for nobody. If it is too low, one scheduled attempt fails.
    private const ulong SmallCommitMs = 4;
    private const ulong KeysPerMs = 32;

    private ulong _runStartMs;
    private ulong _unhinderedMs;
    private ulong _firstDeadlineMs = ulong.MaxValue;
    private ulong _delayMs;
    private ulong _nextDelayMs;

    /// <summary>Whether the current attempt is scheduled.</summary>
    public bool IsActive => _delayMs > 0;

    /// <summary>The time of the attempt's runs and commit, in Unix ms; zero unless its last run was scheduled and in time.</summary>
    public ulong TimeMs { get; private set; }

    /// <summary>Whether <see cref="TimeMs"/> is still in the future.</summary>
    public bool IsPending => TimeMs > services.Clock.UnixMs;

    private ulong ElapsedMs => Math.Max(services.Clock.UnixMs, _runStartMs) - _runStartMs;

    /// <summary>Schedules an attempt if expiry may have failed the previous one.</summary>
    public void BeginAttempt(int attempt, long deadlineMicros)
    {
        bool isNeeded = _firstDeadlineMs <= services.Clock.UnixMs && (attempt > PlainAttempts || _nextDelayMs > MaxPlainRetryMs);
        long leftMicros = services.Table.Deadlines.Extend(deadlineMicros, services.Table.Deadlines.Leaderless) - services.NowMicros;
        _delayMs = isNeeded ? Math.Min(_nextDelayMs, (ulong)Math.Max(0, leftMicros / 1_000) * 3 / 4) : 0;
        (TimeMs, _runStartMs) = (0, 0);
    }

    /// <summary>
    /// The next attempt gets a quarter more time than this one's run and commit took. The delay also doubles, because a leader whose
    /// clock is ahead fails a commit that seems early from here.
    /// </summary>
    public void EndAttempt()
    {
        if (_runStartMs != 0)
        {
            // The commit may have waited for any number of older holders.
            ulong tookMs = Math.Min(ElapsedMs, IsActive ? Math.Max(2 * _delayMs, _unhinderedMs) : _unhinderedMs);
            _nextDelayMs = Math.Max((tookMs * 5 / 4) + MarginMs, _delayMs + Math.Min(_delayMs, MaxDoubledMs));
            _runStartMs = 0;
        }
    }

    /// <summary>Makes the next attempt also suit the scripts of another round.</summary>
    public void Absorb(CommitSchedule other)
    {
        _firstDeadlineMs = Math.Min(_firstDeadlineMs, other._firstDeadlineMs);
        _nextDelayMs = Math.Max(_nextDelayMs, other._nextDelayMs);
    }

    /// <summary>Returns the time of a run that starts now.</summary>
    public ulong BeginRun()
    {
        ulong nowMs = services.Clock.UnixMs;
        if (!IsActive || _runStartMs == 0)
        {
            (_runStartMs, TimeMs) = (nowMs, IsActive ? nowMs + _delayMs : 0);
        }

        // A run at a time that has passed could read keys that were written later.
        TimeMs = TimeMs < nowMs ? 0 : TimeMs;
        return Math.Max(TimeMs, nowMs);
    }

    /// <summary>Takes the earliest deadline that a run has seen, and the number of its keys.</summary>
    public void EndRun(ulong firstDeadlineMs, int keys) =>
        (_firstDeadlineMs, _unhinderedMs) = (firstDeadlineMs, (2 * ElapsedMs) + SmallCommitMs + ((ulong)keys / KeysPerMs));
}
