namespace Holdfast.Backup;

/// <summary>The kind of event that a <see cref="BackupNotice"/> reports.</summary>
public enum BackupNoticeKind
{
    /// <summary>A scheduled activity failed, and will be retried.</summary>
    Failed,

    /// <summary>Changes left the history before they were backed up, so a new full backup is needed.</summary>
    ChangesLost,

    /// <summary>Changes left the history of some partitions before they were backed up, so those were copied whole.</summary>
    PartitionsCopied,

    /// <summary>A restore is about to change the cluster.</summary>
    RestoreStarted,

    /// <summary>A restore is complete.</summary>
    RestoreFinished,

    /// <summary>A restore failed after it had started to change the cluster.</summary>
    RestoreFailed,

    /// <summary>A standby can't follow its primary, and will retry.</summary>
    StandbyFailed,

    /// <summary>A standby has begun or ended a full copy, or the role of the cluster has changed.</summary>
    StandbyChanged,
}

/// <summary>Something that the backup service reports to the node's log.</summary>
/// <param name="Kind">What happened.</param>
/// <param name="Detail">The cause of a failure, or the description of a restore.</param>
public sealed record BackupNotice(BackupNoticeKind Kind, string Detail)
{
    /// <summary>The scheduled activity that failed.</summary>
    public string Activity { get; init; } = "";

    /// <summary>The exception, if it indicates a bug.</summary>
    public Exception? Unexpected { get; init; }
}
