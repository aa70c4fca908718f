using System.Runtime.InteropServices;
using Holdfast.Disk.Portable;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>Calls the system until no signal interrupts it: an interrupted call has done nothing, and says nothing of the disk.</summary>
internal static class SystemCall
{
    /// <summary>A call on an open file that gives 0 or -1. Returns the error number; 0 is success.</summary>
    public static int Run(Func<SafeFileHandle, int> call, SafeFileHandle file)
    {
        while (call(file) != 0)
        {
            int error = Marshal.GetLastPInvokeError();
            if (error != NativeMethods.InterruptedCall)
            {
                return error;
            }
        }

        return 0;
    }

    /// <summary>Opens a file or a folder. Returns the error number; 0 is success.</summary>
    public static int Open(string path, int flags, out SafeFileHandle file)
    {
        while (true)
        {
            file = NativeMethods.Open(path, flags | NativeMethods.CloseOnExec, (int)PrivateFiles.Mode);
            int error = file.IsInvalid ? Marshal.GetLastPInvokeError() : 0;
            if (error != NativeMethods.InterruptedCall)
            {
                return error;
            }

            file.Dispose();
        }
    }

    /// <summary>
    /// Syncs an open folder. Some file systems can't, and say so: then names are as durable as they make them, and nothing was lost.
    /// </summary>
    public static int SyncFolder(Func<SafeFileHandle, int> sync, SafeFileHandle folder)
    {
        int error = Run(sync, folder);
        return error is NativeMethods.InvalidArgument or NativeMethods.BadDescriptor || error == PosixFiles.NotSupported ? 0 : error;
    }
}
