using System.Runtime.InteropServices;
using Holdfast.Disk.Portable;
using Holdfast.Primitives;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>
/// The lock that says that a process holds a data directory: an exclusive flock on a file in it, which ends with the process however it
/// ends. The file stays. The base library takes such locks too, but goes on without one where the file system refuses.
/// </summary>
internal static class DirectoryLock
{
    /// <summary>The file's name.</summary>
    public const string FileName = "lock";

    /// <summary>Takes the lock; it is held until the handle is disposed.</summary>
    /// <exception cref="DiskException">Another process holds it (<see cref="DiskFault.Locked"/>), or there is no such lock here.</exception>
    public static SafeFileHandle Take(string directory)
    {
        string path = Path.Combine(directory, FileName);
        if (Backend.IsPortable)
        {
            return TakePortably(directory, path);
        }

        // Over NFS only who may write can lock.
        int opened = SystemCall.Open(path, NativeMethods.ReadWrite | NativeMethods.Create, out SafeFileHandle file);
        if (opened != 0)
        {
            file.Dispose();
            throw DiskFailure.From(opened, "open", path);
        }

        int error = SystemCall.Run(static file => NativeMethods.FLock(file, NativeMethods.LockExclusive | NativeMethods.LockWithoutWaiting), file);
        if (error != 0)
        {
            file.Dispose();
            throw Refusal(error, directory);
        }

        return file;
    }

    /// <summary>What a lock that was not granted means.</summary>
    internal static DiskException Refusal(int error, string directory) => error == PosixFiles.WouldBlock
        ? InUse(directory)
        : new DiskException(
            DiskFault.Failed,
            $"the data directory {directory} can't be locked ({Marshal.GetPInvokeErrorMessage(error)}); "
            + "the lock keeps two nodes from sharing the directory, so use a file system that supports locks, such as a local disk");

    private static SafeFileHandle TakePortably(string directory, string path)
    {
        SafeFileHandle file;
        try
        {
            file = PrivateFiles.OpenExclusively(path);
        }
        catch (Exception failure) when (DiskFailure.IsDisk(failure))
        {
            throw failure.HResult == WindowsFiles.SharingViolation || failure.HResult == PosixFiles.WouldBlock
                ? InUse(directory, failure)
                : DiskFailure.From(failure, "open", path);
        }

        // On Windows, the sharing mode is the lock.
        int error = OperatingSystem.IsWindows() ? 0 : PosixFiles.Lock(file);
        if (error != 0)
        {
            file.Dispose();
            throw Refusal(error, directory);
        }

        return file;
    }

    private static DiskException InUse(string directory, Exception? inner = null) =>
        new(DiskFault.Locked, $"the data directory {directory} is in use by another process", inner);
}
