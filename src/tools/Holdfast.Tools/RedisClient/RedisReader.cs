using Holdfast.Redis;

namespace Holdfast.RedisClient;

/// <summary>Reads replies from a stream, and the raw lines and bytes that replication puts between them. Not thread-safe.</summary>
/// <param name="stream">The server's side of a connection.</param>
/// <param name="silence">How long it may send nothing while a reply is waited for.</param>
public sealed class RedisReader(Stream stream, TimeSpan silence)
{
    private const int BufferBytes = 64 * 1024;
    private const int MaxLineBytes = 64 * 1024;

    private readonly byte[] _buffer = new byte[BufferBytes];
    private readonly RedisReplyBuilder _replies = new();
    private int _start;
    private int _end;
    private long _read;

    /// <summary>How long the server may send nothing while a reply is waited for.</summary>
    public TimeSpan Silence { get; set; } = silence;

    /// <summary>How many bytes were taken since the beginning.</summary>
    public long Taken => _read - (_end - _start);

    /// <summary>Whether something has come that was not taken.</summary>
    public bool HasBuffered => _end > _start;

    /// <summary>The next reply.</summary>
    /// <exception cref="IOException">The connection ended, or this is no reply.</exception>
    public async ValueTask<RedisReply> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (ReadBuffered() is { } reply)
            {
                return reply;
            }

            await FillAsync(cancellationToken);
        }
    }

    /// <summary>What comes up to the next line's end, without that.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public async ValueTask<byte[]> ReadLineAsync(CancellationToken cancellationToken)
    {
        byte[] before = [];
        while (true)
        {
            int end = _buffer.AsSpan(_start, _end - _start).IndexOf((byte)'\n');
            ReadOnlySpan<byte> part = _buffer.AsSpan(_start, end < 0 ? _end - _start : end);
            byte[] line = before.Length == 0 && end >= 0 ? [] : [.. before, .. part];
            if (end >= 0)
            {
                _start += end + 1;
                ReadOnlySpan<byte> whole = line.Length == 0 ? part : line;
                return [.. whole.TrimEnd((byte)'\r')];
            }

            before = line.Length <= MaxLineBytes ? line : throw new IOException("the received data is not a valid Redis protocol reply");
            _start = _end;
            await FillAsync(cancellationToken);
        }
    }

    /// <summary>Some of the bytes that come next, at least one.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public async ValueTask<int> ReadSomeAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        if (_start == _end)
        {
            await FillAsync(cancellationToken);
        }

        int count = Math.Min(target.Length, _end - _start);
        _buffer.AsMemory(_start, count).CopyTo(target);
        _start += count;
        return count;
    }

    /// <summary>The next reply if it has already arrived; otherwise null.</summary>
    /// <exception cref="IOException">The data is not a reply. The inner exception is an <see cref="InvalidDataException"/>.</exception>
    public RedisReply? ReadBuffered()
    {
        ReadOnlySpan<byte> buffered = _buffer.AsSpan(_start, _end - _start);
        try
        {
            _ = _replies.TryRead(ref buffered, out RedisReply? reply);
            _start = _end - buffered.Length;
            return reply;
        }
        catch (InvalidDataException malformed)
        {
            throw new IOException(malformed.Message, malformed);
        }
    }

    private async ValueTask FillAsync(CancellationToken cancellationToken)
    {
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        bound.CancelAfter(Silence);
        try
        {
            int read = await stream.ReadAsync(_buffer, bound.Token);
            (_start, _end) = read > 0 ? (0, read) : throw new EndOfStreamException("the server closed the connection");
            _read += read;
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"no data was received for {Silence.TotalSeconds:0.#} s", late);
        }
    }
}
