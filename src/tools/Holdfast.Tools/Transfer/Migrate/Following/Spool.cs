using Microsoft.Win32.SafeHandles;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>
/// Buffers the replication stream on disk, because Redis disconnects a replica that doesn't read fast enough.
/// Supports one writer and one concurrent reader.
/// </summary>
internal sealed class Spool(TimeProvider clock) : Stream
{
    /// <summary>What was read goes when the reader has caught up and this much stands before it.</summary>
    private const long MostBehind = 64 * 1024 * 1024;

    private static readonly TimeSpan ArrivalPace = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();

    // The file holds the source's data. GetTempFileName creates it for this user alone.
    private readonly SafeFileHandle _file = File.OpenHandle(
        Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose | FileOptions.Asynchronous);

    /// <summary>When bytes came, for some of them: how many there were by then.</summary>
    private readonly Queue<(long Total, long At)> _arrivals = new();

    private long _newest;
    private long _read;
    private long _written;
    private long _readAt;
    private long _writtenTo;
    private Exception? _end;
    private TaskCompletionSource? _more;

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override bool CanWrite => false;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Whether nothing waits to be read.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return _readAt == _writtenTo;
            }
        }
    }

    /// <summary>For how long the next bytes have waited.</summary>
    public TimeSpan Age
    {
        get
        {
            lock (_lock)
            {
                return _arrivals.TryPeek(out (long Total, long At) oldest) ? clock.GetElapsedTime(oldest.At) : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Appends bytes.</summary>
    /// <exception cref="IOException">The disk doesn't take them.</exception>
    public async Task AppendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_readAt == _writtenTo && _writtenTo > MostBehind)
            {
                RandomAccess.SetLength(_file, 0);
                (_readAt, _writtenTo) = (0, 0);
            }
        }

        await RandomAccess.WriteAsync(_file, bytes, _writtenTo, cancellationToken);
        lock (_lock)
        {
            _writtenTo += bytes.Length;
            _written += bytes.Length;
            if (_arrivals.Count == 0 || clock.GetElapsedTime(_newest) > ArrivalPace)
            {
                _newest = clock.GetTimestamp();
                _arrivals.Enqueue((_written, _newest));
            }

            Wake();
        }
    }

    /// <summary>Nothing more will come: who has read all gets this failure.</summary>
    public void End(Exception why)
    {
        lock (_lock)
        {
            _end ??= why;
            Wake();
        }
    }

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Task more;
            lock (_lock)
            {
                long left = _writtenTo - _readAt;
                if (left > 0)
                {
                    buffer = buffer[..(int)Math.Min(buffer.Length, left)];
                    break;
                }

                if (_end is not null)
                {
                    throw new IOException(_end.Message, _end);
                }

                _more ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                more = _more.Task;
            }

            await more.WaitAsync(cancellationToken);
        }

        int read = await RandomAccess.ReadAsync(_file, buffer, _readAt, cancellationToken);
        lock (_lock)
        {
            _readAt += read;
            _read += read;
            while (_arrivals.TryPeek(out (long Total, long At) oldest) && oldest.Total <= _read)
            {
                _arrivals.Dequeue();
            }
        }

        return read;
    }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Flush()
    {
        // What was written is on its way already.
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        _file.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Under the lock.</summary>
    private void Wake()
    {
        _more?.SetResult();
        _more = null;
    }
}
