using Holdfast.Backup;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Log events: backups. An ID and its name never change, and are never reused.</summary>
internal static partial class BackupEvents
{
    [LoggerMessage(6000, LogLevel.Error, "{Activity} failed, and will be retried: {Reason}")]
    public static partial void BackupFailed(this ILogger log, string activity, string reason, Exception? exception);

    [LoggerMessage(6001, LogLevel.Warning, "backing up the changes failed, and will be retried: {Reason}; taking a new full backup")]
    public static partial void BackupChangesLost(this ILogger log, string reason);

    [LoggerMessage(6002, LogLevel.Information, "restore started: {Detail}")]
    public static partial void RestoreStarted(this ILogger log, string detail);

    [LoggerMessage(6003, LogLevel.Information, "restore finished: {Detail}")]
    public static partial void RestoreFinished(this ILogger log, string detail);

    [LoggerMessage(6004, LogLevel.Error, "restore failed, and may be incomplete: {Reason}")]
    public static partial void RestoreFailed(this ILogger log, string reason);

    [LoggerMessage(6005, LogLevel.Warning,
        "the change history overflowed, so the backup copied all keys of these partitions: {Partitions}")]
    public static partial void BackupPartitionsCopied(this ILogger log, string partitions);

    [LoggerMessage(6006, LogLevel.Error, "the standby gets no changes from its primary: {Reason}")]
    public static partial void StandbyFailed(this ILogger log, string reason, Exception? exception);

    [LoggerMessage(6007, LogLevel.Information, "standby: {Detail}")]
    public static partial void StandbyChanged(this ILogger log, string detail);

    /// <summary>Logs what the backup service reports.</summary>
    public static void Report(this ILogger log, BackupNotice notice)
    {
        switch (notice.Kind)
        {
            case BackupNoticeKind.RestoreStarted:
                log.RestoreStarted(notice.Detail);
                break;
            case BackupNoticeKind.RestoreFinished:
                log.RestoreFinished(notice.Detail);
                break;
            case BackupNoticeKind.RestoreFailed:
                log.RestoreFailed(notice.Detail);
                break;
            case BackupNoticeKind.ChangesLost:
                log.BackupChangesLost(notice.Detail);
                break;
            case BackupNoticeKind.PartitionsCopied:
                log.BackupPartitionsCopied(notice.Detail);
                break;
            case BackupNoticeKind.StandbyFailed:
                log.StandbyFailed(notice.Detail, notice.Unexpected);
                break;
            case BackupNoticeKind.StandbyChanged:
                log.StandbyChanged(notice.Detail);
                break;
            default:
                log.BackupFailed(notice.Activity, notice.Detail, notice.Unexpected);
                break;
        }
    }
}
