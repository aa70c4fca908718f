using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk.Portable;

/// <summary>Gives files on Windows the behavior that they have on Unix. Failures are exceptions, as in .NET's own methods.</summary>
internal static unsafe partial class WindowsFiles
{
    public const int SharingViolation = unchecked((int)0x80070020);

    private const string DeletedSuffix = ".deleted";

    private const int InvalidFunction = 1;
    private const int FileNotFound = 2;
    private const int PathNotFound = 3;
    private const int AccessDenied = 5;
    private const int NotSupported = 50;
    private const int InvalidParameter = 87;
    private const int AsResult = unchecked((int)0x80070000);

    private const uint AppendAccess = 0x4;
    private const uint DeleteAccess = 0x10000;
    private const uint OpenExisting = 3;
    private const uint BackupSemantics = 0x2000000;

    // FileRenameInfoEx, with FILE_RENAME_FLAG_REPLACE_IF_EXISTS and FILE_RENAME_FLAG_POSIX_SEMANTICS
    private const int RenameInformation = 22;
    private const uint ReplaceAsPosix = 1 | 2;

    /// <summary>Whether an HRESULT may mean that another program holds the file. .NET on Unix uses the second for permissions.</summary>
    public static bool IsBusy(int result) =>
        result == SharingViolation || (result == (AsResult | AccessDenied) && OperatingSystem.IsWindows());

    /// <summary>Whether an HRESULT is ERROR_DISK_FULL, ERROR_HANDLE_DISK_FULL or ERROR_DISK_QUOTA_EXCEEDED.</summary>
    public static bool IsFull(int result) => result is (AsResult | 112) or (AsResult | 39) or (AsResult | 1295);

    /// <summary>Whether the file was deleted, and stays only until its last handle closes.</summary>
    public static bool IsDeleted(string name) => name.EndsWith(DeletedSuffix, StringComparison.Ordinal)
        && name.Split('.') is [_, .., var id, _] && Guid.TryParseExact(id, "N", out _);

    /// <summary>The size of a folder's volume, and the space that this user may still fill. DriveInfo knows only drive letters.</summary>
    public static (long Total, long Free) SpaceOf(string folder)
    {
        long free;
        long total;
        return GetDiskFreeSpaceExW(Extended(folder.TrimEnd('\\') + '\\'), &free, &total, null) != 0
            ? (total, free)
            : throw Failure(Marshal.GetLastPInvokeError());
    }

    /// <summary>NTFS writes a folder's entries when a handle that may add to the folder is flushed. Some file systems can't.</summary>
    public static void SyncFolder(string path)
    {
        using SafeFileHandle folder = Open(path, AppendAccess);
        int error = folder.IsInvalid || FlushFileBuffers(folder) == 0 ? Marshal.GetLastPInvokeError() : 0;
        if (error is not (0 or FileNotFound or PathNotFound or InvalidFunction or NotSupported or InvalidParameter))
        {
            throw Failure(error);
        }
    }

    /// <summary>File.Move can't replace a file that is open, so it serves only where the file system has no better way.</summary>
    public static void Rename(string from, string to) => BusyFiles.Retry(() =>
    {
        if (!File.Exists(to) || !TryReplace(from, to))
        {
            File.Move(from, to, overwrite: true);
        }
    });

    /// <summary>Renames the file first, because on some file systems a deleted file keeps its name for as long as it is open.</summary>
    public static void Delete(string path)
    {
        if (File.Exists(path))
        {
            string deleted = $"{path}.{Guid.NewGuid():N}{DeletedSuffix}";
            BusyFiles.Retry(() => File.Move(path, deleted));
            TryRemove(deleted);
        }
    }

    /// <summary>Removes the files whose deletion was interrupted. The folder may also hold a user's own files.</summary>
    public static void FinishDeletions(string root)
    {
        var recursive = new EnumerationOptions { RecurseSubdirectories = true };
        foreach (string path in Directory.GetFiles(root, "*" + DeletedSuffix, recursive).Where(IsDeleted))
        {
            TryRemove(path);
        }
    }

    private static void TryRemove(string path)
    {
        try
        {
            BusyFiles.Retry(() => File.Delete(path));
        }
        catch (Exception error) when (DiskFailure.IsDisk(error))
        {
            // Its name is gone, and the next start frees its space.
        }
    }

    private static bool TryReplace(string from, string to)
    {
        using SafeFileHandle file = Open(from, DeleteAccess);
        ReadOnlySpan<byte> name = MemoryMarshal.AsBytes(Extended(to).AsSpan());

        // FILE_RENAME_INFO: the flags, a null handle, the length of the name, and the name with a terminator.
        int lengthOffset = 2 * sizeof(nint);
        byte[] information = new byte[lengthOffset + sizeof(int) + name.Length + sizeof(int)];
        BitConverter.TryWriteBytes(information, ReplaceAsPosix);
        BitConverter.TryWriteBytes(information.AsSpan(lengthOffset), name.Length);
        name.CopyTo(information.AsSpan(lengthOffset + sizeof(int)));
        return !file.IsInvalid && SetFileInformationByHandle(file, RenameInformation, information, information.Length) != 0;
    }

    private static SafeFileHandle Open(string path, uint access) =>
        CreateFileW(Extended(path), access, FileShare.ReadWrite | FileShare.Delete, 0, OpenExisting, BackupSemantics, 0);

    /// <summary>The form of a path that may be longer than 260 characters.</summary>
    private static string Extended(string path) => Path.GetFullPath(path) switch
    {
        ['\\', '\\', '?' or '.', ..] and var extended => extended,
        ['\\', '\\', .. var share] => @"\\?\UNC\" + share,
        var local => @"\\?\" + local,
    };

    private static IOException Failure(int error) => new(Marshal.GetPInvokeErrorMessage(error), AsResult | error);

    [LibraryImport("kernel32", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial SafeFileHandle CreateFileW(
        string path, uint access, FileShare share, nint security, uint disposition, uint flags, nint template);

    [LibraryImport("kernel32", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int FlushFileBuffers(SafeFileHandle file);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SetFileInformationByHandle(SafeFileHandle file, int kind, ReadOnlySpan<byte> information, int length);

    [LibraryImport("kernel32", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetDiskFreeSpaceExW(string folder, long* freeForUser, long* total, long* free);
}
