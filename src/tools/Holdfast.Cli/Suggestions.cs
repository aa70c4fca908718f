namespace Holdfast.Cli;

/// <summary>What somebody who typed an unknown command probably meant.</summary>
internal static class Suggestions
{
    /// <summary>More letters wrong than that make another word.</summary>
    private const int MostWrong = 2;

    /// <summary>What other stores and shells call our commands.</summary>
    private static readonly Dictionary<string, string> Elsewhere = new(StringComparer.OrdinalIgnoreCase)
    {
        ["set"] = "put", ["add"] = "put", ["write"] = "put", ["insert"] = "put",
        ["read"] = "get", ["cat"] = "get", ["fetch"] = "get", ["show"] = "get",
        ["del"] = "delete", ["rm"] = "delete", ["remove"] = "delete", ["unlink"] = "delete", ["unset"] = "delete",
        ["ls"] = "list", ["dir"] = "list", ["keys"] = "list", ["scan"] = "list",
        ["incrby"] = "incr", ["inc"] = "incr", ["increment"] = "incr",
        ["flushall"] = "clear", ["flushdb"] = "clear", ["flush"] = "clear", ["truncate"] = "clear",
        ["subscribe"] = "watch", ["monitor"] = "watch", ["info"] = "status", ["health"] = "status",
        ["start"] = "server", ["serve"] = "server", ["run"] = "dev", ["dump"] = "export", ["load"] = "import",
        ["benchmark"] = "bench", ["cli"] = "shell", ["repl"] = "shell",
    };

    /// <summary>One of <paramref name="commands"/>, or null.</summary>
    public static string? For(string word, IReadOnlyCollection<string> commands) =>
        Elsewhere.TryGetValue(word, out string? known) && commands.Contains(known)
            ? known
            : commands
                .Select(command => (Command: command, Wrong: Distance(word.ToLowerInvariant(), command)))
                .Where(other => other.Wrong <= Math.Min(MostWrong, other.Command.Length / 2))
                .OrderBy(other => other.Wrong)
                .Select(other => other.Command)
                .FirstOrDefault();

    /// <summary>How many letters are missing, surplus, wrong, or swapped with the next.</summary>
    private static int Distance(string word, string command)
    {
        int[,] steps = new int[word.Length + 1, command.Length + 1];
        for (int i = 0; i <= word.Length; i++)
        {
            for (int j = 0; j <= command.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    steps[i, j] = i + j;
                    continue;
                }

                int same = word[i - 1] == command[j - 1] ? 0 : 1;
                steps[i, j] = Math.Min(steps[i - 1, j - 1] + same, 1 + Math.Min(steps[i - 1, j], steps[i, j - 1]));
                if (i > 1 && j > 1 && word[i - 1] == command[j - 2] && word[i - 2] == command[j - 1])
                {
                    steps[i, j] = Math.Min(steps[i, j], steps[i - 2, j - 2] + 1);
                }
            }
        }

        return steps[word.Length, command.Length];
    }
}
