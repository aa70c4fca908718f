using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Backup.Stores;

/// <summary>Makes the entries of a directory durable: fsync of a file doesn't cover its name. .NET can't open a directory itself.</summary>
internal static partial class DirectorySync
{
    private const int ReadOnlyAndCloseOnExec = 0x80000;

    /// <summary>Syncs a directory. Nodes run only on Linux, so this does nothing elsewhere.</summary>
    /// <exception cref="IOException">It can't be opened or synced.</exception>
    public static void Run(string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        int descriptor = Open(path, ReadOnlyAndCloseOnExec);
        if (descriptor < 0)
        {
            throw new IOException($"can't open {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        RandomAccess.FlushToDisk(handle);
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);
}
