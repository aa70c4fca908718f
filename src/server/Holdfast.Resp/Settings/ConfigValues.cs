using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Search;

namespace Holdfast.Resp.Settings;

/// <summary>
/// The settings of CONFIG GET and CONFIG SET. The cluster stores those that describe the data or the service. Those of a process's own
/// diagnostics change only there. The others are fixed.
/// </summary>
internal static class ConfigValues
{
    private const string OneOf = "argument(s) must be one of the following: ";

    private static readonly (string Name, Func<RespServer, bool, string> Value)[] Own =
    [
        ("aclfile", (server, _) => server.Identity.AclFile),
        ("appendfsync", (server, _) => server.Identity.SyncsWrites ? "always" : "no"),
        ("appendonly", (_, _) => "yes"),
        ("bind", (_, _) => ""),
        ("client-output-buffer-limit", (_, _) => "normal 0 0 0 slave 0 0 0 pubsub 33554432 8388608 60"),
        ("cluster-enabled", (_, cluster) => cluster ? "yes" : "no"),
        ("daemonize", (_, _) => "no"),
        ("databases", (_, _) => KeyDatabase.Count.ToString(CultureInfo.InvariantCulture)),
        ("io-threads", (_, _) => "1"),
        (SharedSettings.EventNames, (server, _) => server.KeyEvents.UsesLegacyNames ? "legacy" : "redis"),
        ("lazyfree-lazy-user-flush", (_, _) => "yes"),
        ("lfu-decay-time", (_, _) => "1"),
        ("lfu-log-factor", (_, _) => "10"),
        (SharedSettings.LuaNumberText, (server, _) => LuaNumberSetting.ValueOf(server)),
        ("maxclients", (server, _) => Text(server.Identity.MaxClients)),
        ("maxmemory-clients", (_, _) => "0"),
        (SharedSettings.MemoryPolicy, (server, _) => MemoryOf(server).Policy.Name()),
        ("min-replicas-to-write", (server, _) => Text(server.Identity.MinReplicasToWrite)),
        ("min-slaves-to-write", (server, _) => Text(server.Identity.MinReplicasToWrite)),
        ("notify-keyspace-events", (server, _) => KeyEventLetters.Write(server.KeyEvents.Classes)),
        (SharedSettings.PipelineOrder, (server, _) => server.PipelineOrder.Value),
        ("port", (server, cluster) => Text(server.PortOf(cluster))),
        ("proto-max-bulk-len", (server, _) => Text(server.Gate.MaxValueBytes)),
        ("replicaof", (_, _) => ""),
        ("requirepass", (_, _) => ""),
        ("sanitize-dump-payload", (_, _) => "yes"),
        ("save", (server, _) => server.Saver?.Rules ?? ""),
        (SharedSettings.SearchDialect, (server, _) => server.SearchDialect.Value),
        ("slaveof", (_, _) => ""),
    ];

    private static readonly NumberSetting[] Numbers =
    [
        new("latency-monitor-threshold", static server => server.Latency.ThresholdMs, static (server, ms) => server.Latency.ThresholdMs = ms),
        new("slowlog-log-slower-than", static server => server.SlowLog.SlowerThanMicros, static (server, micros) => server.SlowLog.SlowerThanMicros = server.Slow.ThresholdMicros = micros, Least: -1),
        new("slowlog-max-len", static server => server.SlowLog.MaxLength, static (server, length) => server.SlowLog.MaxLength = length),
        new(SharedSettings.MaxMemory, static server => MemoryOf(server).MaxBytes,
            static (server, bytes) => ChangeMemory(server, old => old with { MaxBytes = bytes }), IsSize: true),
        new(SharedSettings.MemorySamples, static server => MemoryOf(server).Samples,
            static (server, count) => ChangeMemory(server, old => old with { Samples = (int)count })),
        new(SharedSettings.StreamIdempotencySeconds, static server => server.Streams.Current.IdempotencySeconds,
            static (server, seconds) => server.Streams.Change(old => old with { IdempotencySeconds = seconds })),
        new(SharedSettings.StreamIdempotencyMessages, static server => server.Streams.Current.IdempotencyMessages,
            static (server, count) => server.Streams.Change(old => old with { IdempotencyMessages = count })),
        new(SharedSettings.StreamBlockBytes, static server => server.Streams.Current.BlockBytes,
            static (server, bytes) => server.Streams.Change(old => old with { BlockBytes = bytes }), IsSize: true),
        new(SharedSettings.StreamBlockEntries, static server => server.Streams.Current.BlockEntries,
            static (server, count) => server.Streams.Change(old => old with { BlockEntries = count })),
        new(SharedSettings.IdleTimeout, static server => server.IdleTimeoutSeconds,
            static (server, seconds) => server.Clients.OwnIdleTimeoutSeconds = seconds),
        new(SharedSettings.MaxTrackedKeys, static server => server.Tracker.MaxKeys, static (server, keys) => server.Tracker.MaxKeys = keys),
        .. EncodingLimit.All.SelectMany(static limit =>
            from name in new[] { limit.Name, limit.OlderName }
            where name is not null
            select new NumberSetting(name, server => limit.ValueIn(server.SharedSettings()), Set: null, IsSize: limit.IsSize)),
    ];

