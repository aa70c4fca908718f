using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>
/// Has a cluster run the commands of a file in their order, each once: a script as it is, an append-only file as a replay.
/// </summary>
internal sealed class CommandSender(
    ImportTarget target, EvictionGuard guard, SkipReport skipReport, UnknownFields unknown, TimeProvider clock)
{
    private Replayer? _replayer;

    /// <summary>The commands that were run.</summary>
    public long Done { get; private set; }

    /// <summary>Whether a deadline was postponed.</summary>
    public bool HasMovedDeadlines => _replayer?.HasMovedDeadlines == true;

    /// <summary>How far it has come, and how to go on.</summary>
    public string SoFar => target.Reached == 0 ? SoFarAtLeast
        : Done == 0 && _replayer is null ? "no commands were executed"
        : $"{(_replayer is null ? Executed : ExecutedAtLeast)}: resume with --from-line {target.Reached}";

    /// <summary>The same where the outcome of the last commands is unknown. The mark tells the next import.</summary>
    public string SoFarAtLeast => $"{ExecutedAtLeast}: run the import again to find out which line to resume from";

    private string Executed => $"{Plural.Of(Done, "command was", "commands were")} executed";

    private string ExecutedAtLeast => Done == 0 ? "some commands may have been executed" : $"at least {Executed}";

    /// <summary>Runs the commands of a file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="fromLine">The line to begin at.</param>
    /// <param name="progress">Called with the number of commands that were run, now and then.</param>
    /// <param name="cancellationToken">Ends the import; what is in flight may still take effect.</param>
    /// <exception cref="BadLineException">A command was refused, or failed.</exception>
    /// <exception cref="ImportStoppedException">The cluster was out of reach for too long, or another import has come between.</exception>
    public async Task RunAsync(CommandFile file, long fromLine, Action<long> progress, CancellationToken cancellationToken)
    {
        target.Reached = fromLine;
        bool isPropagated = file.Kind == CommandFileKind.AppendOnly;
        _replayer = file.Kind == CommandFileKind.Script
            ? null
            : new Replayer(guard, PostponedDeadlines.OfImport, skipReport, isPropagated, clock)
            {
                Documents = isPropagated ? file.Documents : DocumentModule.Redis8,
            };
        await foreach (CommandBatch batch in CommandBatch.AllAsync(
            file.ReadAsync(fromLine, cancellationToken), mixesDatabases: _replayer is not null))
        {
            target.Mark = file.Mark;
            await CheckGuardAsync(cancellationToken);
            target.MayLackKeys = isPropagated && (!unknown.IsEmpty || skipReport.HasKeys);
            List<ReplayCommand> commands =
            [
                .. batch.Commands.Select(command => new ReplayCommand(command.Words, command.Database)
                {
                    Line = command.Line,
                    After = new ReplayPosition(command.Next, command.Database),
                }),
            ];
            if (_replayer is null)
            {
                await RunAsync(batch, commands, cancellationToken);
            }
            else
            {
                // A large command takes several transactions.
                cancellationToken.ThrowIfCancellationRequested();
                using var grace = new GracePeriod(cancellationToken);
                await _replayer.ApplyAsync(commands, commands[^1].After!.Value, grace.Token);
                Done += commands.Count;
            }

            progress(Done);
        }

        target.Mark = file.Mark;
    }

    /// <summary>A user who may only write can't see the eviction policy, nor which keys exist.</summary>
    private async Task CheckGuardAsync(CancellationToken cancellationToken)
    {
        if (guard.IsOn && Done == 0
            && (await target.CallAsync(0, [[CommandWords.Word("EXISTS"), target.Mark]], cancellationToken))[0] is { IsError: true } refusal)
        {
            guard.End();
            skipReport.Warn($"can't check for evicted keys, so an eviction policy could leave keys incomplete: {refusal.Text}");
        }
    }

    /// <summary>The mark doesn't record a definition, so a resumed import may repeat it.</summary>
    private async Task DefineAsync(ReplayCommand command, CancellationToken cancellationToken)
    {
        byte[][] words = command is { Name: "FUNCTION", Words: [var name, var verb, var code] } && CommandWords.Is(verb, "LOAD")
            ? [name, verb, CommandWords.Word("REPLACE"), code]
            : command.Words;
        if (await target.DefineAsync(words, cancellationToken) is not { IsError: true, Text: { } error })
        {
            Done++;
        }
        else if (IndexCommands.IsRepeated(command, error))
        {
            skipReport.Warn($"line {command.Line} changed nothing: {error}");
        }
        else
        {
            skipReport.AddCommand(command, error);
        }
    }

    private string RefusalOf(int commands) =>
        commands == 1 ? target.Refusal : $"the transaction with this command was not executed: {target.Refusal}";

    private async Task RunAsync(CommandBatch batch, List<ReplayCommand> commands, CancellationToken cancellationToken)
    {
        for (int count = commands.Count; commands.Count > 0;)
        {
            int definition = commands.FindIndex(0, count, static command => CommandNames.IsDefinition(command.Name));
            if (definition == 0)
            {
                await DefineAsync(commands[0], cancellationToken);
                commands.RemoveAt(0);
                count = commands.Count;
                continue;
            }

            count = definition > 0 ? definition : count;
            ReplayOutcome outcome = await guard.ApplyAsync(commands[..count], commands[count - 1].After, cancellationToken);
            if (outcome.Replies is not { } replies)
            {
                // Those before it are fine. It may only have been one too many for a transaction.
                int shorter = batch.CountWhole(batch.Commands.Count - commands.Count, outcome.RetryCount);
                count = shorter < count ? shorter : throw new BadLineException(commands[0].Line, RefusalOf(count));
                continue;
            }

            (ReplayCommand Command, RedisReply Reply)[] failures =
                [.. commands.Take(count).Zip(replies).Where(pair => pair.Second.IsError)];
            Done += count - failures.Length;
            if (failures is [var first, ..])
            {
                string others = failures.Length == 1
                    ? ""
                    : $", and {Plural.Of(failures.Length - 1, "more command")} up to line {target.Reached - 1} failed";
                throw new BadLineException(first.Command.Line, first.Reply.Text + others);
            }

            commands.RemoveRange(0, count);
            count = commands.Count;
        }
    }
}
