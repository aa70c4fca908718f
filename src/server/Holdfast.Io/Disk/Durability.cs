using Holdfast.Disk.Portable;
using Holdfast.Primitives;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>
/// Makes files and their names survive a power failure. Use it instead of <see cref="RandomAccess.FlushToDisk"/> and
/// <see cref="FileStream.Flush(bool)"/>, which hide a failure of <c>F_FULLFSYNC</c> on macOS.
/// </summary>
public static class Durability
{
    /// <summary>Syncs what was written to a stream, unless its file system has no syncs.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void Sync(FileStream file)
    {
        file.Flush();
        if (OperatingSystem.IsWindows())
        {
            FlushOnWindows(file.SafeFileHandle, file.Name);
            return;
        }

        DiskFailure.Check(PosixFiles.SyncIfSupported(file.SafeFileHandle), "sync", file.Name);
    }

    /// <summary>Syncs the entries of a folder, which the sync of a file doesn't cover. A missing folder has none.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static void SyncFolder(string path)
    {
        if (!Backend.IsPortable)
        {
            SyncFolderOnLinux(path);
        }
        else if (OperatingSystem.IsWindows())
        {
            DiskFailure.Guard("sync folder", path, () => WindowsFiles.SyncFolder(path));
        }
        else
        {
            DiskFailure.Check(PosixFiles.SyncFolder(path), "sync folder", path);
        }
    }

    /// <summary>Syncs a file of a data directory, for which a file system without syncs is a failure too.</summary>
    internal static void SyncFile(SafeFileHandle handle, string path)
    {
        if (OperatingSystem.IsWindows())
        {
            FlushOnWindows(handle, path);
            return;
        }

        int error = Backend.IsPortable ? PosixFiles.Sync(handle) : SystemCall.Run(NativeMethods.FDataSync, handle);
        DiskFailure.Check(error, "sync", path);
    }

    private static void FlushOnWindows(SafeFileHandle handle, string path) =>
        DiskFailure.Guard("sync", path, () => RandomAccess.FlushToDisk(handle));

    private static void SyncFolderOnLinux(string path)
    {
        int opened = SystemCall.Open(path, NativeMethods.ReadOnly, out SafeFileHandle folder);
        using (folder)
        {
            if (opened != NativeMethods.NoEntry)
            {
                DiskFailure.Check(opened, "open folder", path);
                DiskFailure.Check(SystemCall.SyncFolder(NativeMethods.FSync, folder), "sync folder", path);
            }
        }
    }
}