    private static readonly (string Name, Func<RespServer, bool, string> Value)[] Values =
    [
        .. Own
            .Concat(Numbers.Select(static setting => Row(setting.Name, (server, _) => Text(setting.Get(server)))))
            .OrderBy(static setting => setting.Name, StringComparer.Ordinal),
    ];

    /// <summary>Checks a value for a setting. All parts of the result are null if the setting is fixed.</summary>
    public static SettingPlan Plan(RespServer server, string name, ReadOnlySpan<byte> text)
    {
        string word = Encoding.Latin1.GetString(text).ToLowerInvariant();
        return name switch
        {
            _ when word == SharedSettings.Unset && SharedSettings.LevelOf(name, word) is not null => new(null, word, null),
            SharedSettings.KeyspaceEvents => KeyEventLetters.Read(text) is { } classes
                ? new(null, KeyEventLetters.Write(classes), () => server.KeyEvents.Classes = classes)
                : new("Invalid event class character. Use 'Ag$lshzxeKEtmdnocSTIV'."),
            SharedSettings.PipelineOrder => PlanWord(name, word, "partition, strict", () => server.PipelineOrder.Value = word),
            SharedSettings.EventNames => PlanWord(name, word, "redis, legacy", () => server.KeyEvents.UsesLegacyNames = word == "legacy"),
            SharedSettings.LuaNumberText => PlanWord(name, word, "redis, legacy", change: null),
            SharedSettings.SearchDialect => DialectSetting.Read(text) is { } dialect
                ? new(null, dialect, () => server.SearchDialect.Value = dialect)
                : new(DialectSetting.Refusal),
            SharedSettings.MemoryPolicy => EvictionPolicies.TryParse(word, out EvictionPolicy policy)
                ? new(null, policy.Name(), () => ChangeMemory(server, old => old with { Policy = policy }))
                : new(OneOf + "volatile-lru, volatile-lfu, volatile-random, volatile-ttl, volatile-lrm, "
                    + "allkeys-lru, allkeys-lfu, allkeys-random, allkeys-lrm, noeviction"),
            _ => Array.Find(Numbers, setting => setting.Name == name) is { } number ? PlanNumber(server, number, text) : default,
        };
    }

    /// <summary>Whether CONFIG SET stores a setting in the cluster. Below their level, encoding settings are only accepted.</summary>
    public static bool IsShared(RespServer server, string name) => SharedSettings.LevelOf(name) is { } level
        && (EncodingLimit.Find(name) is null || server.Cluster.Current.FeatureLevel?.Active >= level);

    /// <summary>The settings that can be changed at this node, with their current values.</summary>
    public static IEnumerable<(string Name, string Value)> Changeables(RespServer server) => Values
        .Select(setting => (setting.Name, Value: setting.Value(server, false)))
        .Where(static setting => EncodingLimit.Find(setting.Name) is null)
        .Where(setting => Plan(server, setting.Name, Encoding.ASCII.GetBytes(setting.Value)).Change is not null);

