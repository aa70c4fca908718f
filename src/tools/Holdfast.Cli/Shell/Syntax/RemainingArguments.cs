using Holdfast.Redis;

namespace Holdfast.Cli.Shell.Syntax;

/// <summary>The arguments that a partly typed Redis command can still take.</summary>
internal sealed class RemainingArguments(IReadOnlyList<CommandArgument> arguments)
{
    /// <summary>The options that can come next.</summary>
    public IEnumerable<string> Tokens => Steps(arguments).Select(step => step.Argument.Token).OfType<string>().Distinct();

    /// <summary>Whether a key can come next.</summary>
    public bool TakesKey => Steps(arguments).Any(step => step.Argument is { Token: null, Type: "key" });

    /// <summary>The arguments that remain after one more word. A word that fits nowhere is skipped.</summary>
    public RemainingArguments After(string word)
    {
        List<Step> steps = [.. Steps(arguments)];
        Step? taken = steps.Find(step => word.Equals(step.Argument.Token, StringComparison.OrdinalIgnoreCase))
            ?? steps.Find(step => step.Argument.Token is null && Accepts(step.Argument, word));
        return taken is null ? this : new RemainingArguments(taken.Rest);
    }

    /// <summary>The syntax in the notation of redis-cli.</summary>
    public override string ToString() => string.Join(' ', arguments.Select(Describe));

    // The table describes the optional = or ~ of XADD and XTRIM as a plain string.
    private static bool Accepts(CommandArgument argument, string word) => argument.Name != "operator" || word is "=" or "~";

    private static IEnumerable<Step> Steps(IReadOnlyList<CommandArgument> list)
    {
        for (int i = 0; i < list.Count; i++)
        {
            CommandArgument argument = list[i];

            // Options can come in any order, so the skipped ones remain available.
            CommandArgument[] skipped = argument.IsOptional ? [.. list.Take(i).Where(IsOption)] : [];
            CommandArgument[] again = argument.IsMultiple ? [argument with { IsOptional = true }] : [];
            foreach (Step step in Enter(argument))
            {
                yield return step with { Rest = [.. step.Rest, .. skipped, .. again, .. list.Skip(i + 1)] };
            }

            if (!argument.IsOptional)
            {
                yield break;
            }
        }
    }

    private static IEnumerable<Step> Enter(CommandArgument argument) => argument switch
    {
        { Type: "pure-token" } => [new Step(argument, [])],
        { Token: not null } => [new Step(argument, [argument with { Token = null, IsOptional = false, IsMultiple = false }])],
        { Type: "oneof" } => argument.Arguments.SelectMany(choice => Steps([choice])),
        { Type: "block" } => Steps(argument.Arguments),
        _ => [new Step(argument, [])],
    };

    private static bool IsOption(CommandArgument argument) => Enter(argument).All(step => step.Argument.Token is not null);

    private static string Describe(CommandArgument argument)
    {
        string body = argument.Type switch
        {
            "pure-token" => "",
            "oneof" => string.Join('|', argument.Arguments.Select(Describe)),
            "block" => string.Join(' ', argument.Arguments.Select(Describe)),
            _ => argument.Name,
        };
        string once = $"{argument.Token} {body}".Trim();
        return (argument.IsOptional, argument.IsMultiple) switch
        {
            (true, true) => $"[{once} ...]",
            (true, false) => $"[{once}]",
            (false, true) => $"{once} [{once} ...]",
            _ => once,
        };
    }

    /// <summary>An argument that the next word can be, and what remains then.</summary>
    private sealed record Step(CommandArgument Argument, IReadOnlyList<CommandArgument> Rest);
}
