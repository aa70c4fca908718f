namespace Holdfast.Oracle.Workload;

/// <summary>
/// Makes commands from templates. <c>$1</c> to <c>$3</c> are keys of one family in random order, <c>a|b</c> is one of the words, and
/// <see cref="Expand"/> lists the other placeholders.
/// </summary>
/// <param name="random">The round's source of choices.</param>
/// <param name="keys">The round's keys.</param>
/// <param name="hasLargeValues">Whether some values and collections are large.</param>
/// <param name="hasWatches">Whether the round uses WATCH.</param>
internal sealed class CommandGenerator(Random random, RoundKeys keys, bool hasLargeValues, bool hasWatches)
{
    /// <summary>Above the size up to which a script fetches a remote collection whole.</summary>
    private const int LargeCount = 1200;

    private static readonly string[] Members = ["0", "1", "2", "a", "b"];
    private static readonly string[] Scores = ["19.99", "0.1", "0.2", "1", "2", "-3.5", "1e21", "1234567.125", "0.00001"];

    /// <summary>The guarantees name these as commands for which WATCH differs from Redis.</summary>
    private static readonly string[] NotWithWatch = ["LTRIM ", "PFCOUNT ", "XGROUP ", "XREADGROUP ", "XACK "];

    private int _values;

    public static bool IsMultiKey(string template) => template.Contains("$2") || template.Contains("$pattern");

    /// <summary>A command whose template satisfies the filter, or any command if the chosen family has none.</summary>
    public Command Next(Func<string, bool> filter)
    {
        KeyFamily family = random.Pick(keys.Families);
        string[] allowed = [.. family.Templates.Where(template => !hasWatches || !NotWithWatch.Any(template.StartsWith))];
        string[] wanted = [.. allowed.Where(filter)];
        return Fill(random.Pick(wanted.Length > 0 ? wanted : allowed), family);
    }

    public Command Fill(string template, KeyFamily family)
    {
        string[] chosen = keys.Of(family);
        random.Shuffle(chosen);
        if (random.Chance(0.1))
        {
            // A key of the wrong type, or the same key twice.
            chosen[random.Next(2)] = random.Pick(keys.Of(random.Pick(keys.Families)));
        }

        return Fill(template, chosen);
    }

    public Command Fill(string template, params string[] chosen)
    {
        var command = Command.Parse(string.Join(' ', template.Split(' ').Select(word => Expand(word, chosen))));
        return template.Contains("$pattern")
            ? command with { Keys = [.. command.Keys.Union(keys.Of(KeyFamily.Strings).Intersect(keys.All))] }
            : command;
    }

    /// <summary>A value that no other write of the round has, so that a read shows which write it saw.</summary>
    public string Value() => $"v{++_values}" + (hasLargeValues && random.Chance(0.1) ? new string('x', random.Next(20_000, 400_000)) : "");

    private string Expand(string word, string[] chosen) => word switch
    {
        "$1" or "$2" or "$3" => $"@{chosen[word[1] - '1']}",
        "$value" => Value(),
        "$member" => random.Pick(Members),
        "$score" => random.Pick(Scores),
        "$count" => $"{random.Next(1, 4)}",
        "$index" => $"{random.Next(-2, 3)}",
        "$time" => $"{4_102_444_800 + random.Next(4)}",
        "$timeout" => random.Pick(["0.005", "0.02", "0.05"]),
        "$pattern" => $"{keys.Prefix}{KeyFamily.Strings.Letter}*",
        "$many" => Many(member => member),
        "$fields" => Many(member => $"{member} {random.Next(10)}"),
        "$scores" => Many(member => $"{random.Pick(Scores)} {member}"),
        _ => random.Pick(word.Split('|')),
    };

    private string Many(Func<string, string> element)
    {
        int more = hasLargeValues && random.Chance(0.5) ? LargeCount : 0;
        IEnumerable<string> members = random.GetItems(Members, random.Next(1, 5)).Concat(Enumerable.Range(0, more).Select(i => $"e{i}"));
        return string.Join(' ', members.Select(element));
    }
}
