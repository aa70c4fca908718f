using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>The logger of one node or proxy. Thread-safe; never waits for the log's reader.</summary>
/// <param name="source">Names the node in each line, such as <c>node 0</c>.</param>
/// <param name="level">The lowest level that is logged.</param>
/// <param name="write">Takes the records.</param>
/// <param name="category">The library that logs; null for Holdfast's own events.</param>
internal sealed class NodeLog(string source, LogLevel level, Action<LogRecord> write, string? category = null) : ILogger
{
    /// <summary>Gives the number of lines that the process has dropped.</summary>
    public Func<long> DroppedLines { get; init; } = static () => 0;

    /// <summary>Sends the messages of a library, such as Kestrel, to the same output.</summary>
    public ILoggerProvider CreateProvider() => new Provider(name => new NodeLog(source, level, write, name));

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => logLevel >= level && logLevel != LogLevel.None;

    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    /// <inheritdoc/>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            write(new LogRecord(DateTimeOffset.UtcNow, logLevel, eventId, source, formatter(state, exception))
            {
                Category = category,
                Fields = state as IEnumerable<KeyValuePair<string, object?>> ?? [],
                Exception = exception,
            });
        }
    }

    private sealed class Provider(Func<string, ILogger> create) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => create(categoryName);

        public void Dispose()
        {
            // The output belongs to the process.
        }
    }
}
