using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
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

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MinEarlyStepInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CopyProbeInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetentionInterval = TimeSpan.FromHours(1);

    private readonly IBackupCluster _cluster;
    private readonly IBackupStore _store;
    private readonly Func<BackupSchedule> _schedule;
    private readonly TimeProvider _clock;
    private readonly MomentSampler _sampler;
    private readonly BackupWork _work;
    private readonly FailureStreak _steps;
    private readonly FailureStreak _losses;
    private readonly FailureStreak _copies;
    private readonly FailureStreak _checks;
    private readonly FailureStreak _cleanups;
    private Task? _checking;
    private Task _cleaning = Task.CompletedTask;
    private string? _checkedCopy;
    private long _copiedPairs;
    private long? _stepped;
    private long? _steppedEarly;
    private long? _probed;
    private long? _cleaned;
    private bool _hasResumed;
    private volatile bool _isStepRequested;

    /// <summary>Creates a keeper, which does nothing before <see cref="RunAsync"/>.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="store">Where backups go.</param>
    /// <param name="schedule">The schedule as it is now.</param>
    /// <param name="clock">The time.</param>
    /// <param name="log">The node's log.</param>
    public BackupKeeper(
        IBackupCluster cluster, IBackupStore store, Func<BackupSchedule> schedule, TimeProvider clock, Action<BackupNotice> log)
    {
        (_cluster, _store, _schedule, _clock) = (cluster, store, schedule, clock);
        _sampler = new MomentSampler(new ClusterCalls(cluster, clock), clock);
        _work = new BackupWork(cluster, store, clock) { Sampler = _sampler };
        _steps = new FailureStreak("the backup", log);
        _losses = new FailureStreak("backing up the changes", notice => log(notice with { Kind = BackupNoticeKind.ChangesLost }));
        _copies = new FailureStreak("the full backup", log);
        _checks = new FailureStreak("verifying the backup", log);
        _cleanups = new FailureStreak("deleting old backups", log);
        Status = new BackupStatus { Progressed = clock.GetUtcNow() };
    }

    /// <summary>How the backups stand. Any thread may read it.</summary>
    public BackupStatus Status { get; private set; }

    /// <summary>
    /// One failed copy or check isn't a problem yet while an earlier copy can be restored. A restore causes one loss of changes.
    /// </summary>
    private string? Problem => _steps.Cause
        ?? (_copies.Count > 1 || !_work.IsRestorable ? _copies.Cause : null)
        ?? (_checks.Count > 1 || !_work.IsRestorable ? _checks.Cause : null)
        ?? (_losses.Count > 1 ? _losses.Cause : null);

    /// <summary>Has the changes written now, ahead of the schedule. Thread-safe.</summary>
    public void RequestStep() => _isStepRequested = true;

    /// <summary>Works until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        Task sampling = _sampler.RunAsync(() => _schedule().IsPaused, cancellation);
        while (true)
        {
            if (sampling.Exception?.InnerException is { } failure)
            {
                _steps.Add(failure);
                sampling = _sampler.RunAsync(() => _schedule().IsPaused, cancellation);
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

            await Task.Delay(PollInterval, _clock, cancellation);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _work.DisposeAsync();

    private async Task WorkAsync(CancellationToken cancellation)
    {
        bool hasNewCopy = _work.HasCopyEnded && await _copies.TryAsync(_work.FinishCopyAsync, cancellation);
        if (_checking is { IsCompleted: true } check)
        {
            _checking = null;
            await _checks.TryAsync(() => FinishCheckAsync(check), cancellation);
        }

        if (hasNewCopy || IsStepDue())
        {
            (_stepped, _isStepRequested) = (_clock.GetTimestamp(), false);
            await _steps.TryAsync(() => StepAsync(cancellation), cancellation);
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

        bool isFailing = _steps.Count + _copies.Count + _checks.Count > 0;
        return (_isStepRequested && !isFailing) || HasPassed(_stepped, isFailing && RetryInterval < every ? RetryInterval : every);
    }

    private async Task StepAsync(CancellationToken cancellation)
    {
        if (!_hasResumed)
        {
            await _work.ResumeAsync(cancellation);
            _hasResumed = true;
        }

        long written = _work.ChangedBytes;
        try
        {
            await _work.StepAsync(cancellation);
        }
        catch (ChangesLostException lost)
        {
            _losses.Add(lost);
        }

        await ProbeCopyAsync(mayHaveWritten: _work.ChangedBytes != written || _steps.Count > 0, cancellation);
        DateTimeOffset now = _clock.GetUtcNow();
        if (_work.IsRestorable)
        {
            _losses.Reset();
            Status = Status with { Until = _work.Until, Progressed = now };
        }
        else if (_work.Progress.Pairs != _copiedPairs)
        {
            // The first copy of a large cluster takes hours.
            _copiedPairs = _work.Progress.Pairs;
            Status = Status with { Progressed = now };
        }

        await StartDueWorkAsync(now, cancellation);
    }

    /// <summary>
    /// Changes are worthless without their copy, which a lifecycle rule or a replaced volume may have removed. It is looked for after each
    /// write: a part that went to a briefly unmounted folder would otherwise leave a gap that nothing notices.
    /// </summary>
    private async Task ProbeCopyAsync(bool mayHaveWritten, CancellationToken cancellation)
    {
        bool isReadDue = HasPassed(_probed, CopyProbeInterval);
        if (_work.CopyId is not { } copy || !(isReadDue || mayHaveWritten))
        {
            return;
        }

        string name = BackupNames.Manifest(_cluster.View.Id!, copy, BackupKind.Pairs);

        // The manifest of a large copy is large too, so between reads it is only listed.
        bool isThere = isReadDue
            ? await ManifestFiles.TryReadAsync(_store, name, cancellation) is not null
            : await ManifestFiles.EnumerateAsync(_store, _cluster.View.Id!, BackupKind.Pairs, BackupNames.TimeOf(name), cancellation)
                .AnyAsync(part => part.Id == copy, cancellation);
        if (!isThere)
        {
            _work.GiveUpCopy();
            _copies.Add(new DamagedBackupException(name, "the file is missing or damaged"));
        }

        _probed = isReadDue ? _clock.GetTimestamp() : _probed;
    }

    private async Task StartDueWorkAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        BackupSchedule schedule = _schedule();
        if (!_work.IsCopying && (_work.Copy is not { } copy || now - copy.Time >= schedule.CopyEvery
            || _work.ChangedBytes > Math.Max(copy.Bytes, MinChangedBytes)))
        {
            await _work.BeginCopyAsync(cancellation);
        }

        if (_checking is null && _work.IsRestorable && _checkedCopy != _work.CopyId)
        {
            _checkedCopy = _work.CopyId;
            _checking = _work.CheckAsync(keys: null, cancellation);
        }

        if (_cleaning.IsCompleted && HasPassed(_cleaned, RetentionInterval))
        {
            _cleaned = _clock.GetTimestamp();
            _cleaning =
                _cleanups.TryAsync(() => Retention.RunAsync(_store, _cluster.View.Id!, now - schedule.Keep, cancellation), cancellation);
        }
    }

    private async Task FinishCheckAsync(Task check)
    {
        // A check that fails is repeated.
        string? copy = _checkedCopy;
        _checkedCopy = null;
        try
        {
            await check;
        }
        catch (Exception failure) when (failure is DamagedBackupException or Restoring.NoBackupException)
        {
            _work.GiveUpCopy();
            throw;
        }

        _checkedCopy = copy;
        Status = Status with { Checked = _clock.GetUtcNow() };
    }

    private bool HasPassed(long? since, TimeSpan interval) => since is not { } start || _clock.GetElapsedTime(start) >= interval;
}
