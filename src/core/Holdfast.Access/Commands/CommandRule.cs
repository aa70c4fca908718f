using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>One word about commands, such as <c>+@read</c> or <c>-flushall</c>.</summary>
public sealed record CommandRule
{
    private const string All = "@all";

    private readonly CommandCategories _category;

    private CommandRule(bool allows, string subject, CommandCategories category)
    {
        Allows = allows;
        Subject = subject;
        _category = category;
    }

    /// <summary>Whether it allows or forbids.</summary>
    public bool Allows { get; }

    /// <summary>What it is about: a command, a container of commands, or a category.</summary>
    public string Subject { get; }

    /// <summary>Whether it is about all commands.</summary>
    public bool IsOfAll => Subject == All;

    /// <summary>Whether it names a command that doesn't exist, and so has no effect.</summary>
    public bool IsUnknown =>
        !Subject.StartsWith('@') && !CommandNames.Contains(Subject) && !(Allows && CommandNames.HasFirstArgument(Subject));

    /// <summary>A rule for all commands.</summary>
    public static CommandRule OfAll(bool allows) => new(allows, All, CommandCategories.None);

    /// <summary>Reads a rule; null when it names a category that there isn't.</summary>
    public static CommandRule? Read(string word)
    {
        Invariant.Require(word[0] is '+' or '-', "a rule about commands begins with its sign");
        string subject = word[1..].ToLowerInvariant();
        CommandCategories? category = subject == All || !subject.StartsWith('@') || CategoryNames.IsUnsupported(subject[1..])
            ? CommandCategories.None
            : CategoryNames.Find(subject[1..]);
        return category is { } known ? new CommandRule(word[0] == '+', subject, known) : null;
    }

    /// <summary>Whether it is about a command.</summary>
    public bool Covers(in CommandWord word) =>
        _category != CommandCategories.None ? (word.Categories & _category) != CommandCategories.None
        : IsOfAll || word.Name == Subject || word.Request == Subject || Contains(Subject, word.Name);

    /// <summary>Whether it names a subcommand or first argument of a command.</summary>
    public bool NamesArgumentOf(string command) => Contains(command, Subject);

    /// <inheritdoc/>
    public override string ToString() => (Allows ? "+" : "-") + Subject;

    private static bool Contains(string container, string name) =>
        name.Length > container.Length && name[container.Length] == '|' && name.StartsWith(container, StringComparison.Ordinal);
}
