using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Keeping;

/// <summary>
/// Runs a <see cref="BackupKeeper"/> while this node leads the system group, and publishes its status from outside, so that a keeper that
/// hangs or crashes is noticed. While another node leads, it reports a problem if that one takes no backups.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="store">Where backups go.</param>
/// <param name="clock">The time.</param>
/// <param name="log">The node's log.</param>
/// <param name="publish">Receives the status each second; null when this node has nothing to report.</param>
internal sealed class BackupSupervisor(
    IBackupCluster cluster, IBackupStore store, TimeProvider clock, Action<BackupNotice> log, Action<BackupView?> publish)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Longer than an election and the new leader's first report take.</summary>
    private static readonly TimeSpan MaxUnattended = TimeSpan.FromSeconds(20);

    private readonly FailureStreak _crashes = new("the backup", log);
    private volatile BackupKeeper? _keeper;

    /// <summary>The keeper; null while another node takes the backups.</summary>
    public BackupKeeper? Keeper => _keeper;

    private BackupSchedule Schedule => BackupSchedule.Parse(cluster.View.Backups);

    private bool IsLeader =>
        cluster.View is { Id: not null, WaitingFor: null, Partitions.Count: > 0, Self: { } self } view && view.System.Leader == self;

    /// <summary>Works until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        long attended = clock.GetTimestamp();
        while (true)
        {
            await Task.Delay(PollInterval, clock, cancellation);
            if (IsLeader && !await _crashes.TryAsync(() => KeepAsync(cancellation), cancellation))
            {
                publish(new BackupView(null, null) { Problem = _crashes.Cause });
                continue;
            }

            ClusterView view = cluster.View;
            attended = view.Backup is not null || view.Self is null || view.Id is null ? clock.GetTimestamp() : attended;
            bool isUnattended = clock.GetElapsedTime(attended) >= MaxUnattended;
            publish(isUnattended ? new BackupView(null, null) { IsStandby = true, Problem = WhyUnattended(view) } : null);
        }
    }

    private static string WhyUnattended(ClusterView view) => view.System.Leader is not { } leader ? "the system group has no leader"
        : leader == view.Self ? $"the node is waiting for {view.WaitingFor}"
        : $"node {leader} leads the system group but has no backup location; start it with --backups";

    private async Task KeepAsync(CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var keeper = new BackupKeeper(cluster, store, () => Schedule, clock, log);
        Task keeping = Task.Run(() => keeper.RunAsync(ending.Token), CancellationToken.None);
        _keeper = keeper;
        try
        {
            while (IsLeader && !keeping.IsCompleted)
            {
                // After a crash the problem stays until the new keeper has a backup.
                BackupView view = keeper.Describe();
                publish(view.Until is null ? view with { Problem = view.Problem ?? _crashes.Cause } : view);
                await Task.WhenAny(keeping, Task.Delay(PollInterval, clock, cancellation));
                cancellation.ThrowIfCancellationRequested();
            }

            await (keeping.IsCompleted ? keeping : Task.CompletedTask);
        }
        finally
        {
            _keeper = null;
            await ending.CancelAsync();
            await Task.WhenAny(keeping);
        }
    }
}
