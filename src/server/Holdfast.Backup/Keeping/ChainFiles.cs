using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Keeping;

/// <summary>
/// The files that a restore of the newest backup needs, and how each looked in the last listing. A listing finds lost, truncated and
/// rewritten files with one request per thousand. One caller.
/// </summary>
internal sealed class ChainFiles(IBackupStore store, string cluster, DateTimeOffset since)
{
    private readonly Dictionary<string, Entry> _files = new(StringComparer.Ordinal);
    private int _listing;

    /// <summary>The number of files.</summary>
    public int Count => _files.Count;

    /// <summary>The number of manifests.</summary>
    public int Parts { get; private set; }

    /// <summary>Adds a manifest and its data files.</summary>
    /// <param name="name">The manifest's name.</param>
    /// <param name="manifest">Its content.</param>
    /// <param name="wasJustRead">Whether the manifest is known to be intact. Otherwise the next listing reads it.</param>
    public void Add(string name, BackupManifest manifest, bool wasJustRead)
    {
        // Clock skew can date a part before its copy. Listings start at the copy, so only the periodic read checks such a part.
        if (BackupNames.TimeOf(name) >= since && _files.TryAdd(name, new Entry { IsTrusted = wasJustRead }))
        {
            Parts++;
            foreach (BackupFile file in manifest.Files)
            {
                _files[file.Name] = new Entry { Data = file, IsTrusted = true };
            }
        }
    }

    /// <summary>Lists the files, and reads those that look different from before.</summary>
    /// <exception cref="DamagedBackupException">A file is missing or damaged.</exception>
    public async Task CompareAsync(CancellationToken cancellation)
    {
        _listing++;
        string[] folders =
        [
            BackupNames.ManifestsOf(cluster, BackupKind.Pairs), BackupNames.ManifestsOf(cluster, BackupKind.Changes),
            BackupNames.DataOf(cluster),
        ];
        foreach (string folder in folders)
        {
            await foreach (StoredFile file in store.ListFilesAsync(folder, folder + BackupNames.TextOf(since), cancellation))
            {
                if (_files.TryGetValue(file.Name, out Entry? entry))
                {
                    bool isSame = entry.Listing > 0
                        ? (entry.Bytes, entry.Modified) == (file.Bytes, file.Modified)
                        : entry.IsTrusted && (entry.Data?.Bytes ?? file.Bytes) == file.Bytes;
                    await (isSame ? Task.CompletedTask : ReadAsync(file.Name, entry, cancellation));
                    (entry.Listing, entry.Bytes, entry.Modified) = (_listing, file.Bytes, file.Modified);
                }
            }
        }

        // Only a failed read proves a loss: the listings of some stores lag.
        foreach ((string name, Entry entry) in _files.Where(file => file.Value.Listing != _listing))
        {
            await ReadAsync(name, entry, cancellation);
        }
    }

    private Task ReadAsync(string name, Entry entry, CancellationToken cancellation) => entry.Data is { } data
        ? DataReader.VerifyAsync(store, data, cancellation)
        : ManifestFiles.ReadAsync(store, name, cancellation);

    private sealed class Entry
    {
        /// <summary>Null for a manifest.</summary>
        public BackupFile? Data { get; init; }

        /// <summary>Whether the first listing need not read it.</summary>
        public bool IsTrusted { get; init; }

        /// <summary>The number of the last listing that showed it; zero before the first.</summary>
        public int Listing { get; set; }

        public long Bytes { get; set; }

        public long Modified { get; set; }
    }
}
