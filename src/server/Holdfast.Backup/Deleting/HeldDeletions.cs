using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Taking;
using Holdfast.Search;

namespace Holdfast.Backup.Deleting;

/// <summary>
/// The deletions that were announced to the node that takes the backups. One is released if the histories have room for it, or else by
/// the first restorable step that started after its announcement. Thread-safe.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="clock">The time.</param>
/// <param name="wake">Called when <see cref="AreWaiting"/> or <see cref="HasReleasedSmall"/> has become true.</param>
internal sealed class HeldDeletions(ClusterCalls calls, TimeProvider clock, Action wake)
{
    /// <summary>After this time, deletions go ahead without a backup, and that is a <see cref="Problem"/>.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    /// <summary>A step that starts this long after a release has seen the deletion.</summary>
    private static readonly TimeSpan MaxSendDelay = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<(BulkDeletionKind, string), List<Ticket>> _tickets = [];
    private readonly HashSet<Ticket> _unreleased = [];
    private HistoryMargin? _margin;
    private long _steps;
    private volatile string? _problem;
    private volatile bool _hasReleasedSmall;

    /// <summary>Why deletions no longer wait; null again after the next restorable step.</summary>
    public string? Problem => _problem;

    /// <summary>Whether a deletion was released since the last step started, and relies on the histories.</summary>
    public bool HasReleasedSmall => _hasReleasedSmall;

    /// <summary>Whether a deletion waits for a step.</summary>
    public bool AreWaiting
    {
        get
        {
            lock (_lock)
            {
                return _unreleased.Any(static ticket => ticket.NeedsStep);
            }
        }
    }

    /// <summary>Announces a deletion, or polls it again. The task completes when it is released.</summary>
    public Task HoldAsync(PlannedDeletion deletion)
    {
        lock (_lock)
        {
            if (_unreleased.Any(ticket => clock.GetElapsedTime(ticket.Announced) >= MaxWait))
            {
                _problem ??= string.Create(
                    CultureInfo.InvariantCulture,
                    $"the backups did not catch up within a minute, so a deletion at {clock.GetUtcNow():u} has no exact restore point");
                ReleaseAll();
                return Task.CompletedTask;
            }

            (BulkDeletionKind, string) key = KeyOf(deletion.Kind, deletion.Scope);
            List<Ticket> alike = _tickets.TryGetValue(key, out List<Ticket>? known) ? known : _tickets[key] = [];
            if (alike.FindLast(ticket => ticket.Requests.ContainsKey(deletion.Id)) is { } polled)
            {
                return polled.Done.Task;
            }

            Ticket joined = alike is [.., var last] && IsPartOf(deletion, last) ? last : Open(deletion, alike);
            joined.Requests[deletion.Id] = deletion.Partition;
            joined.AfterStep = _steps;
            return joined.Done.Task;
        }
    }

    /// <summary>Releases and forgets all deletions, because backups are paused or failing.</summary>
    public void ReleaseAll()
    {
        lock (_lock)
        {
            foreach (Ticket ticket in _unreleased)
            {
                ticket.Done.SetResult();
            }

            _unreleased.Clear();
            _tickets.Clear();
        }
    }

    /// <summary>Runs a step, which returns the moment that can then be restored, if any.</summary>
    public async Task StepAsync(Func<Task<Moment?>> step, CancellationToken cancellation)
    {
        long started = clock.GetTimestamp();
        long number;
        lock (_lock)
        {
            (number, _hasReleasedSmall) = (++_steps, false);
        }

        HistoryUse[] use = [.. (await calls.ReadHistoryUseAsync(cancellation)).Select(static one => one.Use)];
        Moment? saved = await step();
        lock (_lock)
        {
            _margin = saved is null ? null : new HistoryMargin(calls, saved.Positions, use);
            if (saved is not null)
            {
                _problem = null;
                foreach (Ticket ticket in _unreleased.Where(ticket => ticket.AfterStep < number).ToArray())
                {
                    Release(ticket, new DeletionRelease(saved.Positions, saved, saved.Definitions?.Indexes));
                }
            }

            foreach (((BulkDeletionKind, string) key, List<Ticket> alike) in _tickets)
            {
                alike.RemoveAll(ticket => ticket.Release is not null && clock.GetElapsedTime(ticket.Released, started) > MaxSendDelay);
                if (alike.Count == 0)
                {
                    _tickets.Remove(key);
                }
            }
        }
    }

    /// <summary>The recent releases of deletions like one that a partition reports, the oldest first.</summary>
    public IReadOnlyList<DeletionRelease> ReleasesLike(BulkDeletion report)
    {
        lock (_lock)
        {
            List<Ticket> alike = _tickets.GetValueOrDefault(KeyOf(report.Kind, report.Scope)) ?? [];
            return [.. alike.Select(static ticket => ticket.Release).OfType<DeletionRelease>()];
        }
    }

    private static (BulkDeletionKind, string) KeyOf(BulkDeletionKind kind, byte[] scope) => (kind, Encoding.Latin1.GetString(scope));

    /// <summary>Requests that get one restore point are released together. A second wait would split them into two points.</summary>
    private bool IsPartOf(PlannedDeletion deletion, Ticket ticket) =>
        deletion.Partition is not null && !ticket.Requests.ContainsValue(null) && !ticket.Requests.ContainsValue(deletion.Partition)
        && (ticket.Release is null || clock.GetElapsedTime(ticket.Released).TotalMilliseconds <= DeletionPoints.MaxSpreadMs);

    private Ticket Open(PlannedDeletion deletion, List<Ticket> alike)
    {
        var ticket = new Ticket(clock.GetTimestamp());
        alike.Add(ticket);
        _unreleased.Add(ticket);
        HistoryMargin? margin = _margin;
        _ = Task.Run(() => CheckAsync(ticket, deletion, margin));
        return ticket;
    }

    private async Task CheckAsync(Ticket ticket, PlannedDeletion deletion, HistoryMargin? margin)
    {
        ulong[]? positions = null;
        IndexCatalog? indexes = null;
        try
        {
            indexes = deletion.Kind == BulkDeletionKind.Clear ? null : await calls.ReadIndexesAsync(CancellationToken.None);
            positions = margin is null ? null : await margin.TryFitAsync(deletion, CancellationToken.None);
        }
        catch (BackupRefusedException)
        {
            // The step makes similar requests, and reports it if the cluster still refuses.
        }
        finally
        {
            lock (_lock)
            {
                ticket.NeedsStep = positions is null;
                if (positions is not null && _unreleased.Contains(ticket))
                {
                    _hasReleasedSmall = true;
                    Release(ticket, new DeletionRelease(positions, Saved: null, indexes));
                }
            }

            wake();
        }
    }

    private void Release(Ticket ticket, DeletionRelease release)
    {
        (ticket.Release, ticket.Released) = (release, clock.GetTimestamp());
        _unreleased.Remove(ticket);
        ticket.Done.SetResult();
    }

    /// <summary>One deletion. Its client may have sent a request to each partition or node.</summary>
    private sealed class Ticket(long announced)
    {
        public long Announced => announced;

        /// <summary>The partition of each request, by its ID.</summary>
        public Dictionary<ulong, int?> Requests { get; } = [];

        /// <summary>The last step that may lack writes from before its requests.</summary>
        public long AfterStep { get; set; }

        public bool NeedsStep { get; set; }

        public DeletionRelease? Release { get; set; }

        public long Released { get; set; }

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
