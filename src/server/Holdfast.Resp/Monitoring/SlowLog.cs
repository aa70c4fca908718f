using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Monitoring;

/// <summary>What is kept of a command's arguments while it is pending: how the first begins, which is mostly its key.</summary>
internal struct CommandStart
{
    private const int MaxBytes = 40;

    private Beginning _bytes;

    /// <summary>The length of the first argument, which may be more than is kept.</summary>
    public int Length { get; private set; }

    /// <summary>How many arguments there are, without the name.</summary>
    public int Arguments { get; private set; }

    /// <summary>What is kept of the first argument.</summary>
    public readonly byte[] ToArray() => ((ReadOnlySpan<byte>)_bytes)[..Math.Min(Length, MaxBytes)].ToArray();

    /// <summary>Notes a command.</summary>
    public void Note(in RespCommand command, int firstArgument)
    {
        Arguments = command.Count - firstArgument;
        if (Arguments > 0)
        {
            ReadOnlySpan<byte> first = command[firstArgument];
            Length = first.Length;
            first[..Math.Min(first.Length, MaxBytes)].CopyTo(_bytes);
        }
    }

    [InlineArray(MaxBytes)]
    private struct Beginning
    {
        private byte _first;
    }
}

/// <summary>A command that took long.</summary>
/// <param name="Id">Its number, unique since the node started.</param>
/// <param name="UnixSeconds">When it was answered.</param>
/// <param name="ElapsedMicros">How long it took, from when it was taken until it was answered.</param>
/// <param name="Spec">Its row.</param>
/// <param name="Start">Its arguments.</param>
/// <param name="Client">Who sent it. It is a copy, so that the entry doesn't keep a closed connection's memory.</param>
/// <param name="Request">Where the time of its last request went; null where that is not known.</param>
internal readonly record struct SlowCommand(
    long Id,
    long UnixSeconds,
    long ElapsedMicros,
    CommandSpec Spec,
    CommandStart Start,
    (string RemoteAddress, string Name) Client,
    SlowRequest? Request);

/// <summary>The last commands that took long. Thread-safe.</summary>
internal sealed class SlowLog
{
    private const int DefaultLength = 128;

    private readonly Lock _lock = new();
    private readonly Queue<SlowCommand> _commands = new();
    private long _slowerThan = SlowRequests.DefaultThresholdMicros;
    private long _maxLength = DefaultLength;
    private long _next;

    /// <summary>From how many µs on a command is kept; negative: none is.</summary>
    public long SlowerThanMicros
    {
        get => Volatile.Read(ref _slowerThan);
        set => Volatile.Write(ref _slowerThan, value);
    }

    /// <summary>How many are kept. A smaller number holds from the next one on, as with Redis.</summary>
    public long MaxLength
    {
        get => Volatile.Read(ref _maxLength);
        set => Volatile.Write(ref _maxLength, value);
    }

    /// <summary>How many there are.</summary>
    public int Length
    {
        get
        {
            lock (_lock)
            {
                return _commands.Count;
            }
        }
    }

    /// <summary>Whether a command that took so long is kept.</summary>
    public bool Keeps(long micros) => SlowerThanMicros is >= 0 and var least && micros >= least;

    /// <summary>Keeps a command that took long.</summary>
    public void Add(long unixSeconds, long elapsedMicros, CommandSpec spec, in CommandStart start, RespClient client, in SlowRequest? request)
    {
        lock (_lock)
        {
            _commands.Enqueue(new SlowCommand(_next++, unixSeconds, elapsedMicros, spec, start, (client.RemoteAddress, client.Name), request));
            while (_commands.Count > MaxLength)
            {
                _commands.Dequeue();
            }
        }
    }

    /// <summary>The last commands, the newest first.</summary>
    public SlowCommand[] Newest(long count)
    {
        lock (_lock)
        {
            return [.. _commands.Reverse().Take((int)Math.Min(count, _commands.Count))];
        }
    }

    /// <summary>Forgets them.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _commands.Clear();
        }
    }
}
