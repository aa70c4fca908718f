using System.Runtime.CompilerServices;
using Holdfast.Disk;

namespace Holdfast.Backup.Stores;

/// <summary>Backups in a folder, which is best on another machine or disk. Only the node's user can read what it creates there.</summary>
internal sealed class FolderStore(string root, StoreTimeouts timeouts) : IBackupStore
{
    private const string Unfinished = ".tmp";
    private const int ClusterIdLength = 32;
    private const int PageLength = 1_000;

    /// <inheritdoc/>
    public string Place => root;

    /// <inheritdoc/>
    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) => RunAsync(deadline =>
    {
        deadline.AllowFor(content.Length);
        string path = PathOf(name);
        string folder = Path.GetDirectoryName(path)!;
        CreateFolder(folder);
        WriteAndRename(path, content.Span);
        Durability.SyncFolder(folder);
        return true;
    }, cancellation);

    /// <inheritdoc/>
    public Task<byte[]?> ReadAsync(string name, CancellationToken cancellation) => RunAsync(deadline =>
    {
        try
        {
            deadline.AllowFor(new FileInfo(PathOf(name)).Length);
            return File.ReadAllBytes(PathOf(name));
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }, cancellation);

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredFile> ListFilesAsync(
        string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        // In pages, so that a caller that stops early doesn't pay for the whole tree.
        IEnumerator<StoredFile[]> pages = Walk(folder, after)
            .Select(name => (Name: name, Info: new FileInfo(PathOf(name))))
            .Where(static file => file.Info.Exists)
            .Select(static file => new StoredFile(file.Name, file.Info.Length, file.Info.LastWriteTimeUtc.Ticks))
            .Chunk(PageLength).GetEnumerator();
        while (await RunAsync(_ => pages.MoveNext(), cancellation))
        {
            foreach (StoredFile file in pages.Current)
            {
                yield return file;
            }
        }
    }

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellation) => RunAsync(_ =>
    {
        string path = PathOf(name);
        if (File.Exists(path))
        {
            BusyFiles.Retry(() => File.Delete(path));
        }

        // The folder of a part's data files goes with its last file. Folders above it stay: other writers may be using them.
        if (name.Split('/').Length > 3)
        {
            DeleteIfEmpty(Path.GetDirectoryName(path)!);
        }

        return true;
    }, cancellation);

    private static void WriteAndRename(string path, ReadOnlySpan<byte> content)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        string unfinished = path + Unfinished;
        try
        {
            using (FileStream file = PrivateFiles.Open(unfinished, options))
            {
                file.Write(content);
                Durability.Sync(file);
            }

            BusyFiles.Retry(() => File.Move(unfinished, path));
        }
        catch (IOException) when (File.Exists(unfinished))
        {
            // On a full disk each retry would leave another one behind.
            File.Delete(unfinished);
            throw;
        }
    }

    private static void CreateFolder(string path)
    {
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            return;
        }

        CreateFolder(parent);
        PrivateFiles.CreateFolder(path);
        Durability.SyncFolder(parent);
    }

    private static void DeleteIfEmpty(string folder)
    {
        try
        {
            Directory.Delete(folder);
        }
        catch (IOException)
        {
            // It has more files, or a concurrent deletion removed it.
        }
    }

    /// <summary>Whether a backup could have this name, unlike <c>lost+found</c>, <c>.snapshot</c> or <c>@eaDir</c>.</summary>
    private static bool IsPlain(string name) =>
        name[0] != '.' && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-');

    /// <summary>Whether a folder is that of a cluster, or inside one.</summary>
    private static bool IsInCluster(string folder) =>
        folder.IndexOf('/', StringComparison.Ordinal) == ClusterIdLength && folder[..ClusterIdLength].All(char.IsAsciiHexDigitLower);

    private IEnumerable<string> Walk(string folder, string after)
    {
        foreach (string name in EntriesOf(folder, after))
        {
            foreach (string file in name.EndsWith('/') ? Walk(name, after) : [name])
            {
                yield return file;
            }
        }
    }

    /// <summary>
    /// The sorted entries of a folder that are or may contain names after <paramref name="after"/>. Folders end in a slash.
    /// </summary>
    private string[] EntriesOf(string folder, string after)
    {
        try
        {
            return [.. new DirectoryInfo(PathOf(folder)).EnumerateFileSystemInfos()
                .Where(static entry => IsPlain(entry.Name) && !entry.Name.EndsWith(Unfinished, StringComparison.Ordinal))
                .Select(entry => folder + entry.Name + (entry is DirectoryInfo ? "/" : ""))
                .Where(name => string.CompareOrdinal(name, after) > 0
                    || (name.EndsWith('/') && after.StartsWith(name, StringComparison.Ordinal)))
                .Order(StringComparer.Ordinal)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
        catch (UnauthorizedAccessException) when (folder.Length > 0 && !IsInCluster(folder))
        {
            // Another program's folder. One of a cluster is reported, or its backups would seem to be missing.
            return [];
        }
    }

    private string PathOf(string name) => Path.Combine(root, name.Replace('/', Path.DirectorySeparatorChar));

    private async Task<T> RunAsync<T>(Func<StoreDeadline, T> request, CancellationToken cancellation)
    {
        try
        {
            return await timeouts.RunAsync(deadline => Task.FromResult(request(deadline)), cancellation);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or TimeoutException)
        {
            throw new BackupStoreException($"can't use {root}: {failure.Message}", failure);
        }
    }
}
