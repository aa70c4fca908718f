using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Deleting;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;

namespace Holdfast.Backup.Keeping;

/// <summary>
/// Backs the cluster up by its schedule, while this node is the one to do so. Copies, checks, retention and sampling run beside the steps
/// that write the changes, so none of them delays a step. Every failure is reported and retried.
/// </summary>
internal sealed class BackupKeeper : IAsyncDisposable
{
    /// <summary>Fewer bytes of changes than this don't cause a new copy.</summary>
    private const long MinChangedBytes = 256L << 20;

    /// <summary>A restore holds all manifests of a chain in memory, so their number is limited in proportion to the data.</summary>
    private const int MinParts = 10_000;
    private const int CopyBytesPerPart = 16 << 10;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MinEarlyStepInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MinDamageReport = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetentionInterval = TimeSpan.FromHours(1);

    private readonly IBackupCluster _cluster;
    private readonly IBackupStore _store;
    private readonly Func<BackupSchedule> _schedule;
    private readonly TimeProvider _clock;
    private readonly Action<BackupNotice> _log;
    private readonly MomentSampler _sampler;
    private readonly HistoryGauge _gauge;
    private readonly HeldDeletions _deletions;
    private readonly BackupWork _work;
    private readonly FailureStreak _steps;
    private readonly FailureStreak _copies;
    private readonly FailureStreak _listings;
    private readonly FailureStreak _checks;
    private readonly FailureStreak _damage;
    private readonly FailureStreak _cleanups;
    private ChainAudit? _audit;
    private Task _cleaning = Task.CompletedTask;
    private long _copiedPairs;
    private long? _stepped;
    private long? _steppedEarly;
    private long? _damaged;
    private long? _cleaned;
    private bool _hasResumed;
    private bool _hasOverflowed;
    private bool _followsGauge = true;
    private volatile bool _isStepRequested;
    private volatile TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates a keeper, which does nothing before <see cref="RunAsync"/>.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="store">Where backups go.</param>
    /// <param name="schedule">The schedule as it is now.</param>
    /// <param name="clock">The time.</param>
    /// <param name="log">The node's log.</param>
    public BackupKeeper(
        IBackupCluster cluster, IBackupStore store, Func<BackupSchedule> schedule, TimeProvider clock, Action<BackupNotice> log)
    {
        (_cluster, _store, _schedule, _clock, _log) = (cluster, store, schedule, clock, log);
        _sampler = new MomentSampler(new ClusterCalls(cluster, clock), clock);
        _gauge = new HistoryGauge(new ClusterCalls(cluster, clock), clock);
        _deletions = new HeldDeletions(new ClusterCalls(cluster, clock), clock, () => _wake.TrySetResult());
        _work = new BackupWork(cluster, store, clock) { Sampler = _sampler, Releases = _deletions.ReleasesLike, OnPart = OnPart };
        _steps = new FailureStreak("the backup", log);
        _copies = new FailureStreak("the full backup", log);
        _listings = new FailureStreak("listing the backup's files", log);
        _checks = new FailureStreak("verifying the backup", log);
        _damage = new FailureStreak("verifying the backup", log);
        _cleanups = new FailureStreak("deleting old backups", log);
        Status = new BackupStatus { Progressed = clock.GetUtcNow() };
    }

    /// <summary>Any thread may read it.</summary>
    private BackupStatus Status { get; set; }

    /// <summary>One failed copy or check isn't a problem yet while an earlier copy can be restored.</summary>
    private string? Problem => _steps.Cause ?? _listings.Cause
        ?? (_copies.Count > 1 || !_work.IsRestorable ? _copies.Cause : null)
        ?? (_checks.Count > 1 || !_work.IsRestorable ? _checks.Cause : null)
        ?? (_damage.Cause is { } damage ? $"{damage}; a new full backup replaces the damaged one" : null);

    private bool IsFailing => _steps.Count + _copies.Count > 0;

    /// <summary>How the backups stand. Thread-safe.</summary>
    public BackupView Describe() =>
        (Status with { Problem = Status.Problem ?? _deletions.Problem }).Describe(_clock.GetUtcNow(), _schedule());

