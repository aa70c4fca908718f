using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>What rules know a command by, whichever protocol it comes in: Redis' name for it, and what it is about.</summary>
/// <param name="Name">Its name; with its container's, as in <c>client|kill</c>, where it has one.</param>
/// <param name="Categories">What it is about.</param>
public readonly record struct CommandWord(string Name, CommandCategories Categories)
{
    /// <summary>The name of the request that needs the command, such as <c>clear</c>. A rule with that name covers it too.</summary>
    public string? Request { get; init; }

    /// <summary>The word of a Redis command.</summary>
    public static CommandWord Of(string name) => new(name, CommandNames.CategoriesOf(name));

    /// <summary>The word that an operation or function names. One that Redis lacks gets its categories from the row.</summary>
    public static CommandWord Of(OperationRow row) =>
        row.IsAdmin ? new(row.Command, CommandCategories.Admin | CommandCategories.Dangerous | CommandCategories.Slow)
        : Of(row.Command) is { Categories: not CommandCategories.None } redis ? redis
        : new(row.Command, row.OnlyReads ? CommandCategories.Read : CommandCategories.Write);
}
