namespace Holdfast.Disk;

/// <summary>
/// A file that is there whole or not at all: written beside its place, and renamed once it is on disk. What is no plain file, such as
/// <c>/dev/null</c> or a named pipe, is written to as it is.
/// </summary>
public sealed class AtomicFile : IAsyncDisposable
{
    /// <summary>The full path of <c>NUL</c> or a named pipe on Windows starts with this.</summary>
    private const string WindowsDevice = @"\\.\";

    private static readonly string[] Devices = ["/dev/", "/proc/", WindowsDevice];

    private readonly string _path;
    private readonly string? _temporary;
    private bool _committed;

    private AtomicFile(string path, string? temporary, FileStream stream)
    {
        _path = path;
        _temporary = temporary;
        Stream = stream;
    }

    /// <summary>Where to write to.</summary>
    public FileStream Stream { get; }

    /// <summary>Starts a file that only its owner can read, since it may hold keys, values or secrets.</summary>
    /// <param name="path">Its place.</param>
    /// <param name="keepsPermissions">Whether it gets the permissions of the file that it replaces instead, if there is one.</param>
    /// <exception cref="IOException">There can't be such a file; the message says why.</exception>
    public static AtomicFile Create(string path, bool keepsPermissions = false)
    {
        try
        {
            string full = Path.GetFullPath(path);
            if (Directory.Exists(full))
            {
                throw new IOException("it is a folder");
            }

            return OpenDevice(full) is { } device
                ? new AtomicFile(full, temporary: null, device)
                : CreateBeside(
                    new FileInfo(full).LinkTarget is null ? full : File.ResolveLinkTarget(full, returnFinalTarget: true)!.FullName,
                    keepsPermissions);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            string why = exception is DirectoryNotFoundException ? "its folder doesn't exist"
                : exception is UnauthorizedAccessException ? "permission denied"
                : exception.Message;
            throw new IOException($"can't write {path}: {why}", exception);
        }
    }

    /// <summary>Deletes the temporary files that crashed processes have left. Only for a path that no other process writes.</summary>
    public static void DeleteLeftovers(string path)
    {
        foreach (string file in Directory.GetFiles(Path.GetDirectoryName(Path.GetFullPath(path))!, $".{Path.GetFileName(path)}.*.tmp"))
        {
            File.Delete(file);
        }
    }

    /// <summary>Puts the file in its place.</summary>
    public void Commit()
    {
        // A console or a pipe can't be synced.
        if (Stream.CanSeek)
        {
            Durability.Sync(Stream);
        }

        Stream.Dispose();
        if (_temporary is not null)
        {
            BusyFiles.Retry(() => File.Move(_temporary, _path, overwrite: true));
        }

        _committed = true;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Stream.DisposeAsync();
        if (!_committed && _temporary is not null)
        {
            File.Delete(_temporary);
        }
    }

    /// <summary>What is there and must not be replaced; null for a plain file, which must be writable, or none.</summary>
    private static FileStream? OpenDevice(string path)
    {
        if (!path.StartsWith(WindowsDevice, StringComparison.Ordinal) && !File.Exists(path))
        {
            return null;
        }

        FileStream there = BusyFiles.Retry(() => new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0));
        if (!there.CanSeek || Devices.Any(folder => path.StartsWith(folder, StringComparison.Ordinal)))
        {
            return there;
        }

        there.Dispose();
        return null;
    }

    private static AtomicFile CreateBeside(string path, bool keepsPermissions)
    {
        string temporary = Path.Combine(Path.GetDirectoryName(path)!, $".{Path.GetFileName(path)}.{Environment.ProcessId}.tmp");
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Share = FileShare.None,
            BufferSize = 64 * 1024,
            Options = FileOptions.Asynchronous,
        };

        // A file that was left there would keep its own permissions.
        File.Delete(temporary);
        FileStream stream = keepsPermissions && File.Exists(path)
            ? PrivateFiles.OpenReplacement(temporary, options, path)
            : PrivateFiles.Open(temporary, options);
        return new AtomicFile(path, temporary, stream);
    }
}
