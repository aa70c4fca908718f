using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Rest.Routing;

/// <summary>
/// The commands that a route equals. Its caller needs one of the alternatives. The requests that the route then sends to the store are
/// checked with their keys by <see cref="RequestRights"/>.
/// </summary>
internal sealed class Right
{
    private readonly RequiredCommands[] _alternatives;

    private Right(params RequiredCommands[] alternatives) => _alternatives = alternatives;

    /// <summary>Anybody may, whoever it is: nobody is asked to log in.</summary>
    public static Right OfAnybody { get; } = new();

    /// <summary>Every user may.</summary>
    public static Right OfEveryUser { get; } = new();

    /// <summary>To see how the cluster is.</summary>
    public static Right Info { get; } = AnyOf("info");

    /// <summary>To see who may do what.</summary>
    public static Right Users { get; } = AnyOf("acl|list");

    /// <summary>To remove a user.</summary>
    public static Right RemoveUser { get; } = new(RequiredCommands.Of("acl|setuser", "acl|deluser"));

    /// <summary>To see who was let in and who was refused.</summary>
    public static Right AccessEvents { get; } = AnyOf("acl|log");

    /// <summary>To take and list backups.</summary>
    public static Right Backup { get; } = AnyOf("save");

    /// <summary>To overwrite keys from a backup.</summary>
    public static Right Restore { get; } = new(RequiredCommands.Of("save", "restore").Named("save"));

    /// <summary>To read all data and users as a standby, and to take over. With PSYNC, '+@all -@admin' doesn't include it.</summary>
    public static Right Link { get; } = new(RequiredCommands.Of("standby", "psync").Named("standby"));

    /// <summary>To make the cluster a standby, which replaces its users, or a primary.</summary>
    public static Right ChangeSite { get; } = new(RequiredCommands.Of("standby", "acl|setuser"));

    /// <summary>To list the Redis clients.</summary>
    public static Right Clients { get; } = AnyOf("client|list");

    /// <summary>To disconnect Redis clients.</summary>
    public static Right Disconnect { get; } = AnyOf("client|kill");

    /// <summary>To see the commands of all clients.</summary>
    public static Right Monitor { get; } = AnyOf("monitor");

    /// <summary>To subscribe to channels, patterns or shard channels.</summary>
    public static Right Subscribe { get; } = AnyOf("subscribe", "psubscribe", "ssubscribe");

    /// <summary>To publish to channels or shard channels.</summary>
    public static Right Publish { get; } = AnyOf("publish", "spublish");

    /// <summary>To measure and see hot keys.</summary>
    public static Right HotKeys { get; } = new(RequiredCommands.Of("hotkeys|start", "hotkeys|get"));

    /// <summary>To see the names and sizes of keys.</summary>
    public static Right Memory { get; } = new(RequiredCommands.Of("scan", "memory|usage"));

    /// <summary>To delete one key, the keys with a prefix, a database, or all keys.</summary>
    public static Right DeleteMany { get; } = new(
        RequestCommands.Of(Operation.Delete)!,
        RequestCommands.DeletePrefix,
        RequestCommands.DeleteDatabase,
        RequestCommands.DeleteAll);

    /// <summary>Whether it has to be known who asks.</summary>
    public bool AsksForUser => this != OfAnybody;

    /// <summary>The commands of all alternatives.</summary>
    public IEnumerable<string> Commands => _alternatives.SelectMany(static commands => commands.Names).Distinct();

    /// <summary>To do one of some operations.</summary>
    public static Right To(params Operation[] operations) =>
        new(Array.ConvertAll(operations, static operation => RequestCommands.Of(operation)!));

    /// <summary>To call a function.</summary>
    public static Right To(Function function) => new(RequestCommands.Of(function)!);

    /// <summary>Whether a user has it.</summary>
    public bool IsOf(User user)
    {
        foreach (RequiredCommands commands in _alternatives)
        {
            if (commands.FindMissing(user.Permissions) is null)
            {
                return true;
            }
        }

        return _alternatives.Length == 0;
    }

    /// <summary>The name of the right in a refusal.</summary>
    public string MissingFor(User user) =>
        string.Join("' or '", _alternatives.Select(commands => commands.FindMissing(user.Permissions)).Distinct());

    private static Right AnyOf(params string[] commands) => new(Array.ConvertAll(commands, static name => RequiredCommands.Of(name)));
}
