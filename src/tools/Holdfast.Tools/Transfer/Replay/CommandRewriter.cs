using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>Rewrites a propagated command into commands that a cluster takes, as far as that needs no look at the data.</summary>
/// <param name="later">How deadlines are postponed.</param>
/// <param name="isPropagated">Whether a Redis surely wrote the commands, so that their conditions were met.</param>
/// <param name="clock">The time.</param>
internal sealed class CommandRewriter(PostponedDeadlines later, bool isPropagated, TimeProvider clock)
{
    /// <summary>Whether a deadline was postponed.</summary>
    public bool HasMovedDeadlines { get; private set; }

    public IEnumerable<ReplayCommand> Rewrite(ReplayCommand command)
    {
        if (IndexCommands.Rewrite(command) is { } indexChange)
        {
            return [indexChange];
        }

        byte[][] words =
            FieldDeadlines.AreIn(command) ? FieldDeadlines.Postpone(command, clock.GetUtcNow().ToUnixTimeMilliseconds()) : command.Words;
        HasMovedDeadlines |= words != command.Words;
        switch (command.Name)
        {
            case "PFCOUNT" or "PFDEBUG":
                return [];
            case "FUNCTION" when words.Length > 2:
                // It runs outside a transaction, so it may run twice.
                return [new ReplayCommand(
                    Is(words[1], "LOAD") ? [words[0], words[1], Word("REPLACE"), words[^1]]
                    : Is(words[1], "RESTORE") && !Is(words[^1], "FLUSH") ? [.. words[..3], Word("REPLACE")]
                    : words,
                    0)];
            case "FUNCTION" or "SCRIPT" or "FLUSHALL" or "PUBLISH" or "SPUBLISH":
                return [command with { Database = 0 }];
        }

        // In a file that only looks like an append-only file, a condition may not hold. The cluster evaluates or refuses it.
        bool keepsCondition = !isPropagated && command.Name switch
        {
            "MSETNX" or "DELIFEQ" => true,
            "MSETEX" => IndexOf(words, "NX", 4) > 0 || IndexOf(words, "XX", 4) > 0,
            "DELEX" => words.Length > 2,
            "SET" => Array.Exists(["NX", "XX", "IFEQ", "IFNE", "IFDEQ", "IFDNE"], condition => IndexOf(words, condition, 3) > 0),
            _ => false,
        };
        return (keepsCondition ? [words] : PlainCommands.Split(command.Name, words))
            .SelectMany(part => LargeCommands.Split(Postponed(command, part)));
    }

    private ReplayCommand Postponed(ReplayCommand origin, byte[][] words)
    {
        byte[][] moved = later.In(words == origin.Words ? origin.Name : Upper(words[0]), words, clock.GetUtcNow().ToUnixTimeMilliseconds());
        HasMovedDeadlines |= moved != words;
        return moved == origin.Words ? origin : new ReplayCommand(moved, origin.Database);
    }
}
