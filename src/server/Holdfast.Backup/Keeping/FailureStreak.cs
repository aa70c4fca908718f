using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Keeping;

/// <summary>
/// The consecutive failures of one activity. Only a success of the same activity ends them: a problem that came and went with each retry
/// would never fire an alert. One caller.
/// </summary>
/// <param name="activity">What fails, for the log.</param>
/// <param name="log">The node's log.</param>
internal sealed class FailureStreak(string activity, Action<BackupNotice> log)
{
    /// <summary>The number of failures since the last success.</summary>
    public int Count { get; private set; }

    /// <summary>The cause of the last failure; null after a success.</summary>
    public string? Cause { get; private set; }

    /// <summary>Records a success.</summary>
    public void Reset() => (Count, Cause) = (0, null);

    /// <summary>Records a failure, and logs it unless the last one had the same cause.</summary>
    public void Add(Exception failure)
    {
        bool isExpected = failure is BackupStoreException or BackupRefusedException or DamagedBackupException or NoBackupException;
        string cause = isExpected ? failure.Message : $"unexpected {failure.GetType().Name}: {failure.Message}";
        if (cause != Cause)
        {
            log(new BackupNotice(BackupNoticeKind.Failed, cause) { Activity = activity, Unexpected = isExpected ? null : failure });
        }

        (Count, Cause) = (Count + 1, cause);
    }

    /// <summary>Runs the activity and records how it ended. Returns whether it succeeded.</summary>
    public async Task<bool> TryAsync(Func<Task> work, CancellationToken cancellation)
    {
        try
        {
            await work();
            Reset();
            return true;
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            Add(failure);
            return false;
        }
    }
}
