using Holdfast.Disk.Portable;
using Holdfast.Primitives;
using Microsoft.Win32.SafeHandles;
using static Holdfast.Disk.DiskFailure;

namespace Holdfast.Disk;

/// <summary>A data directory on a real disk, held exclusively from creation to disposal. Several threads may use it at once, one a file.</summary>
public sealed class RealDisk : IDisk, IDisposable
{
    /// <summary>The file that a process holds while it uses the directory.</summary>
    public const string LockFileName = DirectoryLock.FileName;

    private readonly string _root;
    private readonly bool _sync;
    private readonly SafeFileHandle _lock;

    /// <summary>Takes hold of a directory, which is made when it is not there. With <paramref name="sync"/> false, syncs do nothing.</summary>
    /// <exception cref="DiskException">Another process holds it (<see cref="DiskFault.Locked"/>), or the disk failed.</exception>
    public RealDisk(string directory, bool sync = true)
    {
        _root = Path.GetFullPath(directory);
        _sync = sync;
        EnsureFolder(_root);
        _lock = DirectoryLock.Take(_root);
        if (OperatingSystem.IsWindows())
        {
            Guard("list", _root, () => WindowsFiles.FinishDeletions(_root));
        }
    }

    /// <inheritdoc/>
    public long FreeBytes => Guard("free space of", _root, () => ReadSpace().Free);

    /// <summary>The size of the file system that the directory is on, in bytes.</summary>
    /// <exception cref="DiskException">It can't be told.</exception>
    public long TotalBytes => Guard("size of", _root, () => ReadSpace().Total);

    /// <inheritdoc/>
    public IDiskFile Create(string name, long allocate = 0)
    {
        string path = PathOf(name);
        EnsureFolder(Path.GetDirectoryName(path)!);

        // The portable back end can reserve space only while it creates the file.
        long reserved = Backend.IsPortable ? allocate : 0;
        RealFile file = Guard("create", path, () => new RealFile(PrivateFiles.CreateFile(path, reserved), path, _sync));
        if (allocate > 0)
        {
            try
            {
                file.Allocate(allocate);
            }
            catch (DiskException)
            {
                // A file without its space would only be in the way of the next attempt.
                file.Dispose();
                Delete(name);
                throw;
            }
        }

        return file;
    }

    /// <inheritdoc/>
    public IDiskFile Open(string name)
    {
        string path = PathOf(name);
        return Guard("open", path, () => BusyFiles.Retry(() =>
            new RealFile(File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete), path, _sync)));
    }

    /// <inheritdoc/>
    public bool Exists(string name) => File.Exists(PathOf(name));

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string folder)
    {
        string path = PathOf(folder);
        return Guard<IReadOnlyList<string>>("list", path, () => Directory.Exists(path)
            ? [.. Directory.EnumerateFiles(path).Select(file => Path.GetFileName(file)).Where(name => IsListed(folder, name))
                .Order(StringComparer.Ordinal)]
            : []);
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        string path = PathOf(to);
        EnsureFolder(Path.GetDirectoryName(path)!);
        Guard("rename", PathOf(from), () =>
        {
            if (OperatingSystem.IsWindows())
            {
                WindowsFiles.Rename(PathOf(from), path);
                return;
            }

            File.Move(PathOf(from), path, overwrite: true);
        });
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
        string path = PathOf(name);
        Guard("delete", path, () =>
        {
            if (OperatingSystem.IsWindows())
            {
                WindowsFiles.Delete(path);
                return;
            }

            using SafeFileHandle? large = Backend.IsPortable ? null : DeletedFile.OpenIfLarge(path);
            try
            {
                File.Delete(path);
            }
            catch (DirectoryNotFoundException)
            {
                // No folder, no file: nothing to do.
            }

            if (large is not null)
            {
                SyncFolder(Path.GetDirectoryName(name)!);
                DeletedFile.Shrink(large);
            }
        });
    }

    /// <inheritdoc/>
    public void SyncFolder(string folder)
    {
        if (_sync)
        {
            Durability.SyncFolder(PathOf(folder));
        }
    }

    /// <summary>Lets go of the directory.</summary>
    public void Dispose() => _lock.Dispose();

    /// <summary>Makes a folder and those above it, each durable in its parent, which a crash could otherwise forget with all that is in it.</summary>
    private void EnsureFolder(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        if (Path.GetDirectoryName(path) is { } parent)
        {
            EnsureFolder(parent);
            Guard("create folder", path, () => PrivateFiles.CreateFolder(path));
            if (_sync)
            {
                Durability.SyncFolder(parent);
            }
        }
    }

    private static bool IsListed(string folder, string name) =>
        (folder.Length > 0 || name != DirectoryLock.FileName) && !WindowsFiles.IsDeleted(name);

    private (long Total, long Free) ReadSpace()
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsFiles.SpaceOf(_root);
        }

        var drive = new DriveInfo(_root);
        return (drive.TotalSize, drive.AvailableFreeSpace);
    }

    private string PathOf(string name) => name.Length == 0 ? _root : Path.Combine(_root, name);
}
