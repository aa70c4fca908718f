using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Logs the first of many similar lines, and adds to the next one how many were skipped. Thread-safe.</summary>
/// <param name="log">The log. At the debug level, it gets all lines.</param>
/// <param name="time">The clock.</param>
internal sealed class ThrottledLog(ILogger log, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (long Timestamp, int Logged, int Skipped)> _kinds = [];

    /// <summary>The logger for one line; null if its kind has had its lines in the interval. Kinds must come from a short list.</summary>
    public ILogger? Admit(string kind, TimeSpan interval, int lines = 1)
    {
        if (log.IsEnabled(LogLevel.Debug))
        {
            return log;
        }

        lock (_lock)
        {
            bool isInInterval = _kinds.TryGetValue(kind, out (long Timestamp, int Logged, int Skipped) last)
                && time.GetElapsedTime(last.Timestamp) < interval;
            bool isSkipped = isInInterval && last.Logged >= lines;
            _kinds[kind] = isSkipped ? last with { Skipped = last.Skipped + 1 }
                : isInInterval ? last with { Logged = last.Logged + 1 }
                : (time.GetTimestamp(), 1, 0);
            return isSkipped ? null : last.Skipped == 0 ? log : new WithSuppressed(log, last.Skipped);
        }
    }

    private sealed class WithSuppressed(ILogger inner, int count) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            KeyValuePair<string, object?>[] fields =
                [.. state as IEnumerable<KeyValuePair<string, object?>> ?? [], new("Suppressed", count)];
            string message = $"{formatter(state, exception)} ({count} similar messages suppressed)";
            inner.Log(logLevel, eventId, fields, exception, (_, _) => message);
        }
    }
}
