using Microsoft.Extensions.Logging;

namespace Holdfast.Server;

/// <summary>The log level and log format of a node or a proxy.</summary>
/// <param name="Level">The lowest level that is logged.</param>
/// <param name="Format">The format of each line.</param>
public sealed record LogOptions(LogLevel Level = LogLevel.Information, LogFormat Format = LogFormat.Text)
{
    /// <summary>The name of a level in settings and in the log.</summary>
    public static string NameOf(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warning",
        LogLevel.Error => "error",
        _ => "critical",
    };
}

/// <summary>The format of log lines.</summary>
public enum LogFormat
{
    /// <summary>Plain text.</summary>
    Text,

    /// <summary>One JSON object per line.</summary>
    Json,
}
