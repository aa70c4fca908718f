using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Input;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>
/// Repeats in a cluster the commands that a Redis sends to its replicas or writes to its append-only file. Afterwards each key either
/// equals the source's, or is absent and was reported. Not thread-safe.
/// </summary>
/// <param name="target">The cluster.</param>
/// <param name="later">How deadlines are postponed.</param>
/// <param name="skipReport">Takes what the cluster doesn't.</param>
/// <param name="isPropagated">Whether a Redis surely wrote the commands, so that each of them had an effect.</param>
/// <param name="clock">The time.</param>
internal sealed class Replayer(EvictionGuard target, PostponedDeadlines later, SkipReport skipReport, bool isPropagated, TimeProvider clock)
{
    /// <summary>A node closes the connection at a command with more words.</summary>
    private const int MaxWords = 1 << 20;

    private const string DependsOnMissing = "it depends on a key that was skipped";

    private readonly CommandRewriter _rewriter = new(later, isPropagated, clock);
    private readonly Emulation _emulation = new(target, skipReport.Missing);
    private readonly TransactionPlanner _planner = new(target);
    private readonly HashSet<string> _unknownNames = [];
    private readonly List<ReplayCommand> _queue = [];
    private readonly MissingKeys _damaged = skipReport.Damaged;

    public bool HasMovedDeadlines => _rewriter.HasMovedDeadlines;

    /// <summary>The JSON module of the source.</summary>
    public DocumentModule Documents { get; set; }

    /// <summary>Applies commands, and stores the position that they lead to.</summary>
    public async Task ApplyAsync(IEnumerable<ReplayCommand> commands, ReplayPosition through, CancellationToken cancellationToken)
    {
        // An earlier call may have ended with an exception; the caller resumes from the stored position.
        _queue.Clear();
        foreach (ReplayCommand command in Documents == DocumentModule.RedisJson2 ? commands.Select(ReplicatedDocuments.AsMerge) : commands)
        {
            bool isEmulated = Emulation.IsNeeded(command) || (isPropagated && LastIdEmulation.IsNeeded(command))
                || (Documents != DocumentModule.Redis8 && ReplicatedDocuments.MayEmpty(command));
            if (isEmulated)
            {
                await FlushAsync(cancellationToken);
            }

            int before = _queue.Count;
            foreach (ReplayCommand step in isEmulated ? await ExpandAsync(command, cancellationToken) : _rewriter.Rewrite(command))
            {
                Enqueue(step);
            }

            for (int i = before; i < _queue.Count; i++)
            {
                _queue[i] = _queue[i] with { After = i == _queue.Count - 1 ? command.After : null, Line = command.Line };
            }
        }

        if (_queue.Count == 0)
        {
            await target.ApplyAsync([], through, cancellationToken);
            return;
        }

        _queue[^1] = _queue[^1] with { After = through };
        await FlushAsync(cancellationToken);
    }

    private static IEnumerable<ReplayCommand> Deletions(IEnumerable<SourceKey> keys) =>
        keys.Where(key => key.Problem is null).Select(key => new ReplayCommand([Word("DEL"), key.Bytes], key.Database));

    /// <summary>FUNCTION runs outside a transaction, so it runs again if the connection is lost before the position is stored.</summary>
    private static bool IsRepeatedLibraryDeletion(ReplayCommand step, string error) =>
        step.Name == "FUNCTION" && error == "ERR Library not found";

    private async Task<IEnumerable<ReplayCommand>> ExpandAsync(ReplayCommand command, CancellationToken cancellationToken)
    {
        var keys = CommandKeys.Of(command);
        if (keys.Problem is not null || skipReport.Missing.Affect(keys))
        {
            return [command];
        }

        if (command.Name == "SWAPDB" && command.Words[1..].Any(word => Number(word) is not (>= 0 and < KeyDatabase.Count)))
        {
            skipReport.AddCommand(
                command, $"Holdfast has only {KeyDatabase.Count} databases, "
                + "and this SWAPDB uses a higher database number; the keys of that database were not copied");
        }

        // A command whose input was evicted stays as it is, and the guard replaces it.
        try
        {
            target.PrepareSwap(command);
            IEnumerable<ReplayCommand> steps = await _emulation.ExpandAsync(command, cancellationToken);
            return await target.HasLostAsync(keys.Inputs, cancellationToken) ? [command] : steps;
        }
        catch (RedisErrorException failure)
        {
            if (await target.HasLostAsync(keys.Inputs, cancellationToken))
            {
                return [command];
            }

            target.CheckFailure(command, failure.Message);
            Drop(command, keys, failure.Message);
            return [];
        }
    }

    private void Enqueue(ReplayCommand step)
    {
        var keys = CommandKeys.Of(step);
        if (_unknownNames.Contains(step.Name))
        {
            skipReport.AddCommand(step, "");
        }
        else if ((keys.Problem ?? ProblemOf(step)) is { } problem)
        {
            Drop(step, keys, problem);
        }
        else if (skipReport.Missing.Track(step))
        {
            Report(keys.Outputs.Except(keys.Inputs.Length == 1 ? keys.Inputs : []), DependsOnMissing);
            _queue.AddRange(Deletions([.. keys.Outputs, .. keys.Removed]));
        }
        else
        {
            _queue.Add(step);
        }
    }

