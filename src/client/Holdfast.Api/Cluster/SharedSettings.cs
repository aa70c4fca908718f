using System.Globalization;
using Holdfast.Primitives;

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

    /// <summary>The <see cref="PipelineOrder"/> in which commands in different partitions may overtake each other.</summary>
    public const string PartitionOrder = "partition";

    /// <summary>The default <see cref="PipelineOrder"/>: all commands of a connection take effect in the order sent.</summary>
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

    /// <summary>The name of the setting that selects the names of keyspace events: <c>redis</c> or <c>legacy</c>.</summary>
    public const string EventNames = "keyspace-event-names";

    /// <summary>The name of <see cref="MemorySettings.MaxBytes"/>.</summary>
    public const string MaxMemory = "maxmemory";

    /// <summary>The name of <see cref="MemorySettings.Policy"/>.</summary>
    public const string MemoryPolicy = "maxmemory-policy";

    /// <summary>The name of <see cref="MemorySettings.Samples"/>.</summary>
    public const string MemorySamples = "maxmemory-samples";

    /// <summary>The name of <see cref="StreamSettings.BlockEntries"/>.</summary>
    public const string StreamBlockEntries = "stream-node-max-entries";

    /// <summary>The name of <see cref="StreamSettings.BlockBytes"/>.</summary>
    public const string StreamBlockBytes = "stream-node-max-bytes";

    /// <summary>The name of <see cref="StreamSettings.IdempotencySeconds"/>.</summary>
    public const string StreamIdempotencySeconds = "stream-idmp-duration";

    /// <summary>The name of <see cref="StreamSettings.IdempotencyMessages"/>.</summary>
    public const string StreamIdempotencyMessages = "stream-idmp-maxsize";

    /// <summary>The name of the setting with the seconds after which an idle Redis client is disconnected.</summary>
    public const string IdleTimeout = "timeout";

    /// <summary>The name of the setting with the number of keys that a node tracks for client-side caches.</summary>
    public const string MaxTrackedKeys = "tracking-table-max-keys";

    /// <summary>The value that removes a stored setting, so that each node uses its configured one again.</summary>
    public const string Unset = "default";

    /// <summary>The settings of a cluster in which none was changed.</summary>
    public static readonly SharedSettings None = new(0, new Dictionary<string, string>());

    /// <summary>Whether the cluster is a standby. It is stored with the settings, but is not one of them.</summary>
    public SiteRole Site { get; init; } = SiteRole.None;

    /// <summary>The feature level from which the cluster stores a value for a setting; null if it never does.</summary>
    public static uint? LevelOf(string name, string value) => name switch
    {
        _ when value == Unset && name != LuaNumberText => LevelOf(name) is null ? null : FeatureLevels.ServiceSettings,
        KeyspaceEvents when value.Length > MaxValueBytes => null,
        LuaNumberText when value is not (RedisNumbers or LegacyNumbers) => null,
        PipelineOrder when value is not (PartitionOrder or StrictOrder) => null,
        SearchDialect when value is not [>= '1' and <= '4'] => null,
        EventNames when value is not ("redis" or "legacy") => null,
        MemoryPolicy when !EvictionPolicies.TryParse(value, out _) => null,
        _ when RangeOf(name) is var (least, most) && !(ParseNumber(value) is { } number && number >= least && number <= most) => null,
        _ => LevelOf(name),
    };

    /// <summary>The feature level from which the cluster stores a setting; null if it never does.</summary>
    public static uint? LevelOf(string name) => name switch
    {
        KeyspaceEvents or LuaNumberText or PipelineOrder => FeatureLevels.Oldest,
        SearchDialect => FeatureLevels.SearchDialect,
        _ => name is EventNames or MemoryPolicy || RangeOf(name) is not null ? FeatureLevels.ServiceSettings : null,
    };

    /// <summary>The valid values of a setting that is a number; null for any other.</summary>
    public static (long Least, long Most)? RangeOf(string name) => name switch
    {
        MaxMemory or StreamBlockEntries or StreamBlockBytes or MaxTrackedKeys => (0, long.MaxValue),
        MemorySamples => (1, MemorySettings.MaxSamples),
        StreamIdempotencySeconds => (1, StreamIdempotency.DurationLimit),
        StreamIdempotencyMessages => (1, StreamIdempotency.MessageLimit),
        IdleTimeout or "list-compress-depth" => (0, int.MaxValue),
        "list-max-listpack-size" => (int.MinValue, int.MaxValue),
        "hash-max-listpack-entries" or "hash-max-listpack-value" or "hll-sparse-max-bytes" or "set-max-intset-entries"
            or "zset-max-listpack-entries" or "zset-max-listpack-value" => (0, long.MaxValue),
        _ => null,
    };

    /// <summary>The stored value of a setting that is a number; null if there is none.</summary>
    public long? Number(string name) => Values.TryGetValue(name, out string? value) ? ParseNumber(value) : null;

    /// <summary>A node's own settings, overridden by the stored ones.</summary>
    public MemorySettings Override(MemorySettings own) => new(
        Number(MaxMemory) ?? own.MaxBytes,
        Values.TryGetValue(MemoryPolicy, out string? name) && EvictionPolicies.TryParse(name, out EvictionPolicy policy)
            ? policy
            : own.Policy,
        (int?)Number(MemorySamples) ?? own.Samples);

    /// <inheritdoc cref="Override(MemorySettings)"/>
    public StreamSettings Override(StreamSettings own) => new(
        Number(StreamBlockEntries) ?? own.BlockEntries,
        Number(StreamBlockBytes) ?? own.BlockBytes,
        Number(StreamIdempotencySeconds) ?? own.IdempotencySeconds,
        Number(StreamIdempotencyMessages) ?? own.IdempotencyMessages);

    /// <summary>The next version, with one setting changed or <see cref="Unset"/>.</summary>
    public SharedSettings With(string name, string value)
    {
        SortedDictionary<string, string> values = new(Values.ToDictionary(), StringComparer.Ordinal) { [name] = value };
        if (value == Unset)
        {
            values.Remove(name);
        }

        return this with { Version = Version + 1, Values = values };
    }

    private static long? ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) ? number : null;
}
