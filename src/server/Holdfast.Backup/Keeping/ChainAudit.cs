using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;

namespace Holdfast.Backup.Keeping;

/// <summary>
/// Checks in the background that the newest full backup and its incremental backups (the chain) can still be restored. It lists the files
/// often, and reads them now and then. Both intervals grow with the chain, so the cost per second stays constant. One caller.
/// </summary>
internal sealed class ChainAudit(IBackupCluster cluster, IBackupStore store, TimeProvider clock, string copyId) : IAsyncDisposable
{
    private const double ListedFilesPerSecond = 200;
    private const double ReadFilesPerSecond = 4;
    private const double ReadBytesPerSecond = 64 << 10;

    private static readonly TimeSpan MinReadInterval = TimeSpan.FromSeconds(15);

    private readonly CancellationTokenSource _ending = new();
    private readonly PlanFinder _finder = new(store, cluster.View.Id!);
    private readonly List<(string Name, BackupManifest Manifest)> _added = [];
    private Moment? _unconfirmed;
    private Moment? _confirmed;
    private Task<Moment>? _listing;
    private Task<TimeSpan>? _reading;
    private (long Start, TimeSpan Length)? _readPause;

    // Only the listing task writes these.
    private ChainFiles? _files;
    private DateTimeOffset? _copyTime;
    private List<NamedPart> _copies = [];
    private long _listed;

    /// <summary>The full backup that the schedule took last.</summary>
    public string CopyId => copyId;

    /// <summary>The time up to which the chain was found complete; null before the first listing.</summary>
    public DateTimeOffset? Until => _confirmed?.Time;

    /// <summary>When all files were last read; null before the first time.</summary>
    public DateTimeOffset? Checked { get; private set; }

    /// <summary>The number of manifests in the chain.</summary>
    public int Parts { get; private set; }

    /// <summary>Whether <see cref="FinishListingAsync"/> has a result.</summary>
    public bool HasListingEnded => _listing is { IsCompleted: true };

    /// <summary>Whether <see cref="FinishReadingAsync"/> has a result.</summary>
    public bool HasReadingEnded => _reading is { IsCompleted: true };

    /// <summary>Adds an incremental backup.</summary>
    public void Add(string name, BackupManifest manifest) => _added.Add((name, manifest with { Moments = null }));

    /// <summary>Requests a listing that confirms the moment of a step.</summary>
    public void Confirm(Moment reached) => _unconfirmed = reached;

    /// <summary>Starts the work that is due.</summary>
    public void StartDueWork()
    {
        if (_listing is null && _unconfirmed is { } reached)
        {
            (string, BackupManifest)[] added = [.. _added];
            _added.Clear();
            (_listing, _unconfirmed) = (ListAsync(reached, added, _ending.Token), null);
        }

        if (_reading is null && _confirmed is { } confirmed
            && (_readPause is not { } pause || clock.GetElapsedTime(pause.Start) >= pause.Length))
        {
            bool isFirst = Checked is null;
            _reading = Task.Run(() => ReadAsync(confirmed, isFirst, _ending.Token), _ending.Token);
        }
    }

    /// <summary>Takes the result of a listing, or throws its failure.</summary>
    public async Task FinishListingAsync()
    {
        (Task<Moment> listing, _listing) = (_listing!, null);
        _confirmed = await listing;
        Parts = _files!.Parts;
    }

    /// <summary>Takes the result of reading the files, or throws its failure.</summary>
    public async Task FinishReadingAsync()
    {
        (Task<TimeSpan> reading, _reading) = (_reading!, null);
        _readPause = (clock.GetTimestamp(), MinReadInterval);
        _readPause = (clock.GetTimestamp(), await reading);
        Checked = clock.GetUtcNow();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAny(Task.WhenAll(_listing ?? Task.CompletedTask, _reading ?? Task.CompletedTask));
        _ending.Dispose();
    }

    private async Task<Moment> ListAsync(Moment reached, (string Name, BackupManifest Manifest)[] added, CancellationToken cancellation)
    {
        foreach ((string name, BackupManifest manifest) in added)
        {
            _files?.Add(name, manifest, wasJustRead: false);
        }

        // This one request follows every step. It finds an emptied location, and a newer copy, which a restore would use instead.
        List<NamedPart> copies = await ListCopiesAsync(cancellation);
        if (_files is null || !copies.SequenceEqual(_copies))
        {
            _files = null;
            RestorePlan plan = await _finder.FindReachingAsync(reached.Positions, withUndoParts: false, cancellation);
            var files = new ChainFiles(store, cluster.View.Id!, plan.Copy.Part.Time);
            foreach (ReadPart part in plan.Parts)
            {
                files.Add(part.Part.Name, part.Manifest, wasJustRead: true);
            }

            await files.CompareAsync(cancellation);
            (_files, _copyTime, _listed) = (files, plan.Copy.Part.Time, clock.GetTimestamp());
            _copies = [.. copies.Where(copy => copy.Time >= _copyTime)];
        }
        else if (clock.GetElapsedTime(_listed).TotalSeconds >= _files.Count / ListedFilesPerSecond)
        {
            await _files.CompareAsync(cancellation);
            _listed = clock.GetTimestamp();
        }

        return reached;
    }

    private ValueTask<List<NamedPart>> ListCopiesAsync(CancellationToken cancellation) =>
        ManifestFiles.ListAsync(store, cluster.View.Id!, BackupKind.Pairs, _copyTime, to: null, cancellation);

    /// <summary>Reads the chain as a restore would. Returns how long to wait before the next time.</summary>
    private async Task<TimeSpan> ReadAsync(Moment reached, bool isFirst, CancellationToken cancellation)
    {
        RestorePlan plan = await _finder.FindReachingAsync(reached.Positions, withUndoParts: false, cancellation);
        await BackupCheck.RunAsync(store, plan, keys: null, edited: null, new Stints(clock), progress: null, cancellation);
        if (isFirst)
        {
            await BackupCheck.RecordAsync(cluster, store, plan, clock.GetUtcNow(), cancellation);
        }

        double seconds = plan.Parts.Sum(static part =>
            ((1 + part.Manifest.Files.Count) / ReadFilesPerSecond) + (part.Manifest.Bytes / ReadBytesPerSecond));
        return TimeSpan.FromSeconds(Math.Max(seconds, MinReadInterval.TotalSeconds));
    }
}
