using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Rest.Routing;

/// <summary>
/// The words by which rules know what a verb does: its caller needs one that is allowed. What the call then asks of the store is judged where it passes,
/// with its keys.
/// </summary>
internal sealed class Right
{
    private const CommandCategories OfOperators = CommandCategories.Admin | CommandCategories.Dangerous | CommandCategories.Slow;

    private readonly CommandWord[] _words;

    private Right(params CommandWord[] words) => _words = words;

    /// <summary>Anybody may, whoever it is: nobody is asked to log in.</summary>
    public static Right OfAnybody { get; } = new();

    /// <summary>Every user may.</summary>
    public static Right OfEveryUser { get; } = new();

    /// <summary>To see how the cluster is, as by INFO.</summary>
    public static Right Info { get; } = new(new CommandWord("info", CommandCategories.Dangerous | CommandCategories.Slow));

    /// <summary>To see who may do what, as by ACL LIST.</summary>
    public static Right Users { get; } = new(new CommandWord("acl|list", OfOperators));

    /// <summary>To see who was let in and who was refused, as by ACL LOG.</summary>
    public static Right AccessEvents { get; } = new(new CommandWord("acl|log", OfOperators));

    /// <summary>To take all that is stored away, or to put it back.</summary>
    public static Right Backup { get; } = new(new CommandWord("save", OfOperators));

    /// <summary>To list the Redis clients.</summary>
    public static Right Clients { get; } = new(new CommandWord("client|list", OfOperators | CommandCategories.Connection));

    /// <summary>To disconnect Redis clients.</summary>
    public static Right Disconnect { get; } = new(new CommandWord("client|kill", OfOperators | CommandCategories.Connection));

    /// <summary>To see the commands of all clients.</summary>
    public static Right Monitor { get; } = new(new CommandWord("monitor", OfOperators));

    /// <summary>To subscribe to channels, patterns or shard channels.</summary>
    public static Right Subscribe { get; } = OfChannels(CommandCategories.Slow, "subscribe", "psubscribe", "ssubscribe");

    /// <summary>To publish to channels or shard channels.</summary>
    public static Right Publish { get; } = OfChannels(CommandCategories.Fast, "publish", "spublish");

    /// <summary>To see hot keys, as by HOTKEYS GET.</summary>
    public static Right HotKeys { get; } = new(new CommandWord("hotkeys|get", OfOperators));

    /// <summary>To measure hot keys, as by HOTKEYS START.</summary>
    public static Right StartHotKeys { get; } = new(new CommandWord("hotkeys|start", OfOperators));

    /// <summary>To see the names of keys, as by SCAN.</summary>
    public static Right Scan { get; } = To(Operation.Scan);

    /// <summary>Whether it has to be known who asks.</summary>
    public bool AsksForUser => this != OfAnybody;

    /// <summary>What users are told that they lack.</summary>
    public string Name => string.Join("' or '", _words.Select(static word => word.Name).Distinct());

    /// <summary>To do one of some operations.</summary>
    public static Right To(params ReadOnlySpan<Operation> operations)
    {
        var words = new CommandWord[operations.Length];
        for (int i = 0; i < words.Length; i++)
        {
            words[i] = CommandWord.Of(operations[i].Row());
        }

        return new Right(words);
    }

    /// <summary>To call a function.</summary>
    public static Right To(Function function) => new(CommandWord.Of(function.Row()));

    /// <summary>Whether a user has it.</summary>
    public bool IsOf(User user)
    {
        foreach (CommandWord word in _words)
        {
            if (user.Permissions.AllowsCommand(word))
            {
                return true;
            }
        }

        return _words.Length == 0;
    }

    private static Right OfChannels(CommandCategories speed, params string[] commands) =>
        new(Array.ConvertAll(commands, name => new CommandWord(name, CommandCategories.PubSub | speed)));
}