    /// <summary>The settings whose names match any of the patterns, each once, by name.</summary>
    public static List<(string Name, string Value)> Matching(RespServer server, bool cluster, IReadOnlyCollection<byte[]> patterns)
    {
        GlobMatcher[] matchers = [.. patterns.Select(static pattern => new GlobMatcher(pattern, Limits.MaxKeyBytes))];
        return [.. from setting in Values
            let name = Encoding.ASCII.GetBytes(setting.Name)
            where matchers.Any(matcher => matcher.Matches(name))
            select (setting.Name, setting.Value(server, cluster))];
    }

    /// <summary>The setting of a name in any letter case; null when there is none.</summary>
    public static (string Name, string Value)? Find(RespServer server, bool cluster, ReadOnlySpan<byte> name)
    {
        foreach ((string known, Func<RespServer, bool, string> value) in Values)
        {
            if (Ascii.EqualsIgnoreCase(name, known))
            {
                return (known, value(server, cluster));
            }
        }

        return null;
    }

    /// <summary>Whether a text means the value that a setting has: words in any letter case, and sizes such as <c>100mb</c>.</summary>
    public static bool Means(ReadOnlySpan<byte> text, string value) =>
        Ascii.EqualsIgnoreCase(text, value) || (TryReadSize(text, out long size) && Text(size) == value);

    private static (string Name, Func<RespServer, bool, string> Value) Row(string name, Func<RespServer, bool, string> value) =>
        (name, value);

    // A proxy has no memory of its own to limit, but shows what the cluster stores.
    private static MemorySettings MemoryOf(RespServer server) => server.SharedSettings().Override(server.Identity.MemorySettings);

    private static void ChangeMemory(RespServer server, Func<MemorySettings, MemorySettings> change)
    {
        if (server.Identity.Memory is { } memory)
        {
            memory.MemorySettings = change(memory.MemorySettings);
        }
    }

    private static SettingPlan PlanWord(string name, string word, string choices, Action? change) =>
        SharedSettings.LevelOf(name, word) is null ? new(OneOf + choices) : new(null, word, change);

    private static SettingPlan PlanNumber(RespServer server, NumberSetting setting, ReadOnlySpan<byte> text)
    {
        (long least, long most) = SharedSettings.RangeOf(setting.Name) ?? (setting.Least, long.MaxValue);
        return !(setting.IsSize ? TryReadSize(text, out long value) : IntegerText.TryParse(text, out value))
            ? new(setting.IsSize ? "argument must be a memory value" : "argument couldn't be parsed into an integer")
            : value < least || value > most
                ? new(string.Create(CultureInfo.InvariantCulture, $"argument must be between {least} and {most} inclusive"))
            : EncodingLimit.Find(setting.Name) is { KeepsOrder: true } limit && value > limit.Initial
                ? new($"argument must be at most {Text(limit.Initial)}: Holdfast doesn't keep larger collections in order")
                : new(null, Text(value), () => setting.Set?.Invoke(server, value));
    }

    private static bool TryReadSize(ReadOnlySpan<byte> text, out long size)
    {
        int digits = text.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        ReadOnlySpan<byte> unit = digits < 0 ? [] : text[digits..];
        long factor = unit.Length == 0 || Ascii.EqualsIgnoreCase(unit, "b") ? 1
            : Ascii.EqualsIgnoreCase(unit, "k") ? 1000
            : Ascii.EqualsIgnoreCase(unit, "kb") ? 1 << 10
            : Ascii.EqualsIgnoreCase(unit, "m") ? 1_000_000
            : Ascii.EqualsIgnoreCase(unit, "mb") ? 1 << 20
            : Ascii.EqualsIgnoreCase(unit, "g") ? 1_000_000_000
            : Ascii.EqualsIgnoreCase(unit, "gb") ? 1 << 30
            : 0;
        bool fits = IntegerText.TryParse(text[..^unit.Length], out long number) && factor > 0 && number <= long.MaxValue / factor;
        size = fits ? number * factor : 0;
        return fits;
    }

    private static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);

    private sealed record NumberSetting(
        string Name, Func<RespServer, long> Get, Action<RespServer, long>? Set, long Least = 0, bool IsSize = false);
}

/// <summary>The result of checking a value for a setting.</summary>
/// <param name="Refusal">Why the value is invalid, in Redis's words.</param>
/// <param name="Value">A valid value, in the form that the cluster stores.</param>
/// <param name="Change">Makes it this process's own value.</param>
internal readonly record struct SettingPlan(string? Refusal, string? Value = null, Action? Change = null);