    /// <summary>Completes when a deletion may go ahead: its restore point is safe, or backups are paused or failing. Thread-safe.</summary>
    public Task HoldAsync(PlannedDeletion deletion)
    {
        if (Describe() is { IsPaused: false, Problem: null })
        {
            return _deletions.HoldAsync(deletion);
        }

        _deletions.ReleaseAll();
        return Task.CompletedTask;
    }

    /// <summary>Has the changes written now, ahead of the schedule. Thread-safe.</summary>
    public void RequestStep() => _isStepRequested = true;

    /// <summary>Works until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        Func<Task>[] loops =
        [
            () => _sampler.RunAsync(() => _schedule().IsPaused, cancellation),
            () => _gauge.RunAsync(() => _schedule().IsPaused, cancellation),
        ];
        Task[] running = [.. loops.Select(static start => start())];
        while (true)
        {
            _wake = _wake.Task.IsCompleted ? new(TaskCreationOptions.RunContinuationsAsynchronously) : _wake;
            for (int i = 0; i < loops.Length; i++)
            {
                if (running[i].Exception?.InnerException is { } failure)
                {
                    _steps.Add(failure);
                    running[i] = loops[i]();
                }
            }

            if (_schedule().IsPaused)
            {
                Status = Status with { Progressed = _clock.GetUtcNow() };
            }
            else
            {
                await WorkAsync(cancellation);
                Status = Status with { Problem = Problem };
            }

            await Task.WhenAny(_wake.Task, Task.Delay(PollInterval, _clock, cancellation));
            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await EndAuditAsync();
        await _work.DisposeAsync();
    }

    private async Task WorkAsync(CancellationToken cancellation)
    {
        await AuditAsync(cancellation);
        bool hasNewCopy = _work.HasCopyEnded && await _copies.TryAsync(_work.FinishCopyAsync, cancellation);
        bool isDue = hasNewCopy || IsStepDue();
        if (isDue || (_followsGauge && !IsFailing && _gauge.IsHigh))
        {
            (_stepped, _isStepRequested, _hasOverflowed) = (_clock.GetTimestamp(), false, false);
            _gauge.Reset();
            await _steps.TryAsync(() => _deletions.StepAsync(() => StepAsync(cancellation), cancellation), cancellation);

            // If even an early step comes too late, more of them would only copy the same keys more often.
            _followsGauge = isDue || !_hasOverflowed;
            await AuditAsync(cancellation);
        }
    }

    private bool IsStepDue()
    {
        TimeSpan every = _schedule().Every;
        if (HasPassed(_steppedEarly, MinEarlyStepInterval) && _sampler.TakeHasSeenDeletion())
        {
            // Its restore point is wanted at once, and a large deletion soon overflows the history.
            _steppedEarly = _clock.GetTimestamp();
            return true;
        }

        // No step can release a deletion before the full backup has ended.
        bool canRelease = _deletions.AreWaiting && (_work.IsRestorable || !_work.IsCopying);

        // After a small deletion, a bulk load could push the earlier writes out of the history.
        if (Problem is null && (canRelease || (_deletions.HasReleasedSmall && HasPassed(_stepped, MinEarlyStepInterval))))
        {
            return true;
        }

        bool needsRetry = IsFailing || _listings.Count + _checks.Count + _damage.Count > 0;
        return (_isStepRequested && !IsFailing) || HasPassed(_stepped, needsRetry && RetryInterval < every ? RetryInterval : every);
    }

