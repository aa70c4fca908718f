namespace Holdfast.Net.Loop;

/// <summary>Lets a little output of a connection wait for the rest, so that several replies or messages take one system call.</summary>
internal sealed class OutputHold
{
    private const int MaxBytes = 16 * 1024;

    private readonly LoopConnection _connection;
    private readonly ILoopWork _timer;
    private long? _untilMicros;
    private bool _isTimerStarted;

    public OutputHold(LoopConnection connection)
    {
        _connection = connection;

        // The connection may be on another loop by the time the timer fires.
        _timer = connection.Follow(new LoopWork(OnTimer));
    }

    public bool IsHolding => _untilMicros is not null;

    /// <summary>Returns whether the pending output may still wait. If so, the connection is flushed again when the time is up.</summary>
    /// <param name="untilMicros">The end of the wait, unless one has begun already.</param>
    public bool TryHold(long untilMicros)
    {
        EventLoop loop = _connection.Loop;
        if (_connection.PendingOutput is 0 or >= MaxBytes || loop.NowMicros >= _untilMicros)
        {
            return false;
        }

        // One timer runs at a time. If it fires early, the flush that follows starts it again.
        _untilMicros ??= untilMicros;
        if (!_isTimerStarted)
        {
            _isTimerStarted = true;
            loop.Schedule(_untilMicros.Value, _timer);
        }

        return true;
    }

    /// <summary>The output is being sent, so later output gets the full time again.</summary>
    public void Release() => _untilMicros = null;

    private void OnTimer()
    {
        _isTimerStarted = false;
        _connection.MarkDirty();
    }
}
