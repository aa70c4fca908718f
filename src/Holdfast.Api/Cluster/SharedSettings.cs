namespace Holdfast.Api;

/// <summary>The settings that group 0 stores for all nodes and proxies. Immutable.</summary>
/// <param name="Version">Grows with each change; 0 until the first.</param>
/// <param name="Values">The values by name. A setting that was never changed is absent.</param>
public sealed record SharedSettings(ulong Version, IReadOnlyDictionary<string, string> Values)
{
    /// <summary>The name of the setting that selects keyspace notifications.</summary>
    public const string KeyspaceEvents = "notify-keyspace-events";

    /// <summary>The name of the setting that says which pipelined commands keep their order.</summary>
    public const string PipelineOrder = "pipeline-order";

    /// <summary>The default <see cref="PipelineOrder"/>: commands in different partitions may overtake each other.</summary>
    public const string PartitionOrder = "partition";

    /// <summary>The <see cref="PipelineOrder"/> in which all commands of a connection take effect in the order sent.</summary>
    public const string StrictOrder = "strict";

    /// <summary>The maximum length of a value.</summary>
    public const int MaxValueBytes = 256;

    /// <summary>The name of the setting that selects the text of numbers that scripts pass to commands.</summary>
    public const string LuaNumberText = "lua-number-text";

    /// <summary>The <see cref="LuaNumberText"/> of Redis 8.</summary>
    public const string RedisNumbers = "redis";

    /// <summary>The <see cref="LuaNumberText"/> with 17 digits, as before 0.4.0.</summary>
    public const string LegacyNumbers = "legacy";

    /// <summary>The name of the setting that selects the dialect of search queries without <c>DIALECT</c>.</summary>
    public const string SearchDialect = "search-default-dialect";

    /// <summary>The settings of a cluster in which none was changed.</summary>
    public static readonly SharedSettings None = new(0, new Dictionary<string, string>());
}
