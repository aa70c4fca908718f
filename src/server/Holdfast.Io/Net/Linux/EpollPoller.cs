using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>An epoll instance. Each registration carries a slot and that slot's generation, which identifies stale events.</summary>
internal sealed unsafe class EpollPoller : Poller
{
    /// <summary>Longer waits may as well be counted in milliseconds, which is the cheaper call.</summary>
    private const long PreciseBelowMicros = 1000;

    private const int MaxEvents = 512;

    // struct epoll_event is packed on x86-64 only.
    private static readonly int DataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private static readonly int EventSize = DataOffset + sizeof(ulong);

    private readonly int _epoll;
    private readonly byte[] _events = GC.AllocateArray<byte>(MaxEvents * 16, pinned: true);
    private readonly byte* _first;
    private readonly WakeUp _wakeUp;
    private bool _isPrecise;

    /// <param name="isPrecise">Whether to ask for timeouts in µs, which kernels before 5.11 and some containers refuse.</param>
    internal EpollPoller(bool isPrecise = true)
    {
        _isPrecise = isPrecise;
        _first = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetArrayDataReference(_events));
        _epoll = Libc.EpollCreate(Libc.CloseOnExec);
        if (_epoll < 0)
        {
            throw Errno.ToException(Libc.LastError, "epoll_create1");
        }

        _wakeUp = new WakeUp(this);
    }

    internal override int Wait(long timeoutMicros)
    {
        if (timeoutMicros is > 0 and < PreciseBelowMicros && _isPrecise)
        {
            return WaitPrecisely(timeoutMicros);
        }

        // Rounded up, so that what is due is due when the loop wakes.
        int millis = timeoutMicros == Forever ? -1 : (int)Math.Min((timeoutMicros + 999) / 1000, int.MaxValue);
        int count = Libc.EpollWait(_epoll, _first, MaxEvents, millis);
        return count >= 0 ? count : Interrupted("epoll_wait", Libc.ImmediateError);
    }

    internal override void Dispatch(int index)
    {
        byte* entry = _first + (index * EventSize);
        ulong data = Unsafe.ReadUnaligned<ulong>(entry + DataOffset);
        int slot = (int)(uint)data;
        if (GenerationOf(slot) == (uint)(data >> 32))
        {
            SourceAt(slot)?.OnReady((PollEvents)Unsafe.ReadUnaligned<uint>(entry));
        }
    }

    internal override void Wake() => _wakeUp.Signal();

    public override void Dispose()
    {
        _wakeUp.Dispose();
        _ = Libc.Close(_epoll);
    }

    protected override void Control(PollOperation operation, int fd, PollEvents interest, int slot)
    {
        byte* change = stackalloc byte[16];
        Unsafe.WriteUnaligned(change, (uint)interest);
        Unsafe.WriteUnaligned(change + DataOffset, ((ulong)GenerationOf(slot) << 32) | (uint)slot);
        int result = Libc.EpollControl(_epoll, (int)operation, fd, change);
        Invariant.Require(result == 0, $"epoll knows the descriptors that this loop owns: {operation} gave {Libc.LastError}");
    }

    private int WaitPrecisely(long timeoutMicros)
    {
        var timeout = new Libc.TimeSpec { Nanoseconds = timeoutMicros * 1000 };
        nint count = Libc.EpollWaitPrecisely(Libc.EpollWaitPreciselyNumber, _epoll, _first, MaxEvents, &timeout, null, 0);
        if (count >= 0)
        {
            return (int)count;
        }

        // Containers' filters refuse calls that they don't know.
        int errno = Libc.ImmediateError;
        if (errno is Errno.NotImplemented or Errno.NotPermitted)
        {
            _isPrecise = false;
            return Wait(timeoutMicros);
        }

        return Interrupted("epoll_pwait2", errno);
    }

    private static int Interrupted(string call, int errno)
    {
        Invariant.Require(errno == Errno.Interrupted, $"{call} fails only when interrupted, not with {errno}");
        return 0;
    }
}
