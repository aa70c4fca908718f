namespace Holdfast.Runtime.Control.Membership;

/// <summary>How fast a replica copies its partition, and how much may be written meanwhile.</summary>
internal sealed class CopySpeed
{
    /// <summary>A copy that has stood still for so long is not waited for.</summary>
    private const long MinStallMicros = 3_000_000;

    /// <summary>That time doubles up to this when a copy restarts after a stall: syncing its snapshot may simply take longer.</summary>
    private const long MaxStallMicros = 48_000_000;

    /// <summary>Nor is one that would take longer, in seconds: writers can't live on what would be left to them.</summary>
    private const double LongestSeconds = 1_800;

    /// <summary>Nor one that has begun again more often: its disk may be full.</summary>
    private const int MostSetbacks = 3;

    /// <summary>After so long it gets two more attempts. Without the throttle, busy writers would keep it from ever finishing.</summary>
    private const long RetryMicros = 120_000_000;

    /// <summary>A copy takes at least so long, in seconds: the replica also has to put its snapshot in place.</summary>
    private const double LeastSeconds = 2;

    /// <summary>Of what is left of the limit, or of what a replica catches up with, so much goes to the writers.</summary>
    private const double Share = 0.75;

    private CopyStep? _last;
    private long _movedMicros;
    private double _bytesPerSecond;
    private int _setbacks;
    private long _retryMicros;
    private long _stallMicros = MinStallMicros;

    /// <summary>Notes how far the copy is; null while it waits to begin.</summary>
    public void See(CopyStep? step, long nowMicros)
    {
        if (_setbacks <= MostSetbacks)
        {
            _retryMicros = nowMicros + RetryMicros;
        }
        else if (nowMicros >= _retryMicros)
        {
            (_setbacks, _retryMicros) = (MostSetbacks - 1, nowMicros + RetryMicros);
        }

        CopyStep? before = _last;
        _last = step;
        if (step is not { } now || now.Stage != before?.Stage || now.Done < before.Value.Done)
        {
            if (before is not null && !(step?.Stage > before.Value.Stage))
            {
                _setbacks++;
                _stallMicros = before.Value.Done > 0 && HasStalled(nowMicros) ? Math.Min(2 * _stallMicros, MaxStallMicros) : _stallMicros;
            }

            _movedMicros = nowMicros;
        }
        else if (now.Done > before.Value.Done)
        {
            // What was seen in the last second weighs most.
            double seconds = Math.Max(1, nowMicros - _movedMicros) / 1e6;
            double speed = (now.Done - before.Value.Done) * now.UnitBytes / seconds;
            _bytesPerSecond = _bytesPerSecond == 0 ? speed : _bytesPerSecond + ((speed - _bytesPerSecond) * seconds / (seconds + 1));
            _movedMicros = nowMicros;
        }
    }

    /// <summary>Whether the copy has started, and is worth waiting for.</summary>
    public bool IsAdvancing(long nowMicros) =>
        _last is { } step && _setbacks <= MostSetbacks && !HasStalled(nowMicros) && SecondsLeft(step) <= LongestSeconds;

    /// <summary>How many bytes a second may be written, so that the copy ends; null while the writers need not care.</summary>
    /// <param name="maxLogBytes">How much of the log is kept for it at most.</param>
    /// <param name="isLimited">Whether writers are limited already: then they are until it has caught up.</param>
    /// <param name="nowMicros">The time.</param>
    public double? LeftToWriters(long maxLogBytes, bool isLimited, long nowMicros)
    {
        if (_last is not { HasCaughtUp: false } step || (!isLimited && step.KeptBytes < maxLogBytes / 4) || !IsAdvancing(nowMicros))
        {
            return null;
        }

        // As the copy goes on, less time is left, and less of the limit: what may be written a second stays about the same.
        double room = Share * Math.Max(0, maxLogBytes - step.KeptBytes);
        double rate = room / Math.Max(SecondsLeft(step), LeastSeconds);
        if (step.Stage == CopyStage.Following && _bytesPerSecond > 0)
        {
            rate = Math.Min(Share * _bytesPerSecond, room / LeastSeconds);
        }

        return Math.Max(rate, Share * maxLogBytes / LongestSeconds);
    }

    /// <summary>How long an advancing copy will still take.</summary>
    public long EstimateMicrosLeft(in CopyStep step) => (long)(1e6 * (SecondsLeft(step) + LeastSeconds));

    private bool HasStalled(long nowMicros) => nowMicros - _movedMicros > _stallMicros;

    private double SecondsLeft(in CopyStep step) => _bytesPerSecond == 0 ? 0 : step.LeftBytes / _bytesPerSecond;
}
