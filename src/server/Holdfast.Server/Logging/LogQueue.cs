using System.Text;

namespace Holdfast.Server.Logging;

/// <summary>
/// Lines that wait to be written by a dedicated thread, so that a stalled reader blocks only that thread. When the queue is full, the
/// oldest lines are dropped: the newest ones say why a node stopped. Thread-safe.
/// </summary>
internal sealed class LogQueue
{
    /// <summary>The most bytes that may wait.</summary>
    public const int MaxBytes = 2 * 1024 * 1024;

    /// <summary>How many of the newest lines a slow reader still gets when the process exits.</summary>
    public const int FinalLines = 10;

    // Also the monitor that the thread waits on. It is never held during a write.
    private readonly Queue<(byte[] Bytes, bool IsCritical)> _lines = new();
    private readonly Func<byte[], bool> _tryWrite;
    private readonly Func<long, string> _describeDrops;
    private readonly Thread _thread;
    private int _bytes;
    private long _dropped;
    private bool _isClosed;

    /// <param name="tryWrite">Writes a line, and returns whether that succeeded. It may block.</param>
    /// <param name="describeDrops">Gives the line that reports a number of dropped lines.</param>
    public LogQueue(Func<byte[], bool> tryWrite, Func<long, string> describeDrops)
    {
        _tryWrite = tryWrite;
        _describeDrops = describeDrops;
        _thread = new Thread(Run) { Name = "log", IsBackground = true };
        _thread.Start();
    }

    /// <summary>The number of lines that were dropped or could not be written.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Queues a line. A critical one survives the shortening in <see cref="Close"/>.</summary>
    public void Add(string line, bool isCritical)
    {
        byte[] bytes = Encode(line);
        lock (_lines)
        {
            if (_isClosed)
            {
                return;
            }

            _lines.Enqueue((bytes, isCritical));
            _bytes += bytes.Length;
            while (_bytes > MaxBytes)
            {
                _bytes -= _lines.Dequeue().Bytes.Length;
                Interlocked.Increment(ref _dropped);
            }

            Monitor.Pulse(_lines);
        }
    }

    /// <summary>Writes the queued lines. If that takes longer than the first timeout, skips to the last lines.</summary>
    /// <param name="forAll">How long to wait for all lines.</param>
    /// <param name="forLast">How much longer to wait for the last lines.</param>
    public void Close(TimeSpan forAll, TimeSpan forLast)
    {
        lock (_lines)
        {
            _isClosed = true;
            Monitor.Pulse(_lines);
        }

        if (!_thread.Join(forAll))
        {
            DropBacklog();
            _thread.Join(forLast);
        }
    }

    private static byte[] Encode(string line) => Encoding.UTF8.GetBytes(line + "\n");

    private void DropBacklog()
    {
        lock (_lines)
        {
            for (int left = _lines.Count; left > 0; left--)
            {
                (byte[] Bytes, bool IsCritical) line = _lines.Dequeue();
                if (line.IsCritical || left <= FinalLines)
                {
                    _lines.Enqueue(line);
                }
                else
                {
                    Interlocked.Increment(ref _dropped);
                }
            }
        }
    }

    private void Run()
    {
        long reported = 0;
        while (Take() is { } line)
        {
            long dropped = Dropped;
            if (dropped > reported && _tryWrite(Encode(_describeDrops(dropped - reported))))
            {
                reported = dropped;
            }

            if (!_tryWrite(line))
            {
                Interlocked.Increment(ref _dropped);
            }
        }
    }

    /// <summary>Waits for the next line; null when the queue is closed and empty.</summary>
    private byte[]? Take()
    {
        lock (_lines)
        {
            while (_lines.Count == 0 && !_isClosed)
            {
                Monitor.Wait(_lines);
            }

            byte[]? line = _lines.Count > 0 ? _lines.Dequeue().Bytes : null;
            _bytes -= line?.Length ?? 0;
            return line;
        }
    }
}
