using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>The log of a process, which all its nodes and libraries share (docs/adr/0066). Thread-safe.</summary>
internal sealed class ProcessLog : IDisposable
{
    /// <summary>An exit waits at most twice as long for the log's reader.</summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromMilliseconds(500);

    private readonly string _command;
    private readonly LogOptions _options;
    private readonly LogQueue _queue;

    /// <param name="command">The source of lines that concern the whole process, such as <c>dev</c>.</param>
    /// <param name="options">The level and the format.</param>
    /// <param name="tryWrite">Writes a line; null is standard error.</param>
    public ProcessLog(string command, LogOptions options, Func<byte[], bool>? tryWrite = null)
    {
        _command = command;
        _options = options;
        _queue = new LogQueue(tryWrite ?? new StandardError().TryWrite, DescribeDrops);
        AppDomain.CurrentDomain.UnhandledException += OnCrash;
    }

    /// <summary>The logger for a source, such as <c>node 0</c>.</summary>
    public NodeLog For(string source) =>
        new(source, _options.Level, record => _queue.Add(Format(record), record.Level == LogLevel.Critical))
        {
            DroppedLines = () => _queue.Dropped,
        };

    /// <summary>Writes the queued lines, within a time limit. Later lines are ignored.</summary>
    public void Dispose()
    {
        AppDomain.CurrentDomain.UnhandledException -= OnCrash;
        _queue.Close(FlushTimeout, FlushTimeout);
    }

    // A failure to start is also the error message of the command, which scripts recognize by its first word.
    private string Format(LogRecord record) => _options.Format == LogFormat.Json ? record.ToJson()
        : record is { Category: null, Event.Id: ProcessEvents.StartFailedId } ? record.ToBareText()
        : record.ToText();

    /// <summary>The report bypasses the queue and the level.</summary>
    private string DescribeDrops(long count)
    {
        string line = "";
        new NodeLog(_command, LogLevel.Trace, record => line = Format(record)).LogLinesDropped(count);
        return line;
    }

    private void OnCrash(object sender, UnhandledExceptionEventArgs crash)
    {
        For(_command).Crashed(crash.ExceptionObject as Exception);
        Dispose();
    }
}
