using System.Globalization;

namespace Holdfast.Verify;

/// <summary>
/// Checks that a connection's commands for one key took effect in the order sent. A command that took effect did so after every earlier
/// one that was answered without an error. One answered <c>not-applied</c> never takes effect, and one of unknown outcome may at any later
/// time, or never. Each key has a single client, so its replies follow from that client's commands alone.
/// </summary>
public static class PipelineOrder
{
    private const int ShownCommands = 12;

    /// <summary>Describes the first reply that no allowed order explains; null if there is none.</summary>
    /// <param name="commands">The commands of all clients, each client's in the order sent. Keys don't exist before.</param>
    public static string? FindBroken(IEnumerable<PipelineCommand> commands) => commands
        .SelectMany(static command => command.Keys, static (command, key) => (Key: key, Command: command))
        .GroupBy(static use => use.Key, static use => use.Command)
        .Select(static ofKey => FindBroken(ofKey.Key, [.. ofKey]))
        .FirstOrDefault(static broken => broken is not null);

    private static string? FindBroken(string key, PipelineCommand[] commands)
    {
        List<PipelineCommand> unknown = [];
        HashSet<State> possible = [new State("", Applied: 0)];
        for (int i = 0; i < commands.Length; i++)
        {
            PipelineCommand command = commands[i];
            if (command is { Outcome: OperationOutcome.Unknown, IsWrite: true })
            {
                unknown.Add(command);
            }
            else if (command.Outcome == OperationOutcome.Done)
            {
                AddLateWrites(possible, unknown);
                HashSet<State> next = [.. possible
                    .Where(state => Apply(command, state.Value).Reply == command.Reply)
                    .Select(state => state with { Value = Apply(command, state.Value).Value })];
                if (next.Count == 0)
                {
                    return Describe(key, commands[..(i + 1)], possible);
                }

                possible = next;
            }
        }

        return null;
    }

    // Adds the states that follow if writes of unknown outcome take effect now, in any order, each at most once.
    private static void AddLateWrites(HashSet<State> possible, List<PipelineCommand> unknown)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(unknown.Count, sizeof(int) * 8);
        var open = new Stack<State>(possible);
        while (open.TryPop(out State state))
        {
            for (int i = 0; i < unknown.Count; i++)
            {
                var next = new State(Apply(unknown[i], state.Value).Value, state.Applied | (1 << i));
                if (next.Applied != state.Applied && possible.Add(next))
                {
                    open.Push(next);
                }
            }
        }
    }

    private static (string Value, string Reply) Apply(PipelineCommand command, string value) => command.Name switch
    {
        "SET" or "MSET" => (command.Value, "OK"),
        "INCR" when Text(value.Length == 0 ? 1 : long.Parse(value, CultureInfo.InvariantCulture) + 1) is var sum => (sum, sum),
        "RPUSH" when $"{value} {command.Value}".TrimStart() is var list => (list, Text(list.Count(static c => c == ' ') + 1)),
        "DEL" => ("", value.Length == 0 ? "0" : "1"),
        _ => (value, value),
    };

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Describe(string key, PipelineCommand[] commands, HashSet<State> possible)
    {
        IEnumerable<string> replies =
            possible.Select(state => $"'{Apply(commands[^1], state.Value).Reply}'").Distinct().Take(ShownCommands);
        return $"the last of these commands for '{key}' got the wrong reply; if they had run in the order sent, "
            + $"it would have returned {string.Join(" or ", replies)}:\n  "
            + string.Join("\n  ", commands.TakeLast(ShownCommands));
    }

    /// <summary>What a key may hold, and a bit for each write of unknown outcome that has taken effect.</summary>
    private readonly record struct State(string Value, int Applied);
}
