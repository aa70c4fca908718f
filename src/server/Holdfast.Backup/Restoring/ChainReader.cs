using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>Reads the manifests of the incremental backups that follow a full backup, and caches them. One caller.</summary>
/// <param name="store">The backups.</param>
/// <param name="cluster">The cluster that they are of.</param>
internal sealed class ChainReader(IBackupStore store, string cluster)
{
    private const int MaxInFlight = 16;

    /// <summary>Shorter chains are always read completely.</summary>
    private const int MinSkimmedParts = 128;

    /// <summary>The maximum difference between the clocks of nodes that take backups.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(1);

    private readonly Dictionary<NamedPart, BackupManifest> _read = [];
    private readonly Dictionary<NamedPart, DamagedBackupException> _damaged = [];
    private List<NamedPart>? _copies;
    private (string Copy, DateTimeOffset To, List<NamedPart> Names)? _listed;

    /// <summary>
    /// Whether to skip the middle of a long chain if the manifests at its end show that it was written without a gap. A day has thousands
    /// of manifests. The resulting plans show what can be restored, but lack files.
    /// </summary>
    public bool Skims { get; init; }

    /// <summary>The data files in the store. With them, a part counts as damaged if one of its files is gone.</summary>
    public StoredData? Data { get; init; }

    /// <summary>Checks a part against <see cref="Data"/>.</summary>
    /// <exception cref="DamagedBackupException">A file is missing or has another length.</exception>
    public Task CheckFilesAsync(ReadPart part, CancellationToken cancellation) =>
        Data?.CheckAsync(part, cancellation) ?? Task.CompletedTask;

    /// <summary>The full backups that began up to a time, the newest first.</summary>
    public async Task<IEnumerable<NamedPart>> ListCopiesAsync(DateTimeOffset? to, CancellationToken cancellation)
    {
        _copies ??= await ManifestFiles.ListAsync(store, cluster, BackupKind.Pairs, from: null, to: null, cancellation);
        return Enumerable.Reverse(_copies).SkipWhile(copy => copy.Time > to);
    }

    /// <summary>The parts that may follow a copy, up to a time, and those among them that are damaged.</summary>
    public async Task<(List<ReadPart> Parts, List<(DateTimeOffset Time, DamagedBackupException Damage)> Damaged)> ReadAsync(
        ReadPart copy, DateTimeOffset? to, CancellationToken cancellation)
    {
        List<NamedPart> names = await ListAsync(copy, to ?? DateTimeOffset.MaxValue, cancellation);
        List<ReadPart> parts = (Skims && names.Count >= MinSkimmedParts ? await TrySkimAsync(copy, names, cancellation) : null)
            ?? await ReadAllAsync(names, cancellation);
        return (parts, [.. names.Where(_damaged.ContainsKey).Select(name => (name.Time, _damaged[name]))]);
    }

    private async Task<List<NamedPart>> ListAsync(ReadPart copy, DateTimeOffset to, CancellationToken cancellation)
    {
        if (_listed is not { } listed || listed.Copy != copy.Id || listed.To < to)
        {
            DateTimeOffset from = copy.Part.Time - MaxClockSkew;
            _listed = listed = (copy.Id, to, await ManifestFiles.ListAsync(store, cluster, BackupKind.Changes, from, to, cancellation));

            // Callers go back in time.
            foreach (NamedPart later in _read.Keys.Where(name => name.Time > to).ToArray())
            {
                _read.Remove(later);
            }
        }

        return listed.Names.FindAll(name => name.Time <= to);
    }

    /// <summary>The parts that complete the copy, and the last ones, of which one stands for all in between. Null after a gap.</summary>
    private async Task<List<ReadPart>?> TrySkimAsync(ReadPart copy, List<NamedPart> names, CancellationToken cancellation)
    {
        NamedPart[] withoutData = [.. names.Where(name => Data?.Has(name.Id) == false)];
        if ((await ReadAllAsync(withoutData, cancellation)).Count < withoutData.Length)
        {
            return null;
        }

        var head = new List<ReadPart>();
        RestorePlan? complete = null;
        foreach (NamedPart[] some in names.SkipLast(MaxInFlight).Chunk(MaxInFlight))
        {
            head.AddRange((await ReadAllAsync(some, cancellation)).Where(static part => !part.Manifest.IsForUndo));
            if ((complete = RestorePlan.Follow(copy, head)) is { Changes.Count: > 0 })
            {
                break;
            }
        }

        List<ReadPart> tail = await ReadAllAsync(names[^MaxInFlight..], cancellation);
        int bridge = tail.FindIndex(part => !part.Manifest.IsForUndo && part.Manifest.UnbrokenSince <= complete?.Time);
        if (complete is not { IsExact: true } || bridge < 0)
        {
            return null;
        }

        tail[bridge] = tail[bridge] with { Manifest = tail[bridge].Manifest with { From = complete.Positions } };
        return [.. head, .. tail];
    }

    private async Task<List<ReadPart>> ReadAllAsync(IReadOnlyList<NamedPart> names, CancellationToken cancellation)
    {
        foreach (NamedPart[] some in names.Where(name => !_read.ContainsKey(name) && !_damaged.ContainsKey(name)).Chunk(MaxInFlight))
        {
            foreach ((NamedPart name, Task<BackupManifest> reading)
                in some.Select(name => (name, ManifestFiles.ReadAsync(store, name.Name, cancellation))).ToArray())
            {
                try
                {
                    // The moments inside whole parts aren't needed, and a day has over 100,000.
                    BackupManifest manifest = await reading with { Moments = null };
                    await CheckFilesAsync(new ReadPart(name, manifest), cancellation);
                    _read[name] = manifest;
                }
                catch (DamagedBackupException damage)
                {
                    _damaged[name] = damage;
                }
            }
        }

        return [.. names.Where(_read.ContainsKey).Select(name => new ReadPart(name, _read[name]))];
    }
}
