using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Log events: starting and stopping. An ID and its name never change, and are never reused.</summary>
internal static partial class ProcessEvents
{
    public const int StartFailedId = 1007;

    [LoggerMessage(1000, LogLevel.Information, "started with the data in {Directory}: {Recovery}")]
    public static partial void Started(this ILogger log, string directory, string recovery);

    [LoggerMessage(1001, LogLevel.Information, "ready")]
    public static partial void Ready(this ILogger log);

    [LoggerMessage(1002, LogLevel.Information, "waiting for {WaitingFor}")]
    public static partial void Waiting(this ILogger log, string waitingFor);

    [LoggerMessage(1003, LogLevel.Information, "waiting to join the cluster through {Peers} ({Reason})")]
    public static partial void WaitingToJoin(this ILogger log, string peers, string reason);

    [LoggerMessage(1004, LogLevel.Information, "stopping: finishing requests in flight and transferring leadership")]
    public static partial void Stopping(this ILogger log);

    [LoggerMessage(1005, LogLevel.Information, "stopped")]
    public static partial void Stopped(this ILogger log);

    [LoggerMessage(1006, LogLevel.Warning, "{Reason}")]
    public static partial void Removed(this ILogger log, string reason);

    [LoggerMessage(StartFailedId, LogLevel.Critical, "{Reason}")]
    public static partial void StartFailed(this ILogger log, string reason);

    [LoggerMessage(1008, LogLevel.Critical, "{Reason}")]
    public static partial void Failed(this ILogger log, string reason);

    [LoggerMessage(1009, LogLevel.Critical, "stopping because of an internal error, please report it")]
    public static partial void Crashed(this ILogger log, Exception? exception);

    [LoggerMessage(1010, LogLevel.Warning,
        "dropped log lines because standard error was not read fast enough or could not be written: {Count}")]
    public static partial void LogLinesDropped(this ILogger log, long count);

    [LoggerMessage(1011, LogLevel.Warning, "can't reach the service manager at {Address} (NOTIFY_SOCKET): {Reason}")]
    public static partial void ServiceManagerUnreachable(this ILogger log, string address, string reason);

    [LoggerMessage(1020, LogLevel.Information, "importing {File}; clients can connect when that is done")]
    public static partial void ImportStarted(this ILogger log, string file);

    [LoggerMessage(1021, LogLevel.Information, "imported {File}: {Summary}")]
    public static partial void ImportFinished(this ILogger log, string file, string summary);

    [LoggerMessage(1022, LogLevel.Error, "can't save {File}: {Reason}")]
    public static partial void DumpNotSaved(this ILogger log, string file, string reason);

    [LoggerMessage(1023, LogLevel.Warning,
        "skipped entry {Index} in the log of partition {Partition}, which an older version damaged; its write was never acknowledged")]
    public static partial void DamagedEntrySkipped(this ILogger log, uint partition, ulong index);

    [LoggerMessage(1024, LogLevel.Warning, "can't read the log of group {Group} for a follower, which gets a snapshot instead: {Reason}")]
    public static partial void LogUnreadable(this ILogger log, uint group, string reason);
}
