namespace Holdfast.Access;

/// <summary>The commands that one selector must allow together for a request. Immutable.</summary>
public sealed class RequiredCommands
{
    private readonly CommandWord[] _words;

    internal RequiredCommands(params CommandWord[] words) => _words = words;

    /// <summary>The names of the commands.</summary>
    public IEnumerable<string> Names => _words.Select(static word => word.Name);

    /// <summary>Requires some Redis commands.</summary>
    public static RequiredCommands Of(params string[] commands) => new(Array.ConvertAll(commands, CommandWord.Of));

    /// <summary>The same, but a rule with the name of the request, such as <c>+clear</c>, allows or denies them too.</summary>
    public RequiredCommands Named(string request) => new(Array.ConvertAll(_words, word => word with { Request = request }));

    /// <summary>Whether a selector allows them all.</summary>
    public bool AreAllowedBy(Selector selector)
    {
        foreach (CommandWord word in _words)
        {
            if (!selector.Commands.Allows(word))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>A command that a user lacks, leaving keys and channels aside; null if one selector allows them all.</summary>
    public string? FindMissing(Permissions permissions)
    {
        foreach (Selector selector in permissions.All)
        {
            if (AreAllowedBy(selector))
            {
                return null;
            }
        }

        return _words.First(word => !permissions.Root.Commands.Allows(word)).Name;
    }
}
