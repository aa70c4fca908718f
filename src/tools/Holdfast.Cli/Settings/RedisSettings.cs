using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Server;

namespace Holdfast.Cli.Settings;

/// <summary>The settings of <c>server</c> and <c>proxy</c> that exist for Redis clients.</summary>
internal static class RedisSettings
{
    private static readonly Setting<bool> EventNames = new(
        "keyspace-event-names",
        new(
            Subject.Network, "names",
            "Event names in keyspace notifications: redis, or legacy (the names that earlier Holdfast versions used)", "redis"),
        false, static (string text, out bool value) => Parsers.Word(text, out value, ("redis", false), ("legacy", true)),
        "redis or legacy");

    private static readonly Setting<int?> SentinelPort = new(
        "sentinel-port",
        new(Subject.Network, "port", "Additional port for Sentinel clients, such as 26379. It reveals node addresses without any login."),
        null, Parsers.Optional<int>(Parsers.Port), "a port from 1 to 65535");

    private static readonly Setting<IReadOnlyList<string>> MasterNames = new(
        "sentinel-master-name",
        new(Subject.Network, "names", "Master names that SENTINEL MASTERS lists: NAME[,NAME...]", "mymaster"),
        FrontOptions.DefaultMasterNames, Parsers.Words, "a list of names");

    private static readonly Setting<string?> KeyspaceEvents = new(
        SharedSettings.KeyspaceEvents,
        new(Subject.Network, "classes", "Keyspace notifications to send, as in Redis. A value set with CONFIG SET overrides this one."),
        null, static (string text, out string? value) => (value = text).All(char.IsAscii), "a list of event classes, such as KEA");

    private static readonly Setting<string?> PipelineOrder = new(
        SharedSettings.PipelineOrder,
        new(
            Subject.Network, "order",
            "Which pipelined Redis commands keep their order: strict (all of them), or partition (those in one partition, which is "
            + "faster). A value set with cluster update or CONFIG SET overrides this one.",
            SharedSettings.StrictOrder),
        null, static (string text, out string? value) => (value = text) is SharedSettings.PartitionOrder or SharedSettings.StrictOrder,
        "partition or strict");

    private static readonly Setting<string?> SearchDialect = new(
        SharedSettings.SearchDialect,
        new(Subject.Network, "n", "Dialect of search queries without DIALECT. A value set with CONFIG SET overrides this one.", "1"),
        null, static (string text, out string? value) => (value = text) is [>= '1' and <= '4'], "1, 2, 3 or 4");

    private static readonly Setting<string?> UnixSocket = new(
        "unixsocket", new(Subject.Network, "file", "Unix socket for the Redis protocol. It never uses TLS."),
        null, Parsers.Text!, "a file");

    private static readonly Setting<UnixFileMode?> UnixSocketMode = new(
        "unixsocketperm", new(Subject.Network, "mode", "Permissions of the Unix socket in octal, such as 770", "set by the umask"),
        null, TryParseMode, "an octal mode such as 770");

    private static readonly Setting<int?> MaxClients = new(
        "maxclients",
        new(Subject.Memory, "n", "Maximum number of client connections", "30000, or less with little memory or few open files"),
        null, Parsers.Optional(Parsers.Between(1, int.MaxValue)), "a positive integer");

    private static readonly Setting<TimeSpan?> ScriptCpuTime = new(
        "script-cpu-time", new(Subject.Memory, "time", "CPU time that a Lua script may use. Give all nodes and proxies the same.", "2s"),
        null, Parsers.Optional<TimeSpan>(TryParseCpuTime), "a duration from 10ms to 10m, such as 30s");

    private static readonly Setting<long?> ScriptMemory = new(
        "script-memory", new(Subject.Memory, "size", "Memory that a Lua script may use. A small --max-buffer-memory lowers it.", "1GiB"),
        null, Parsers.Optional<long>(TryParseScriptMemory), "a size from 1MiB to 2GiB, such as 256MiB");

    public static IReadOnlyList<Setting> All { get; } =
    [
        EventNames, SentinelPort, MasterNames, KeyspaceEvents, PipelineOrder, SearchDialect, UnixSocket, UnixSocketMode, MaxClients,
        ScriptCpuTime, ScriptMemory,
    ];

    /// <summary>Adds these settings to the options of a node or a proxy.</summary>
    /// <exception cref="UsageException">A setting can't be read.</exception>
    public static T AddTo<T>(T options, SettingSources sources)
        where T : FrontOptions => (T)((FrontOptions)options with
        {
            LegacyEventNames = EventNames.In(sources),
            SentinelPort = SentinelPort.In(sources),
            SentinelMasterNames = MasterNames.In(sources),
            UnixSocket = UnixSocket.In(sources),
            UnixSocketMode = UnixSocketMode.In(sources),
            MaxClients = MaxClients.In(sources),
            ScriptCpuTime = ScriptCpuTime.In(sources) ?? options.ScriptCpuTime,
            ScriptMemoryBytes = ScriptMemory.In(sources) ?? options.ScriptMemoryBytes,
            RedisSettings =
            [
                .. options.RedisSettings, .. ValueOf(KeyspaceEvents, sources), .. ValueOf(PipelineOrder, sources),
                .. ValueOf(SearchDialect, sources),
            ],
        });

    private static (string Name, string Value)[] ValueOf(Setting<string?> setting, SettingSources sources) =>
        setting.In(sources) is { } value ? [(setting.Name, value)] : [];

    private static bool TryParseCpuTime(string text, out TimeSpan time) =>
        Parsers.Duration(text, out time) && time >= TimeSpan.FromMilliseconds(10) && time <= TimeSpan.FromMinutes(10);

    private static bool TryParseScriptMemory(string text, out long bytes) =>
        Parsers.Bytes(text, out bytes) && bytes is >= 1 << 20 and <= 2L << 30;

    // As in Redis, 0 leaves the permissions to the umask.
    private static bool TryParseMode(string text, out UnixFileMode? mode)
    {
        string digits = text.TrimStart('0');
        bool isOctal = text.Length > 0 && digits.Length <= 3 && digits.All(static digit => digit is >= '0' and <= '7');
        mode = isOctal && digits.Length > 0 ? (UnixFileMode)Convert.ToInt32(digits, 8) : null;
        return isOctal;
    }
}
