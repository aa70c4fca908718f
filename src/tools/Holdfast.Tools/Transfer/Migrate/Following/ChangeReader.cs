using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>Reads the changes of a Redis from what it sends its replicas.</summary>
/// <param name="spool">What it sends.</param>
/// <param name="start">The position of the first byte.</param>
/// <param name="clock">The time.</param>
internal sealed class ChangeReader(Spool spool, ReplayPosition start, TimeProvider clock)
{
    /// <summary>Half of what a transaction may have, since some commands become several.</summary>
    private const int MaxWords = 5_000;

    private const long MaxBytes = 8 * 1024 * 1024;

    private readonly RedisReader _input = new(spool, Timeout.InfiniteTimeSpan);
    private readonly long _firstOffset = start.Offset;
    private Task<RedisReply>? _next;
    private bool _isInTransaction;

    /// <summary>For how long the next change has waited.</summary>
    public TimeSpan Behind => spool.Age;

    /// <summary>The position up to which all changes were returned.</summary>
    public ReplayPosition Through { get; private set; } = start;

    private bool HasMore => _next is { IsCompletedSuccessfully: true } || _input.HasBuffered || !spool.IsEmpty;

    /// <summary>
    /// The changes that have arrived, as many as fit into one transaction; a transaction of the server stays together if it fits. Empty
    /// if none arrived within the timeout.
    /// </summary>
    /// <exception cref="IOException">The server sends no more, and all whole changes were returned.</exception>
    public async Task<IReadOnlyList<ReplayCommand>> TakeAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var taken = new List<ReplayCommand>();
        (int Count, ReplayPosition Through) whole = (0, Through);
        for ((long words, long bytes) = (0, 0); words < MaxWords && bytes < MaxBytes && (taken.Count == 0 || _isInTransaction || HasMore);)
        {
            _next ??= _input.ReadAsync(cancellationToken).AsTask();
            if (taken.Count == 0 && !_next.IsCompleted && await Task.WhenAny(_next, Task.Delay(timeout, clock, cancellationToken)) != _next)
            {
                break;
            }

            try
            {
                await _next;
            }
            catch (IOException) when (whole.Count > 0)
            {
                // The server may be lost for good, so what it sent whole is kept. The next call throws.
                Through = whole.Through;
                return taken[..whole.Count];
            }

            ReplayCommand? command = Read(await _next);
            _next = null;
            taken.AddRange(command is null ? [] : [command]);
            (words, bytes) = (words + (command?.Words.Length ?? 0), bytes + (command?.Bytes ?? 0));
            whole = _isInTransaction ? whole : (taken.Count, Through);
        }

        return taken;
    }

    /// <summary>Advances over a command; returns it if it is a change.</summary>
    private ReplayCommand? Read(RedisReply sent)
    {
        Through = Through with { Offset = _firstOffset + _input.Taken };
        if (sent.Items.Count == 0)
        {
            return null;
        }

        var command = new ReplayCommand([.. sent.Items.Select(word => word.Bytes!)], Through.Database) { After = Through };
        switch (command.Name)
        {
            case "PING" or "REPLCONF":
                return null;
            case "MULTI" or "EXEC":
                _isInTransaction = command.Name == "MULTI";
                return null;
            case "SELECT":
                Through = Through with { Database = (int)sent.Items[1].Number };
                return null;
            default:
                return command;
        }
    }
}
