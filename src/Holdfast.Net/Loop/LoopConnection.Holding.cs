namespace Holdfast.Net.Loop;

/// <summary>How a little output waits for the rest, so that the replies to a pipeline take one system call.</summary>
public sealed partial class LoopConnection
{
    private const long MaxHoldMicros = 2_000;
    private const int MaxHeldBytes = 16 * 1024;

    private long? _heldUntilMicros;
    private HoldTimer? _holdTimer;

    /// <summary>While this is set, up to 16 KiB of output wait for up to 2 ms before they are sent.</summary>
    public bool ExpectsMoreOutput
    {
        get;
        set
        {
            field = value;
            if (!value && _heldUntilMicros is not null)
            {
                MarkDirty();
            }
        }
    }

    private bool WaitsForMoreOutput()
    {
        if (!ExpectsMoreOutput || _state != State.Open || _isWaitingToWrite || _output.Pending is 0 or >= MaxHeldBytes
            || Loop.NowMicros >= _heldUntilMicros)
        {
            _heldUntilMicros = null;
            return false;
        }

        _heldUntilMicros ??= Loop.NowMicros + MaxHoldMicros;
        (_holdTimer ??= new HoldTimer(this)).Start(_heldUntilMicros.Value);
        return true;
    }

    /// <summary>Flushes the connection again. It is scheduled once at a time; if it fires early, that flush starts it again.</summary>
    private sealed class HoldTimer : ILoopWork
    {
        private readonly LoopConnection _connection;
        private readonly Following _flush;
        private bool _isStarted;

        public HoldTimer(LoopConnection connection)
        {
            _connection = connection;
            _flush = new Following(connection, new LoopWork(Flush));
        }

        public void Start(long atMicros)
        {
            if (!_isStarted)
            {
                _isStarted = true;
                _connection.Loop.Schedule(atMicros, this);
            }
        }

        // The connection may be on another loop by now.
        public void Execute() => _flush.Execute();

        private void Flush()
        {
            _isStarted = false;
            _connection.MarkDirty();
        }
    }
}
