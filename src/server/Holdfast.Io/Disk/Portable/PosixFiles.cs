using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk.Portable;

/// <summary>What durability needs and .NET doesn't offer, for macOS and Linux. Each returns an error number, or 0.</summary>
internal static partial class PosixFiles
{
    private const int FullSync = 51;
    private const int MacNotATerminal = 25;
    private const int MacNotSupported = 45;

    public static int WouldBlock => OperatingSystem.IsMacOS() ? 35 : NativeMethods.WouldBlock;

    public static int OverQuota => OperatingSystem.IsMacOS() ? 69 : NativeMethods.OverQuota;

    public static int NotSupported => OperatingSystem.IsMacOS() ? MacNotSupported : NativeMethods.NotSupported;

    private static int CloseOnExec => OperatingSystem.IsMacOS() ? 0x1000000 : NativeMethods.CloseOnExec;

    public static int Sync(SafeFileHandle file) => SystemCall.Run(SyncOnce, file);

    public static int SyncIfSupported(SafeFileHandle file) =>
        Sync(file) is var error && error != NativeMethods.InvalidArgument && error != NotSupported ? error : 0;

    public static int SyncFolder(string path)
    {
        while (true)
        {
            int descriptor = Open(path, NativeMethods.ReadOnly | CloseOnExec);
            if (descriptor >= 0)
            {
                using var folder = new SafeFileHandle(descriptor, ownsHandle: true);
                return SystemCall.SyncFolder(SyncOnce, folder);
            }

            if (Marshal.GetLastPInvokeError() is var error and not NativeMethods.InterruptedCall)
            {
                return error == NativeMethods.NoEntry ? 0 : error;
            }
        }
    }

    /// <summary>Takes an exclusive lock without waiting.</summary>
    public static int Lock(SafeFileHandle file) =>
        SystemCall.Run(static file => FLock(file, NativeMethods.LockExclusive | NativeMethods.LockWithoutWaiting), file);

    /// <summary>Returns 0 or -1.</summary>
    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Link(string existing, string added);

    // On macOS, fsync leaves the data in the drive's cache. It is only for file systems without F_FULLFSYNC.
    private static int SyncOnce(SafeFileHandle file)
    {
        if (!OperatingSystem.IsMacOS())
        {
            return FSync(file);
        }

        int result = Control(file, FullSync);
        return result != 0 && Marshal.GetLastPInvokeError() is MacNotSupported or MacNotATerminal or NativeMethods.InvalidArgument
            ? FSync(file)
            : result;
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int FSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int FLock(SafeFileHandle file, int operation);

    // These two are variadic. Apple's ARM64 passes the optional arguments in a way that .NET can't, so none is declared.
    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);
}
