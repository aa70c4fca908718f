using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Search;

namespace Holdfast.Resp.Server;

/// <summary>
/// The settings of Redis that clients and tools ask for, with what holds here. A node takes its own settings when it starts, so of these only what it
/// watches and its memory can be changed, until it ends, and what means nothing here.
/// </summary>
internal static class ConfigValues
{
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
        ("keyspace-event-names", (server, _) => server.KeyEvents.UsesLegacyNames ? "legacy" : "redis"),
        ("lazyfree-lazy-user-flush", (_, _) => "yes"),
        ("lfu-decay-time", (_, _) => "1"),
        ("lfu-log-factor", (_, _) => "10"),
        (SharedSettings.LuaNumberText, (server, _) => LuaNumberSetting.ValueOf(server)),
        ("maxclients", (server, _) => Text(server.Identity.MaxClients)),
        ("maxmemory", (server, _) => Text(server.Identity.MemorySettings.MaxBytes)),
        ("maxmemory-clients", (_, _) => "0"),
        ("maxmemory-policy", (server, _) => server.Identity.MemorySettings.Policy.Name()),
        ("maxmemory-samples", (server, _) => Text(server.Identity.MemorySettings.Samples)),
        ("min-replicas-to-write", (server, _) => Text(server.Identity.MinReplicasToWrite)),
        ("min-slaves-to-write", (server, _) => Text(server.Identity.MinReplicasToWrite)),
        ("notify-keyspace-events", (server, _) => KeyEventLetters.Write(server.KeyEvents.Classes)),
        (SharedSettings.PipelineOrder, (server, _) => server.PipelineOrder.Value),
        ("port", (server, cluster) => Text(server.PortOf(cluster))),
        ("proto-max-bulk-len", (server, _) => Text(server.Gate.MaxValueBytes)),
        ("replicaof", (_, _) => ""),
        ("requirepass", (_, _) => ""),
        ("sanitize-dump-payload", (_, _) => "yes"),
        ("save", (_, _) => ""),
        (SharedSettings.SearchDialect, (server, _) => server.SearchDialect.Value),
        ("slaveof", (_, _) => ""),
    ];

    /// <summary>Those that can be changed.</summary>
    private static readonly Changeable[] CanChange =
    [
        new("latency-monitor-threshold", static server => server.Latency.ThresholdMs, static (server, ms) => server.Latency.ThresholdMs = ms),
        new("slowlog-log-slower-than", static server => server.SlowLog.SlowerThanMicros, static (server, micros) => server.SlowLog.SlowerThanMicros = server.Slow.ThresholdMicros = micros, Least: -1),
        new("slowlog-max-len", static server => server.SlowLog.MaxLength, static (server, length) => server.SlowLog.MaxLength = length),
        new("stream-idmp-duration", static server => server.Streams.Current.IdempotencySeconds,
            static (server, seconds) => server.Streams.Change(old => old with { IdempotencySeconds = seconds }),
            Least: 1, Most: StreamIdempotency.DurationLimit),
        new("stream-idmp-maxsize", static server => server.Streams.Current.IdempotencyMessages,
            static (server, count) => server.Streams.Change(old => old with { IdempotencyMessages = count }),
            Least: 1, Most: StreamIdempotency.MessageLimit),
        new("stream-node-max-bytes", static server => server.Streams.Current.BlockBytes,
            static (server, bytes) => server.Streams.Change(old => old with { BlockBytes = bytes }), IsSize: true),
        new("stream-node-max-entries", static server => server.Streams.Current.BlockEntries,
            static (server, count) => server.Streams.Change(old => old with { BlockEntries = count })),
        new("timeout", static server => server.Clients.IdleTimeoutSeconds, static (server, s) => server.Clients.IdleTimeoutSeconds = s,
            Most: int.MaxValue),
        new("tracking-table-max-keys", static server => server.Tracker.MaxKeys, static (server, keys) => server.Tracker.MaxKeys = keys),
        .. FormLimits.All.SelectMany(static (limit, place) => from name in new[] { limit.Name, limit.OlderName }
            where name is not null
            select new Changeable(name, server => server.FormLimits[place], (server, value) => server.FormLimits[place] = value, limit.Least, limit.Most, limit.IsSize)),
    ];

    private static readonly (string Name, Func<RespServer, bool, string> Value)[] Values =
    [
        .. Own.Concat(CanChange.Select(static setting => (setting.Name, Value: (Func<RespServer, bool, string>)((server, _) => Text(setting.Get(server))))))
            .OrderBy(static setting => setting.Name, StringComparer.Ordinal),
    ];

    /// <summary>Why a setting can't have a value, in Redis's words, or what gives it that; both null: it can't be changed.</summary>
    public static (string? Refusal, Action? Change) Plan(RespServer server, string name, ReadOnlySpan<byte> text)
    {
        if (name == "notify-keyspace-events")
        {
            return KeyEventLetters.Read(text) is { } classes
                ? (null, () => server.KeyEvents.Classes = classes)
                : ("Invalid event class character. Use 'Ag$lshzxeKEtmdnocSTIV'.", null);
        }

        if (name == SharedSettings.PipelineOrder)
        {
            return PipelineOrderSetting.Read(text) is { } order
                ? (null, () => server.PipelineOrder.Value = order)
                : ("argument(s) must be one of the following: partition, strict", null);
        }

        if (name == SharedSettings.SearchDialect)
        {
            return DialectSetting.Read(text) is { } dialect
                ? (null, () => server.SearchDialect.Value = dialect)
                : (DialectSetting.Refusal, null);
        }

        if (name == "keyspace-event-names")
        {
            bool isLegacy = Ascii.EqualsIgnoreCase(text, "legacy");
            return isLegacy || Ascii.EqualsIgnoreCase(text, "redis")
                ? (null, () => server.KeyEvents.UsesLegacyNames = isLegacy)
                : ("argument(s) must be one of the following: redis, legacy", null);
        }

        if (name == SharedSettings.LuaNumberText)
        {
            // A node has no value of its own. CONFIG SET stores a valid one in the cluster.
            return (LuaNumberSetting.Read(text) is null ? "argument(s) must be one of the following: redis, legacy" : null, null);
        }

        if (name is "maxmemory" or "maxmemory-policy" or "maxmemory-samples")
        {
            return server.Identity.Memory is { } memory ? PlanMemory(memory, name, text)
                : Means(text, Array.Find(Own, setting => setting.Name == name).Value(server, false)) ? (null, null)
                : ("a proxy holds no keys; set this parameter on each node", null);
        }

        // Producers would rely on a longer memory than new streams get.
        if (name is "stream-idmp-duration" or "stream-idmp-maxsize"
            && server.Cluster.Current.FeatureLevel is { Active: > 0 and < FeatureLevels.StreamSettings, HeldBackBy.Count: > 0 }
            && !Means(text, Array.Find(Values, setting => setting.Name == name).Value(server, false)))
        {
            return ("the setting needs feature level 16; upgrade all nodes to raise it", null);
        }

        return Array.Find(CanChange, setting => setting.Name == name) is { } known
            ? PlanNumber(text, known.IsSize, known.Least, known.Most, value => known.Set(server, value))
            : (null, null);
    }

    /// <summary>The settings that can be changed at this node, with their current values.</summary>
    public static IEnumerable<(string Name, string Value)> Changeables(RespServer server) => Values
        .Select(setting => (setting.Name, Value: setting.Value(server, false)))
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

    private static (string? Refusal, Action? Change) PlanMemory(IMemoryControl memory, string name, ReadOnlySpan<byte> text) => name switch
    {
        "maxmemory" => PlanNumber(text, isSize: true, 0, long.MaxValue, bytes => memory.MemorySettings = memory.MemorySettings with { MaxBytes = bytes }),
        "maxmemory-samples" => PlanNumber(text, isSize: false, 1, MemorySettings.MaxSamples, count => memory.MemorySettings = memory.MemorySettings with { Samples = (int)count }),
        _ when EvictionPolicies.TryParse(Encoding.ASCII.GetString(text), out EvictionPolicy policy) =>
            (null, () => memory.MemorySettings = memory.MemorySettings with { Policy = policy }),
        _ => ("argument(s) must be one of the following: volatile-lru, volatile-lfu, volatile-random, volatile-ttl, volatile-lrm, "
            + "allkeys-lru, allkeys-lfu, allkeys-random, allkeys-lrm, noeviction", null),
    };

    private static (string? Refusal, Action? Change) PlanNumber(ReadOnlySpan<byte> text, bool isSize, long least, long most, Action<long> set) =>
        !(isSize ? TryReadSize(text, out long value) : IntegerText.TryParse(text, out value))
            ? (isSize ? "argument must be a memory value" : "argument couldn't be parsed into an integer", null)
            : value < least || value > most
                ? (string.Create(CultureInfo.InvariantCulture, $"argument must be between {least} and {most} inclusive"), null)
                : (null, () => set(value));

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

    /// <summary>A setting that can be changed.</summary>
    private sealed record Changeable(
        string Name, Func<RespServer, long> Get, Action<RespServer, long> Set, long Least = 0, long Most = long.MaxValue, bool IsSize = false);
}
