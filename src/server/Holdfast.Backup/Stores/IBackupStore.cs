namespace Holdfast.Backup.Stores;

/// <summary>
/// Where backups are: named files, by the same names in a folder and in an S3-compatible store, so that one can be copied to the other. Names have parts of
/// letters, digits, <c>.</c> and <c>-</c> with <c>/</c> between them. Thread-safe.
/// </summary>
public interface IBackupStore : IFileSink, IFileSource
{
    /// <summary>What operators call it: a folder's path, or <c>s3://bucket/prefix</c>.</summary>
    string Place { get; }

    /// <summary>All files below a folder, in the byte order of their names.</summary>
    /// <param name="folder">The folder, with a <c>/</c> at its end.</param>
    /// <param name="after">Names up to this one are left out; empty for none.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <exception cref="BackupStoreException">It can't be read.</exception>
    IAsyncEnumerable<StoredFile> ListFilesAsync(string folder, string after, CancellationToken cancellation);

    /// <summary>Deletes a file, if it is there.</summary>
    /// <exception cref="BackupStoreException">It can't be deleted.</exception>
    Task DeleteAsync(string name, CancellationToken cancellation);
}

/// <summary>Takes the files of a backup. Thread-safe.</summary>
public interface IFileSink
{
    /// <summary>Writes a new file: whoever reads sees all of it or nothing.</summary>
    /// <exception cref="BackupStoreException">It can't be written.</exception>
    Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation);
}

/// <summary>Supplies the files of a backup.</summary>
public interface IFileSource
{
    /// <summary>A file's content; null when there is none of that name.</summary>
    /// <exception cref="BackupStoreException">It can't be read.</exception>
    Task<byte[]?> ReadAsync(string name, CancellationToken cancellation);
}

/// <summary>A file as a listing shows it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Modified">A number that changes when the file is rewritten.</param>
public readonly record struct StoredFile(string Name, long Bytes, long Modified);

/// <summary>Helpers for stores.</summary>
internal static class BackupStoreExtensions
{
    /// <summary>The names that <see cref="IBackupStore.ListFilesAsync"/> finds.</summary>
    public static IAsyncEnumerable<string> ListAsync(
        this IBackupStore store, string folder, string after, CancellationToken cancellation) =>
        store.ListFilesAsync(folder, after, cancellation).Select(static file => file.Name);
}

/// <summary>The place of the backups can't be used; the message says why.</summary>
public sealed class BackupStoreException(string message, Exception? cause = null) : Exception(message, cause);