    private static string? ProblemOf(ReplayCommand step) =>
        step.Database >= KeyDatabase.Count ? $"Holdfast has only {KeyDatabase.Count} databases"
        : step.Words.Length > MaxWords || step.Bytes > Limits.MaxBatchBytes ? "the command exceeds Holdfast's size limit"
        : null;

    /// <summary>Queues the deletion of a command's keys in its place.</summary>
    private void Drop(ReplayCommand command, CommandKeys keys, string why)
    {
        skipReport.AddCommand(command, why);
        Report(keys.Outputs, why);
        ReplayCommand[] removals = [.. Deletions(keys.Removed)];
        Array.ForEach(removals, removal => skipReport.Missing.Track(removal));
        skipReport.Missing.Add(keys.Outputs);
        _queue.AddRange([.. removals, .. Deletions(keys.Outputs)]);
    }

    private void Report(IEnumerable<SourceKey> keys, string why)
    {
        foreach (SourceKey key in keys)
        {
            skipReport.AddKey(key, why);
        }
    }

    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        for (int start = 0; start < _queue.Count;)
        {
            try
            {
                start += await SendAsync(start, await _planner.CountAsync(_queue, start, cancellationToken), cancellationToken);
            }
            catch (BadLineException) when (start > 0 && _queue[start - 1].After is null)
            {
                // The replay stops between two parts of one command. Deletions are admitted even when memory is full.
                foreach (ReplayCommand deletion
                    in Deletions(CommandKeys.Of(_queue[start - 1]).Outputs.Intersect(CommandKeys.Of(_queue[start]).Outputs)))
                {
                    await target.CallAsync(deletion.Database, [deletion.Words], cancellationToken);
                }

                throw;
            }
        }

        if (_damaged.All.Count > 0)
        {
            Report(_damaged.All, DependsOnMissing);
            skipReport.Missing.Add(_damaged.All);
            foreach (ReplayCommand[] deletions in Deletions(_damaged.All).Chunk(1_000))
            {
                await target.ApplyAsync(deletions, _queue[^1].After, cancellationToken);
            }

            _damaged.Load(null);
        }

        _queue.Clear();
    }

    /// <summary>Applies as many steps as the cluster takes in one transaction, or else the first by itself. Returns their number.</summary>
    private async Task<int> SendAsync(int start, int count, CancellationToken cancellationToken)
    {
        while (count > 0 && !_unknownNames.Contains(_queue[start].Name))
        {
            // A refusal costs a round trip, so a transaction ends before a command that the cluster is known to lack.
            count = _queue.FindIndex(start, count, step => _unknownNames.Contains(step.Name)) is >= 0 and var unknown
                ? unknown - start
                : count;
            ReplayOutcome outcome =
                await target.ApplyAsync(_queue[start..(start + count)], _queue[start + count - 1].After, cancellationToken);
            if (outcome.Replies is { } replies)
            {
                for (int i = 0; i < count; i++)
                {
                    // Later steps have run on the keys that a failed step should have removed.
                    _damaged.Add(Fails(_queue[start + i], i < replies.Count ? replies[i] : null) is { } failed ? failed.Removed : []);
                }

                return count;
            }

            count = outcome.RetryCount;
        }

        ReplayCommand alone = _queue[start];
        if (_unknownNames.Contains(alone.Name) && start < _queue.Count - 1)
        {
            skipReport.AddCommand(alone, "");
            return 1;
        }

        // The guard replaces a command that builds on an evicted key, and then it fits into a transaction.
        if (await target.HasLostAsync(CommandKeys.Of(alone).Inputs, cancellationToken)
            && (await target.ApplyAsync([alone], alone.After, cancellationToken)).Replies is not null)
        {
            return 1;
        }

        RedisReply reply = (await target.CallAsync(alone.Database, [alone.Words], cancellationToken))[0];
        ReplayCommand[] cleanup = Fails(alone, reply) is { } keys ? [.. Deletions([.. keys.Outputs, .. keys.Removed])] : [];
        await target.ApplyAsync(cleanup, alone.After, cancellationToken);
        return 1;
    }

    /// <summary>Checks the reply to a step. Returns the step's keys if it failed, and marks its outputs as damaged.</summary>
    private CommandKeys? Fails(ReplayCommand step, RedisReply? reply)
    {
        bool wasDamaged = _damaged.Track(step);
        string? error = reply is { IsError: true } ? reply.Text
            : isPropagated && step.Name is "MOVE" or "COPY" && reply?.Bytes is [(byte)'0']
                ? "ERR no such key, or the destination key already exists"
            : null;
        if (error is null || IndexCommands.IsRepeated(step, error) || IsRepeatedLibraryDeletion(step, error))
        {
            return null;
        }

        var keys = CommandKeys.Of(step);
        if (!wasDamaged)
        {
            target.CheckFailure(step, error);
            skipReport.AddCommand(step, error);
            Report(keys.Outputs, error);
            _damaged.Add(keys.Outputs);
        }

        if (error.StartsWith("ERR unknown command", StringComparison.Ordinal) && keys.Outputs.Length == 0)
        {
            _unknownNames.Add(step.Name);
        }

        return keys;
    }
}
