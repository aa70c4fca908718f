using System.Text;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>HOTKEYS: finds the keys that cost this node's clients the most time or bytes.</summary>
internal static class HotKeyCommands
{
    private const int MaxCount = 64;
    private const int MaxSeconds = 1_000_000;

    /// <summary>HOTKEYS START METRICS count [CPU] [NET] [COUNT k] [DURATION seconds] [SAMPLE ratio].</summary>
    public static void Start(RespSession session, in RespCommand command)
    {
        var options = new HotKeyOptions(ByTime: false, ByBytes: false);
        string? error = ReadMetrics(command, ref options, out int next);
        for (; error is null && next < command.Count; next += 2)
        {
            error = next + 1 == command.Count ? "syntax error"
                : ReadOption(command[next], command[next + 1], session.IsCluster, ref options);
        }

        error ??= session.Server.HotKeys.TryStart(options, session.Server.Clock) ? null : "hotkey tracking session already in progress";
        Reply(session, error);
    }

    /// <summary>HOTKEYS STOP.</summary>
    public static void Stop(RespSession session, in RespCommand command)
    {
        if (session.Server.HotKeys.TryStop(session.Server.Clock))
        {
            session.Writer.Ok();
        }
        else
        {
            session.Writer.Null();
        }
    }

    /// <summary>HOTKEYS RESET.</summary>
    public static void Reset(RespSession session, in RespCommand command) =>
        Reply(session, session.Server.HotKeys.TryReset() ? null : "hotkey tracking session in progress, stop tracking first");

    /// <summary>HOTKEYS GET.</summary>
    public static void Get(RespSession session, in RespCommand command) =>
        session.Server.HotKeys.Write(session.Writer, session.Server.Clock);

    private static void Reply(RespSession session, string? error)
    {
        if (error is null)
        {
            session.Writer.Ok();
        }
        else
        {
            session.Writer.Error("ERR " + error);
        }
    }

    private static string? ReadMetrics(in RespCommand command, ref HotKeyOptions options, out int next)
    {
        next = 4;
        if (command.Count < next || !Ascii.EqualsIgnoreCase(command[2], "metrics"u8))
        {
            return "METRICS parameter is required";
        }

        if (!IntegerText.TryParse(command[3], out long count) || count is < 1 or > 2)
        {
            return "METRICS count must be > 0 and <= 2";
        }

        if (command.Count < next + count)
        {
            return "METRICS count does not match number of metric types provided";
        }

        for (; count > 0; count--, next++)
        {
            (bool isCpu, bool isNet) = (Ascii.EqualsIgnoreCase(command[next], "cpu"u8), Ascii.EqualsIgnoreCase(command[next], "net"u8));
            if ((isCpu && options.ByTime) || (isNet && options.ByBytes))
            {
                return $"METRICS {(isCpu ? "CPU" : "NET")} defined more than once!";
            }

            options = options with { ByTime = options.ByTime || isCpu, ByBytes = options.ByBytes || isNet };
        }

        return options.ByTime || options.ByBytes ? null : "METRICS no valid metrics passed. Supported: CPU|NET";
    }

    private static string? ReadOption(ReadOnlySpan<byte> name, ReadOnlySpan<byte> text, bool isCluster, ref HotKeyOptions options)
    {
        long value = IntegerText.TryParse(text, out long number) ? number : 0;
        (options, string? error) = Encoding.Latin1.GetString(name).ToUpperInvariant() switch
        {
            "COUNT" when value is >= 1 and <= MaxCount => (options with { Count = (int)value }, default(string)),
            "COUNT" => (options, $"COUNT must be between 1 and {MaxCount}"),
            "DURATION" when value is >= 1 and <= MaxSeconds => (options with { DurationSeconds = value }, null),
            "DURATION" => (options, $"DURATION must be between 1 and {MaxSeconds}"),
            "SAMPLE" when value is >= 1 and <= int.MaxValue => (options with { SampleRatio = value }, null),
            "SAMPLE" => (options, "SAMPLE ratio must be positive"),
            "SLOTS" => (options, isCluster ? "SLOTS is not supported" : "SLOTS parameter cannot be used in non-cluster mode"),
            _ => (options, "syntax error"),
        };
        return error;
    }
}
