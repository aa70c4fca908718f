namespace Holdfast.Access;

/// <summary>Which commands a user may give: of the rules that cover one, the last decides. Immutable.</summary>
public sealed class CommandRules
{
    private readonly CommandRule[] _rules;

    private CommandRules(CommandRule[] rules) => _rules = rules;

    /// <summary>No command.</summary>
    public static CommandRules None { get; } = new([CommandRule.OfAll(allows: false)]);

    /// <summary>Every command.</summary>
    public static CommandRules All { get; } = new([CommandRule.OfAll(allows: true)]);

    /// <summary>Whether every command is allowed.</summary>
    public bool AllowsAll => _rules is [{ Allows: true }];

    /// <summary>How many rules there are.</summary>
    public int Count => _rules.Length;

    /// <summary>The rules that name a command that doesn't exist.</summary>
    public IEnumerable<CommandRule> Unknown => _rules.Where(static rule => rule.IsUnknown);

    /// <summary>Whether a rule names a subcommand or first argument of a command, as <c>+select|0</c> does.</summary>
    public bool NamesArgumentOf(string command) => _rules.Any(rule => rule.NamesArgumentOf(command));

    /// <summary>Whether a command is allowed.</summary>
    public bool Allows(in CommandWord word)
    {
        for (int i = _rules.Length - 1; i >= 0; i--)
        {
            if (_rules[i].Covers(word))
            {
                return _rules[i].Allows;
            }
        }

        return false;
    }

    /// <summary>The rules with one more, which decides where it covers a command.</summary>
    public CommandRules With(CommandRule rule) =>
        new(rule.IsOfAll ? [rule] : [.. _rules.Where(known => known.Subject != rule.Subject), rule]);

    /// <summary>The words that make these rules.</summary>
    public override string ToString() => string.Join(' ', _rules.AsEnumerable());
}
