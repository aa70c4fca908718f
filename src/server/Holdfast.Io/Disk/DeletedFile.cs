using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>
/// Frees the space of a large deleted file in steps. A file system that discards freed blocks makes the log's syncs wait for that, which
/// takes 0.1 s or more for a snapshot of 256 MiB. If a step can't be done, closing the file frees the rest.
/// </summary>
internal static unsafe class DeletedFile
{
    private const long StepBytes = 8 << 20;

    /// <summary>Opens a file before its deletion; null if it is small or missing.</summary>
    public static SafeFileHandle? OpenIfLarge(string path)
    {
        if (SystemCall.Open(path, NativeMethods.WriteOnly, out SafeFileHandle file) == 0 && RandomAccess.GetLength(file) > StepBytes)
        {
            return file;
        }

        file.Dispose();
        return null;
    }

    /// <summary>Shrinks a file that nobody else can read. Its deletion must be durable, or a crash could bring back a part of it.</summary>
    public static void Shrink(SafeFileHandle file)
    {
        long length = HasNoLinks(file) && IsOpenOnlyHere(file) ? RandomAccess.GetLength(file) : 0;
        while (length > StepBytes && NativeMethods.FTruncate(file, length - StepBytes) == 0)
        {
            length -= StepBytes;
        }
    }

    private static bool HasNoLinks(SafeFileHandle file)
    {
        const int EmptyPath = 0x1000;
        const uint LinksMask = 4;
        const int LinksIndex = 4;

        // Unlike struct stat, struct statx has the same layout on all processors. It starts with the mask of its valid fields.
        uint* status = stackalloc uint[64];
        try
        {
            return NativeMethods.Statx(file, "", EmptyPath, LinksMask, status) == 0
                && (status[0] & LinksMask) != 0 && status[LinksIndex] == 0;
        }
        catch (EntryPointNotFoundException)
        {
            // glibc 2.27 doesn't have it.
            return false;
        }
    }

    // Linux grants a write lease only on a file without other descriptors. The default signal for a broken lease would end the process.
    private static bool IsOpenOnlyHere(SafeFileHandle file)
    {
        const int SetSignal = 10;
        const int IgnoredSignal = 23;
        const int SetLease = 1024;
        const int WriteLease = 1;
        const int NoLease = 2;
        return NativeMethods.FControl(file, SetSignal, IgnoredSignal) == 0 && NativeMethods.FControl(file, SetLease, WriteLease) == 0
            && NativeMethods.FControl(file, SetLease, NoLease) == 0;
    }
}
