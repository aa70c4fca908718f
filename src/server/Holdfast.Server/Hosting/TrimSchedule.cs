namespace Holdfast.Server.Hosting;

/// <summary>Decides when a process is idle, and when it may spend a full collection on returning memory.</summary>
internal sealed class TrimSchedule
{
    /// <summary>Longer than a partition takes to drop its log entries, so that the first collection frees them.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(15);

    /// <summary>The shared array pool drops an array if two collections, over a minute apart, find it unused.</summary>
    public static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(65);

    public static readonly TimeSpan MaxInterval = TimeSpan.FromHours(1);

    /// <summary>A process that uses more than this share of one core is busy.</summary>
    private const double BusyShare = 0.1;

    private TimeSpan _now;
    private TimeSpan _cpuTime;
    private TimeSpan _busyAt;
    private TimeSpan? _trimmedAt;
    private TimeSpan _interval;

    public bool IsIdle => _now - _busyAt >= IdleTime;

    /// <summary>Takes the time since the start, and the CPU time that the process has used so far.</summary>
    /// <remarks>The allowance is CPU time since the last call that does not count as load.</remarks>
    public void Advance(TimeSpan now, TimeSpan cpuTime, TimeSpan allowance = default)
    {
        // A full collection takes CPU time too, but must not restart its own schedule.
        bool isTrimming = now - _trimmedAt < IdleTime;
        if (cpuTime - _cpuTime - allowance > (now - _now) * BusyShare)
        {
            _busyAt = now;
            _interval = isTrimming || _interval < MinInterval ? _interval : MinInterval;
        }

        (_now, _cpuTime) = (now, cpuTime);
    }

    /// <summary>Returns true if a full collection may start now. They become rarer for as long as the process stays idle.</summary>
    public bool TryStartTrim()
    {
        if (!IsIdle || _now - _trimmedAt < _interval)
        {
            return false;
        }

        _trimmedAt = _now;
        _interval = TimeSpan.FromTicks(Math.Clamp(2 * _interval.Ticks, MinInterval.Ticks, MaxInterval.Ticks));
        return true;
    }
}
