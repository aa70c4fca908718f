using System.Security.Cryptography;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>
/// Runs the commands of a file in transactions that also write how far they go to a key, the mark. The mark shows whether a transaction
/// whose reply was lost took effect, and one that arrives late finds another mark than it expects.
/// </summary>
internal sealed class ImportTarget(HoldfastClientOptions options, TimeSpan retryFor, TimeProvider clock) : IReplayTarget, IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>How long the mark of an import that was stopped stays.</summary>
    private static readonly TimeSpan MarkLife = TimeSpan.FromDays(1);

    private readonly string _run = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(6));
    private RedisLink? _link;
    private int _node;
    private long _sequence;
    private string? _expected;
    private bool _hasBegun;

    /// <summary>The key of the mark.</summary>
    public byte[] Mark { get; set; } = [];

    /// <summary>Whether the user named the line to begin at.</summary>
    public bool HasStartLine { get; set; }

    /// <summary>Whether a key may be absent because the source has a type that clusters lack.</summary>
    public bool MayLackKeys { get; set; }

    /// <summary>The line before which every command was run; zero in the middle of a command that takes several transactions.</summary>
    public long Reached { get; set; } = 1;

    /// <summary>How many times a transaction was sent again, or its outcome looked up.</summary>
    public long Retries { get; private set; }

    /// <summary>The commands that were run, but whose replies were lost.</summary>
    public long Unanswered { get; private set; }

    /// <summary>The error of the last transaction that was refused.</summary>
    public string Refusal { get; private set; } = "";

    /// <summary>Makes sure that no earlier import of the file was stopped.</summary>
    /// <exception cref="TransferException">One was.</exception>
    public Task CheckAsync(CancellationToken cancellationToken) => RetryAsync(
        async link =>
        {
            Expect(await WatchAsync(link, cancellationToken));
            return true;
        },
        cancellationToken);

    /// <inheritdoc/>
    public async Task<ReplayOutcome> ApplyAsync(
        IReadOnlyList<ReplayCommand> commands, ReplayPosition? after, CancellationToken cancellationToken)
    {
        string next = $"{after?.Offset ?? 0} {_run} {++_sequence}";
        ReplayOutcome outcome = await RetryAsync(
            async link =>
            {
                string? found = await WatchAsync(link, cancellationToken);
                if (found == next)
                {
                    Unanswered += commands.Count;
                    return new ReplayOutcome([]);
                }

                Expect(found);
                return await RequiredKeys.WatchAsync(link, commands, cancellationToken) is [_, ..] absent
                    ? new ReplayOutcome(null) { Absent = absent }
                    : await SendAsync(link, commands, next, cancellationToken);
            },
            cancellationToken);
        (_expected, Reached) = outcome.Replies is null ? (_expected, Reached) : (next, after?.Offset ?? 0);
        return outcome;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<RedisReply>> CallAsync(
        int database, IReadOnlyList<byte[][]> commands, CancellationToken cancellationToken)
    {
        await (_hasBegun ? Task.CompletedTask : CheckAsync(cancellationToken));
        return await RetryAsync(
            async link =>
            {
                IReadOnlyList<RedisReply> replies = await link.CallInAsync(database, commands, cancellationToken);
                replies.FirstOrDefault(reply => reply.IsError && IsTransient(reply.Text!))?.OrThrow();
                return replies;
            },
            cancellationToken);
    }

    /// <summary>Runs a command that defines a library or an index, and so can't be in a transaction. Returns the reply.</summary>
    /// <exception cref="ImportStoppedException">The cluster's memory is full.</exception>
    public Task<RedisReply> DefineAsync(byte[][] words, CancellationToken cancellationToken) => RetryAsync(
        async link => await link.CallAsync(Array.ConvertAll(words, static word => (RedisWord)word), cancellationToken) is var reply
            && reply.IsError && (IsTransient(reply.Text!) || IsMemoryFull(reply.Text!)) ? reply.OrThrow() : reply,
        cancellationToken);

    /// <inheritdoc/>
    public bool IsOwn(SourceKey key) => key == new SourceKey(0, Mark);

    /// <summary>Other errors than those for limits mean that the cluster had keys of its own, which must not be deleted.</summary>
    public void CheckFailure(ReplayCommand command, string error)
    {
        bool isTolerated = (CommandNames.IsDefinition(command.Name) && !IsMemoryFull(error))
            || LimitErrors.IsRedisLimit(error)
            || (MayLackKeys && (error.StartsWith("ERR no such key", StringComparison.Ordinal) || error == "ERR Bad data format"));
        if (!isTolerated)
        {
            throw new BadLineException(command.Line, error);
        }
    }

    /// <summary>Deletes the mark after the last command.</summary>
    public async Task RemoveMarkAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (Mark.Length == 0 ? Task.CompletedTask : (_link ??= await ConnectAsync(cancellationToken))
                .CallAsync(["DEL", Mark], cancellationToken));
        }
        catch (IOException)
        {
            // It expires.
        }
    }

    public ValueTask DisposeAsync() => _link?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static bool IsTransient(string error) =>
        error.Split(' ', 2)[0] is "TRYAGAIN" or "CLUSTERDOWN" or "LOADING" or "UNKNOWN" or "EXECABORT";

    private static bool IsMemoryFull(string error) => error.StartsWith("OOM ", StringComparison.Ordinal);

    private async Task<ReplayOutcome> SendAsync(
        RedisLink link, IReadOnlyList<ReplayCommand> commands, string next, CancellationToken cancellationToken)
    {
        var transaction = new RedisTransaction(link);
        foreach (ReplayCommand command in commands)
        {
            command.AddTo(transaction);
        }

        transaction.Add(0, ["SET", Mark, next, "PX", (long)MarkLife.TotalMilliseconds]);
        transaction.End();
        await link.SendAsync(cancellationToken);
        TransactionOutcome outcome = await transaction.ReadAsync(cancellationToken);
        if ((outcome.Refused?.Error ?? outcome.Exec) is { IsError: true } error)
        {
            Refusal = IsTransient(error.Text!) || commands.Count == 0 ? throw new RedisErrorException(error.Text!) : error.Text!;
            return new ReplayOutcome(null, outcome.Refused is var (index, _) && index < commands.Count ? index : commands.Count / 2);
        }

        return outcome.Exec.IsNull
            ? throw new RedisErrorException("TRYAGAIN a key that this import depends on was changed")
            : new ReplayOutcome(outcome.Replies);
    }

    private async Task<T> RetryAsync<T>(Func<RedisLink, Task<T>> attempt, CancellationToken cancellationToken)
    {
        for (long began = clock.GetTimestamp(); ; Retries++)
        {
            string trouble;
            try
            {
                return await attempt(_link ??= await ConnectAsync(cancellationToken));
            }
            catch (IOException lost)
            {
                trouble = lost.Message;
                await DisposeAsync();
                (_link, _node) = (null, _node + 1);
            }
            catch (RedisErrorException refusal)
            {
                bool isLogin = refusal.Code == "WRONGPASS" || refusal.Message.StartsWith("ERR AUTH ", StringComparison.Ordinal);
                string message = isLogin && options.User is null
                    ? "the login was refused: check the secret, or add --user if it is a password"
                    : refusal.Message;
                trouble = IsTransient(refusal.Message)
                    ? refusal.Message
                    : throw new ImportStoppedException(message, TransferFailure.Unavailable);
            }

            await (clock.GetElapsedTime(began) < retryFor
                ? Task.Delay(Pause, clock, cancellationToken)
                : throw new ImportStoppedException(trouble, TransferFailure.Unavailable) { IsInDoubt = true });
        }
    }

    private Task<RedisLink> ConnectAsync(CancellationToken cancellationToken) =>
        RedisLink.OpenAsync(options with { Endpoints = [options.Endpoints[_node % options.Endpoints.Count]] }, cancellationToken);

    /// <summary>Watches the mark, and returns its value.</summary>
    private async Task<string?> WatchAsync(RedisLink link, CancellationToken cancellationToken)
    {
        link.Add("WATCH", Mark);
        link.Add("GET", Mark);
        await link.SendAsync(cancellationToken);
        RedisReply watched = await link.ReadAsync(cancellationToken);
        RedisReply found = await link.ReadAsync(cancellationToken);
        watched.OrThrow();
        return found.OrThrow().Text;
    }

    /// <summary>Makes sure that nobody else has run commands of the file since the last transaction.</summary>
    private void Expect(string? found)
    {
        if (_hasBegun && found != _expected)
        {
            throw new ImportStoppedException(
                "the key that tracks this import's progress was deleted, or another import of the same file changed it",
                TransferFailure.Failed);
        }

        if (!_hasBegun && !HasStartLine && found?.Split(' ')[0] is { } line)
        {
            throw new TransferException("an earlier import of this file was interrupted or is still running: " + (line == "0"
                ? "that import executed only part of a large command, so it can't be resumed. "
                    + "Delete the keys that it wrote, then start over with --from-line 1"
                : $"that import executed all commands before line {line}. "
                    + $"Resume with --from-line {line}, or start over with --from-line 1"));
        }

        (_hasBegun, _expected) = (true, found);
    }
}

/// <summary>An import of commands can't continue.</summary>
internal sealed class ImportStoppedException(string message, TransferFailure failure) : Exception(message)
{
    public TransferFailure Failure => failure;

    /// <summary>Whether the last transaction may have taken effect.</summary>
    public bool IsInDoubt { get; init; }
}