    /// <summary>Returns the moment that can be restored afterwards; null if a full backup is needed first.</summary>
    private async Task<Moment?> StepAsync(CancellationToken cancellation)
    {
        if (!_hasResumed)
        {
            if (await _work.ResumeAsync(cancellation) is { } damage)
            {
                ReportDamage(damage);
            }

            _hasResumed = true;
            Status = Status with { GapSince = _work.Copy is null ? _work.Until : null };
        }

        try
        {
            await _work.StepAsync(cancellation);
        }
        catch (ChangesLostException lost)
        {
            _log(new BackupNotice(BackupNoticeKind.ChangesLost, lost.Message));
            Status = Status with { GapSince = Status.GapSince ?? _clock.GetUtcNow() };
            _hasOverflowed = true;
        }

        DateTimeOffset now = _clock.GetUtcNow();
        if (_work.IsRestorable)
        {
            Status = Status with { GapSince = null };
            await (_audit?.CopyId == _work.CopyId ? Task.CompletedTask : EndAuditAsync());
            _audit ??= new ChainAudit(_cluster, _store, _clock, _work.CopyId!);
            _audit.Confirm(_work.Reached!);
        }
        else if (_work.Progress.Pairs != _copiedPairs)
        {
            // The first copy of a large cluster takes hours.
            _copiedPairs = _work.Progress.Pairs;
            Status = Status with { Progressed = now };
        }

        await StartDueWorkAsync(now, cancellation);
        return _work.IsRestorable ? _work.Reached : null;
    }

    private void OnPart(string name, BackupManifest part)
    {
        if (_audit is { } audit && audit.CopyId == _work.CopyId)
        {
            audit.Add(name, part);
        }

        if (part.WholePartitions is { } partitions)
        {
            _hasOverflowed = true;
            _log(new BackupNotice(BackupNoticeKind.PartitionsCopied, string.Join(", ", partitions)));
        }
    }

    /// <summary>The status shows only times that the audit has confirmed.</summary>
    private async Task AuditAsync(CancellationToken cancellation)
    {
        _audit?.StartDueWork();
        if (_audit is { HasListingEnded: true } listed)
        {
            await _listings.TryAsync(() => FinishAuditWorkAsync(listed.FinishListingAsync), cancellation);
        }

        if (_audit is { HasReadingEnded: true } read)
        {
            await _checks.TryAsync(() => FinishAuditWorkAsync(read.FinishReadingAsync), cancellation);
        }

        if (_audit is { Until: { } until } audit)
        {
            DateTimeOffset progressed = until == Status.Until ? Status.Progressed : _clock.GetUtcNow();
            Status = Status with { Until = until, Checked = audit.Checked ?? Status.Checked, Progressed = progressed };

            // A small backup is replaced faster than the nodes learn of the problem.
            if (audit.Checked is not null && HasPassed(_damaged, MinDamageReport))
            {
                _damage.Reset();
            }
        }
    }

    private async Task FinishAuditWorkAsync(Func<Task> finish)
    {
        try
        {
            await finish();
        }
        catch (Exception damage) when (damage is DamagedBackupException or NoBackupException)
        {
            if (_audit!.CopyId == _work.CopyId)
            {
                _work.GiveUpCopy();
            }

            await EndAuditAsync();
            ReportDamage(damage);
        }
    }

    private void ReportDamage(Exception damage)
    {
        _damage.Add(damage);
        _damaged = _clock.GetTimestamp();
        Status = Status with { Until = null };

        // The first repair starts at once. A location that keeps losing files gets a copy only with each retry.
        _isStepRequested |= _damage.Count == 1;
    }

    private async Task EndAuditAsync()
    {
        if (_audit is { } audit)
        {
            _audit = null;
            await audit.DisposeAsync();
        }
    }

    private async Task StartDueWorkAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        BackupSchedule schedule = _schedule();
        if (!_work.IsCopying && (_work.Copy is not { } copy || now - copy.Time >= schedule.CopyEvery
            || _work.ChangedBytes > Math.Max(copy.Bytes, MinChangedBytes)
            || (_work.IsRestorable && _audit?.Parts > Math.Max(copy.Bytes / CopyBytesPerPart, MinParts))))
        {
            await _work.BeginCopyAsync(cancellation);
        }

        if (_cleaning.IsCompleted && HasPassed(_cleaned, RetentionInterval))
        {
            _cleaned = _clock.GetTimestamp();
            _cleaning =
                _cleanups.TryAsync(() => Retention.RunAsync(_store, _cluster.View.Id!, now - schedule.Keep, cancellation), cancellation);
        }
    }

    private bool HasPassed(long? since, TimeSpan interval) => since is not { } start || _clock.GetElapsedTime(start) >= interval;
}
