using System.Runtime.InteropServices;
using Holdfast.Disk.Portable;
using Holdfast.Primitives;

namespace Holdfast.Disk;

/// <summary>Turns what the system says into a <see cref="DiskException"/> that names the operation and the file.</summary>
internal static class DiskFailure
{
    public static DiskException From(Exception error, string operation, string path)
    {
        // On Unix the base library leaves the system's error number in HResult.
        DiskFault fault = IsFull(error.HResult) || WindowsFiles.IsFull(error.HResult) ? DiskFault.Full : DiskFault.Failed;
        return new DiskException(fault, $"{operation} {path}: {error.Message}", error);
    }

    public static DiskException From(int number, string operation, string path) =>
        new(
            IsFull(number) ? DiskFault.Full : DiskFault.Failed,
            $"{operation} {path}: {Marshal.GetPInvokeErrorMessage(number)}");

    /// <summary>Whether an exception of the base library is the outside world's doing, not a mistake of ours.</summary>
    public static bool IsDisk(Exception error) => error is (IOException or UnauthorizedAccessException) and not DiskException;

    /// <summary>Throws unless the error number is 0.</summary>
    public static void Check(int number, string operation, string path)
    {
        if (number != 0)
        {
            throw From(number, operation, path);
        }
    }

    public static void Guard(string operation, string path, Action action) => Guard(operation, path, () =>
    {
        action();
        return true;
    });

    public static T Guard<T>(string operation, string path, Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception error) when (IsDisk(error))
        {
            throw From(error, operation, path);
        }
    }

    private static bool IsFull(int number) => number == NativeMethods.NoSpace || number == PosixFiles.OverQuota;
}
