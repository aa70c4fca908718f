using System.Runtime.InteropServices;
using Holdfast.Primitives;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>
/// Wakes one thread; a ring before its wait ends that wait. On Linux it is an eventfd, which costs one system call on either side, where
/// a monitor costs several.
/// </summary>
internal sealed unsafe class Bell : IDisposable
{
    private readonly SafeFileHandle? _eventFd;
    private readonly AutoResetEvent? _portable;

    public Bell()
    {
        if (Backend.IsPortable)
        {
            _portable = new AutoResetEvent(initialState: false);
            return;
        }

        _eventFd = NativeMethods.EventFd(0, NativeMethods.CloseOnExec);
        Invariant.Require(!_eventFd.IsInvalid, $"a disk thread's queue gets a descriptor; eventfd gave {Marshal.GetLastPInvokeError()}");
    }

    public void Ring() => _ = _portable?.Set() ?? SystemCall.Run(Write, _eventFd!) == 0;

    public void Wait()
    {
        if (_portable is not null)
        {
            _portable.WaitOne();
            return;
        }

        int error = SystemCall.Run(Read, _eventFd!);
        Invariant.Require(error == 0, $"a disk thread can sleep; reading its eventfd gave {error}");
    }

    public void Dispose()
    {
        _eventFd?.Dispose();
        _portable?.Dispose();
    }

    private static int Write(SafeFileHandle eventFd)
    {
        ulong one = 1;
        return NativeMethods.Write(eventFd, &one, sizeof(ulong)) < 0 ? -1 : 0;
    }

    private static int Read(SafeFileHandle eventFd)
    {
        ulong count;
        return NativeMethods.Read(eventFd, &count, sizeof(ulong)) < 0 ? -1 : 0;
    }
}
