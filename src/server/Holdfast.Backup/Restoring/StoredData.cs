using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>Finds the parts whose data files are gone or truncated from a listing, without reading the files. One caller.</summary>
internal sealed class StoredData(IBackupStore store, string cluster)
{
    private readonly Dictionary<string, long> _bytesById = new(StringComparer.Ordinal);

    /// <summary>Lists the data files of a cluster.</summary>
    public static async Task<StoredData> ListAsync(IBackupStore store, string cluster, CancellationToken cancellation)
    {
        var data = new StoredData(store, cluster);
        await foreach (StoredFile file in store.ListFilesAsync(BackupNames.DataOf(cluster), "", cancellation))
        {
            if (file.Name.Split('/') is [_, _, var id, _])
            {
                data._bytesById[id] = data._bytesById.GetValueOrDefault(id) + file.Bytes;
            }
        }

        return data;
    }

    /// <summary>Whether a part had any data file.</summary>
    public bool Has(string id) => _bytesById.ContainsKey(id);

    /// <exception cref="DamagedBackupException">A file of the part is missing or has another length.</exception>
    public async Task CheckAsync(ReadPart part, CancellationToken cancellation)
    {
        if (_bytesById.GetValueOrDefault(part.Id) == part.Manifest.Bytes)
        {
            return;
        }

        // The part may be newer than the listing. Only a failed read proves a loss, because the listings of some stores lag.
        Dictionary<string, long> listed = await store.ListFilesAsync($"{BackupNames.DataOf(cluster)}{part.Id}/", "", cancellation)
            .ToDictionaryAsync(static file => file.Name, static file => file.Bytes, StringComparer.Ordinal, cancellation);
        foreach (BackupFile file in part.Manifest.Files.Where(file => listed.GetValueOrDefault(file.Name) != file.Bytes))
        {
            await DataReader.VerifyAsync(store, file, cancellation);
        }

        _bytesById[part.Id] = part.Manifest.Bytes;
    }
}
