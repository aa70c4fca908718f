using Holdfast.Server;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cli.Settings;

/// <summary>The settings for the log, the audit log and metrics.</summary>
internal static class MonitoringSettings
{
    public static readonly Setting<string?> AuditLog = new(
        "audit-log",
        new(
            Subject.Monitoring, "file",
            "JSON Lines file that records logins, denied requests, and changes to users or the cluster; - means standard output"),
        null, Parsers.Text!, "a file");

    public static readonly Setting<Uri?> OtlpEndpoint = new(
        "otlp-endpoint", new(Subject.Monitoring, "url", "OpenTelemetry collector to send metrics to, such as http://localhost:4318"),
        null, Parsers.HttpAddress, "an address such as http://localhost:4318");

    private static readonly Setting<LogLevel> Level = new(
        "log-level", new(Subject.Monitoring, "level", "Lowest level to log: debug, info, warning, error or critical", "info"),
        LogLevel.Information, TryParseLevel, "debug, info, warning, error or critical");

    private static readonly Setting<LogFormat> Format = new(
        "log-format", new(Subject.Monitoring, "format", "Format of the log on standard error: text, or json (one object per line)", "text"),
        LogFormat.Text,
        static (string text, out LogFormat value) => Parsers.Word(text, out value, ("text", LogFormat.Text), ("json", LogFormat.Json)),
        "text or json");

    /// <summary>The settings of the log.</summary>
    public static IReadOnlyList<Setting> OfLog { get; } = [Level, Format];

    public static IReadOnlyList<Setting> All { get; } = [.. OfLog, AuditLog, OtlpEndpoint];

    /// <exception cref="Hosting.UsageException">A setting can't be read.</exception>
    public static LogOptions Log(SettingSources sources) => new(Level.In(sources), Format.In(sources));

    // Also accepts the spellings that other programs use.
    private static bool TryParseLevel(string text, out LogLevel value) => Parsers.Word(
        text, out value, ("debug", LogLevel.Debug), ("info", LogLevel.Information), ("information", LogLevel.Information),
        ("warning", LogLevel.Warning), ("warn", LogLevel.Warning), ("error", LogLevel.Error), ("critical", LogLevel.Critical));
}
