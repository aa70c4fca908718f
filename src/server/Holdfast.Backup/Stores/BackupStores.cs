namespace Holdfast.Backup.Stores;

/// <summary>Opens the place that an operator named.</summary>
public static class BackupStores
{
    private const string S3 = "s3://";
    private const string File = "file://";

    /// <summary>Opens <c>s3://bucket/prefix</c>, or a folder. Nothing is asked of it yet.</summary>
    /// <exception cref="BackupStoreException">The place can't be one.</exception>
    public static IBackupStore Open(string place)
    {
        if (place.StartsWith(S3, StringComparison.OrdinalIgnoreCase))
        {
            string[] parts = place[S3.Length..].Split('/', 2);
            return parts[0].Length > 0
                ? new S3Store(parts[0], parts.Length > 1 ? parts[1].Trim('/') : "", StoreTimeouts.Default)
                : throw new BackupStoreException($"'{place}' has no bucket name: use s3://BUCKET/FOLDER");
        }

        string folder = place.StartsWith(File, StringComparison.OrdinalIgnoreCase) ? PathOf(place[File.Length..]) : place;
        return folder.Contains("://", StringComparison.Ordinal)
            ? throw new BackupStoreException($"'{place}' is not a supported backup location: use a folder or s3://BUCKET/FOLDER")
            : Path.IsPathFullyQualified(folder) ? new FolderStore(folder, StoreTimeouts.Default)
            : throw new BackupStoreException($"'{place}' is a relative path: use an absolute path");
    }

    /// <summary>A URL has a slash before a drive letter, as in <c>file:///C:/backups</c>.</summary>
    private static string PathOf(string urlPath) => Uri.UnescapeDataString(urlPath) switch
    {
        ['/', .. var rest] when rest is [_, ':', ..] && Path.IsPathFullyQualified(rest) => rest,
        var path => path,
    };
}
