using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>Maps native requests to the equivalent Redis commands. HTTP and .NET clients need permission to run those.</summary>
public static class RequestCommands
{
    private static readonly RequiredCommands FlushDatabase = RequiredCommands.Of("flushdb");
    private static readonly RequiredCommands GetAndDelete = RequiredCommands.Of("getdel");
    private static readonly RequiredCommands GetAndExpire = RequiredCommands.Of("getex");
    private static readonly RequiredCommands Persist = RequiredCommands.Of("persist");
    private static readonly RequiredCommands PublishToShard = RequiredCommands.Of("spublish");
    private static readonly RequiredCommands SubscribeToShard = RequiredCommands.Of("ssubscribe");
    private static readonly RequiredCommands SubscribeToPattern = RequiredCommands.Of("psubscribe");
    private static readonly RequiredCommands[] ListByType = ByType("list");
    private static readonly RequiredCommands[] WatchByType = ByType("changes");

    /// <summary>Required to list or count keys without their values.</summary>
    public static RequiredCommands ListNames { get; } = RequiredCommands.Of("scan").Named("list");

    /// <summary>Required to delete the keys with a prefix.</summary>
    public static RequiredCommands DeletePrefix { get; } = RequiredCommands.Of("scan", "del").Named("clear");

    /// <summary>Required to delete all keys of a numbered database.</summary>
    public static RequiredCommands DeleteDatabase { get; } = RequiredCommands.Of("flushdb").Named("clear");

    /// <summary>Required to delete all keys.</summary>
    public static RequiredCommands DeleteAll { get; } = RequiredCommands.Of("flushall").Named("clear");

    // Declared after the members above, because static initializers run in order.
    private static RequiredCommands?[] ByOperation { get; } =
        [.. Enumerable.Range(0, byte.MaxValue + 1).Select(static number => Define((Operation)number))];

    private static Dictionary<Function, RequiredCommands?> ByFunction { get; } =
        FunctionTable.All.ToDictionary(static function => function, Define);

    /// <summary>Required to list keys with the values of one type.</summary>
    public static RequiredCommands ListValues(KeyType type = KeyType.String) => ListByType[(int)type];

    /// <summary>Required to watch keys, including the changes to values of one type.</summary>
    public static RequiredCommands Watch(KeyType type = KeyType.String) => WatchByType[(int)type];

    /// <summary>The required commands; null if only nodes and unrestricted users may send it. A batch needs those of its parts.</summary>
    public static RequiredCommands? Of(in Request request) => request.Operation switch
    {
        Operation.Call or Operation.Query =>
            ByFunction.TryGetValue(CallBody.FunctionOf(request.Value), out RequiredCommands? known) ? known : Of(request.Operation),
        Operation.List or Operation.Scan when (request.Flags & RequestFlags.KeysOnly) == RequestFlags.None => ListValues(),
        Operation.Clear => ToDelete(request.Key, request.Value),
        Operation.Flush when request.Argument != 0 => FlushDatabase,
        Operation.Delete when ReturnsValue(request) => GetAndDelete,
        Operation.Expire when ReturnsValue(request) => GetAndExpire,
        Operation.Expire when request.Expiry.Kind == ExpiryKind.Never => Persist,
        Operation.Publish when (ChannelKind)request.Argument == ChannelKind.Shard => PublishToShard,
        Operation.Subscribe when (ChannelKind)request.Argument == ChannelKind.Shard => SubscribeToShard,
        Operation.Subscribe when (ChannelKind)request.Argument == ChannelKind.Pattern => SubscribeToPattern,
        _ => Of(request.Operation),
    };

    /// <summary>The commands that an operation requires without any options.</summary>
    public static RequiredCommands? Of(Operation operation) => ByOperation[(int)operation];

    /// <summary>The commands that a function call requires.</summary>
    public static RequiredCommands? Of(Function function) => ByFunction[function];

    // Any range that is not within a single key prefix requires the permission to flush.
    private static RequiredCommands ToDelete(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        if (end.IsEmpty || start.Length < end.Length || !start.StartsWith(end[..^1]) || start[end.Length - 1] + 1 != end[^1])
        {
            return DeleteAll;
        }

        ReadOnlySpan<byte> prefix = start[..end.Length];
        for (int database = 1; database < KeyDatabase.Count; database++)
        {
            if (KeyDatabase.Prefix(database).StartsWith(prefix))
            {
                return prefix.Length == KeyDatabase.Prefix(database).Length ? DeleteDatabase : DeleteAll;
            }
        }

        return DeletePrefix;
    }

    private static bool ReturnsValue(in Request request) => (request.Flags & RequestFlags.ReturnOld) != RequestFlags.None;

    private static RequiredCommands? Define(Operation operation) => operation switch
    {
        Operation.List or Operation.Scan or Operation.CountRange or Operation.Cut or Operation.EndCut => ListNames,
        Operation.Changes => Watch(),
        Operation.Clear => DeletePrefix,
        Operation.MarkAbsent => RequiredCommands.Of("watch"),
        Operation.Move => ChangeLayout("cluster|failover"),
        Operation.Place => ChangeLayout("cluster|meet", "cluster|forget"),
        Operation.SetUser or Operation.SetSetting => new(CommandWord.Of(operation.Row())),

        // Front ends check the keys of these before sending them. The request alone doesn't have enough information.
        Operation.Script or Operation.Effects or Operation.Listing or Operation.Listeners or Operation.ReadIndex => null,
        _ => operation.Row().IsAdmin ? null : new(CommandWord.Of(operation.Row())),
    };

    private static RequiredCommands? Define(Function function) => function switch
    {
        Function.GeoRadius => RequiredCommands.Of("georadius_ro"),
        Function.GeoRadiusByMember => RequiredCommands.Of("georadiusbymember_ro"),
        Function.SetIndexes or Function.SetSite or Function.ReadSite => null,
        _ => new(CommandWord.Of(function.Row())),
    };

    // Applications are often given +cluster for their client libraries, so that permission alone must not suffice.
    private static RequiredCommands ChangeLayout(params string[] commands) =>
        new RequiredCommands([CommandWord.Of(Operation.Place.Row()), .. commands.Select(CommandWord.Of)]).Named("place");

    private static RequiredCommands[] ByType(string request) =>
        [.. Enum.GetValues<KeyType>().Select(type => new RequiredCommands(CommandWord.Of("scan"), ToRead(type)).Named(request))];

    private static CommandWord ToRead(KeyType type) => type switch
    {
        KeyType.String => CommandWord.Of("get"),
        KeyType.List => CommandWord.Of("lrange"),
        KeyType.Set => CommandWord.Of("smembers"),
        KeyType.SortedSet => CommandWord.Of("zrange"),
        KeyType.Hash => CommandWord.Of("hgetall"),
        KeyType.Stream => CommandWord.Of("xrange"),
        KeyType.Json => CommandWord.Of("json.get"),
        KeyType.Space => CommandWord.Of(Function.SpaceRead.Row()),
        _ => throw Invariant.Unreachable("every type has a command that reads it"),
    };
}
