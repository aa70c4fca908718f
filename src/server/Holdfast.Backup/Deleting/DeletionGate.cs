using System.Buffers;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Keeping;
using Holdfast.Primitives;

namespace Holdfast.Backup.Deleting;

/// <summary>
/// Holds a front end's flushes and deletions by prefix until the node that takes the backups releases them (docs/adr/0054). Thread-safe.
/// </summary>
public sealed class DeletionGate
{
    /// <summary>The error for a deletion whose client's timeout ends first.</summary>
    public const string TimeoutDetail = "nothing was deleted, because the backups don't have the latest writes yet; retry later";

    private const byte Wait = 0;
    private const byte Proceed = 1;

    /// <summary>One native connection can send any number of deletions. Those without a timeout come one per connection.</summary>
    private const int MaxWaiting = 2_048;

    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Ends the wait even if the backups keep moving to other nodes, each of which starts its own limit.</summary>
    private static readonly TimeSpan MaxWait = 1.5 * HeldDeletions.MaxWait;

    private readonly IBackupCluster _cluster;
    private readonly ClusterCalls _calls;
    private readonly BackupSupervisor? _supervisor;
    private readonly TimeProvider _clock;
    private readonly CancellationToken _stopping;
    private int _waiting;

    internal DeletionGate(IBackupCluster cluster, BackupSupervisor? supervisor, TimeProvider clock, CancellationToken stopping) =>
        (_cluster, _calls, _supervisor, _clock, _stopping) = (cluster, new ClusterCalls(cluster, clock), supervisor, clock, stopping);

    /// <summary>
    /// Returns true when the deletion may be sent, and false if the timeout ends first or too many wait. The task is complete at once if
    /// the cluster takes no backups, and is cancelled if the node stops.
    /// </summary>
    /// <param name="deletion">The deletion.</param>
    /// <param name="timeoutMs">The client's timeout; zero if it has none.</param>
    public Task<bool> WaitAsync(PlannedDeletion deletion, uint timeoutMs = 0)
    {
        ClusterView view = _cluster.View;

        // A proxy's own backup location doesn't mean that the nodes have one.
        bool isBackedUp = view.Partitions.Count > 0 && ((_supervisor is not null && view.Self is not null) || view.Backup is not null);
        if (!isBackedUp || IsPaused(view))
        {
            return Task.FromResult(true);
        }

        if (Interlocked.Increment(ref _waiting) > MaxWaiting && timeoutMs > 0)
        {
            Interlocked.Decrement(ref _waiting);
            return Task.FromResult(false);
        }

        return Task.Run(() => PollAsync(deletion, timeoutMs), _stopping);
    }

    /// <summary>Replies to another node's broadcast if this node takes the backups. Returns false if it announces no deletion.</summary>
    public bool TryServe(ReadOnlySpan<byte> broadcast, IBufferWriter<byte> reply)
    {
        if (PlannedDeletion.Decode(broadcast) is not { } deletion)
        {
            return false;
        }

        if (_supervisor?.Keeper is { } keeper)
        {
            reply.Write([keeper.HoldAsync(deletion).IsCompleted ? Proceed : Wait]);
        }

        return true;
    }

    private static bool IsPaused(ClusterView view) => BackupSchedule.Parse(view.Backups).IsPaused;

    private async Task<bool> PollAsync(PlannedDeletion deletion, uint timeoutMs)
    {
        long began = _clock.GetTimestamp();
        try
        {
            while (!await IsReleasedAsync(deletion, _clock.GetElapsedTime(began)) && _clock.GetElapsedTime(began) < MaxWait)
            {
                // The reply must reach the client before it gives up.
                if (timeoutMs > 0 && _clock.GetElapsedTime(began).TotalMilliseconds >= 0.75 * timeoutMs)
                {
                    return false;
                }
            }

            return true;
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <summary>Polls once. If the deletion has to wait, this takes until the next poll is due.</summary>
    private async Task<bool> IsReleasedAsync(PlannedDeletion deletion, TimeSpan waited)
    {
        if (_supervisor?.Keeper is { } keeper)
        {
            Task release = keeper.HoldAsync(deletion);
            await Task.WhenAny(release, Task.Delay(MaxPollInterval, _clock, _stopping));
            _stopping.ThrowIfCancellationRequested();
            return release.IsCompleted;
        }

        byte[] replies = await BroadcastAsync(deletion);
        if (replies.Length > 0 ? replies.Contains(Proceed) : !ExpectsKeeper(_cluster.View))
        {
            return true;
        }

        // Most deletions are released within a few round trips.
        await Task.Delay(waited / 4 < MaxPollInterval ? waited / 4 : MaxPollInterval, _clock, _stopping);
        return false;
    }

    /// <summary>Whether a missing reply means that the backups are moving to another node.</summary>
    private static bool ExpectsKeeper(ClusterView view) =>
        !IsPaused(view) && !view.Problems.Any(static problem => problem.Code == "backup-failing");

    private async Task<byte[]> BroadcastAsync(PlannedDeletion deletion)
    {
        try
        {
            byte[] answer = await _calls.AskAsync(new Request { Operation = Operation.Broadcast, Value = deletion.Encode() }, _stopping);
            return ClusterCalls.ReplyOf(answer).Payload.ToArray();
        }
        catch (BackupRefusedException)
        {
            return [];
        }
    }
}
