using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>Numbers the writes to one partition, which are sent one at a time, so that a retry is not applied twice.</summary>
internal sealed class WriteSession(TimeProvider clock)
{
    /// <summary>The partition forgets a session after ten idle minutes.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(5);

    private SessionNumber _last;
    private long _usedAt;

    /// <summary>The time since the last write.</summary>
    public TimeSpan Idle => clock.GetElapsedTime(_usedAt);

    /// <summary>The number of the next write.</summary>
    public SessionNumber Next()
    {
        bool isNew = _last.IsNone || Idle > MaxIdle;
        ulong sequence = isNew ? 1 : _last.Sequence + 1;
        _usedAt = clock.GetTimestamp();
        return _last = new SessionNumber(isNew ? (ulong)Random.Shared.NextInt64(1, long.MaxValue) : _last.Session, sequence, sequence);
    }
}
