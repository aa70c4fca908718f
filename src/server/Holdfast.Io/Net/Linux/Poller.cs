using Holdfast.Net.Portable;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>What a descriptor is watched for, and what came of it.</summary>
[Flags]
internal enum PollEvents : uint
{
    None = 0,
    Readable = 0x1,
    Writable = 0x4,
    Error = 0x8,
    HangUp = 0x10,
    PeerClosed = 0x2000,
    EdgeTriggered = 1u << 31,
}

/// <summary>A change to a watch, with the numbers of <c>epoll_ctl</c>.</summary>
internal enum PollOperation
{
    Add = 1,
    Delete = 2,
    Modify = 3,
}

/// <summary>Something with a descriptor that the poller watches.</summary>
internal interface IPollSource
{
    /// <summary>The descriptor is ready. Called from <see cref="Poller.Dispatch"/>.</summary>
    void OnReady(PollEvents events);

    /// <summary>The loop has stopped: close the descriptor.</summary>
    void OnLoopStopped();

    /// <summary>The loop has resumed after a stall.</summary>
    void OnStalled()
    {
    }
}

/// <summary>The place of a source in its poller.</summary>
internal readonly record struct PollHandle(int Slot);

/// <summary>
/// Watches descriptors as epoll does. An event that was already fetched for a source that has since gone is dropped, also when another
/// source took its slot. Used by one thread.
/// </summary>
internal abstract class Poller : IDisposable
{
    /// <summary>A timeout that never comes.</summary>
    internal const long Forever = long.MaxValue;

    private readonly Stack<int> _freeSlots = new();
    private IPollSource?[] _sources = new IPollSource?[64];
    private uint[] _generations = new uint[64];
    private int _usedSlots;

    /// <summary>A poller of the back end in use.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The system has no descriptor left.</exception>
    internal static Poller Create() => Backend.IsPortable ? new SelectPoller() : new EpollPoller();

    internal PollHandle Register(int fd, PollEvents interest, IPollSource source)
    {
        int slot = TakeSlot();
        _sources[slot] = source;
        Control(PollOperation.Add, fd, interest, slot);
        return new PollHandle(slot);
    }

    internal void Change(PollHandle handle, int fd, PollEvents interest) =>
        Control(PollOperation.Modify, fd, interest, handle.Slot);

    /// <summary>Stops watching a descriptor that stays open.</summary>
    internal void Remove(PollHandle handle, int fd)
    {
        Control(PollOperation.Delete, fd, PollEvents.None, handle.Slot);
        Forget(handle);
    }

    /// <summary>Frees the place of a descriptor that is closed right after, which ends the kernel's watch.</summary>
    internal virtual void Forget(PollHandle handle)
    {
        _sources[handle.Slot] = null;
        _generations[handle.Slot]++;
        _freeSlots.Push(handle.Slot);
    }

    /// <summary>Waits for events, so many µs at most; how many there are for <see cref="Dispatch"/>.</summary>
    internal abstract int Wait(long timeoutMicros);

    internal abstract void Dispatch(int index);

    /// <summary>Ends the current wait, or the next. Any thread may call, also after <see cref="Dispose"/>.</summary>
    internal abstract void Wake();

    internal void StopAll()
    {
        for (int slot = 0; slot < _usedSlots; slot++)
        {
            _sources[slot]?.OnLoopStopped();
        }
    }

    internal void ReportStall()
    {
        for (int slot = 0; slot < _usedSlots; slot++)
        {
            _sources[slot]?.OnStalled();
        }
    }

    public abstract void Dispose();

    protected abstract void Control(PollOperation operation, int fd, PollEvents interest, int slot);

    protected IPollSource? SourceAt(int slot) => _sources[slot];

    /// <summary>How many sources have left the slot.</summary>
    protected uint GenerationOf(int slot) => _generations[slot];

    private int TakeSlot()
    {
        if (_freeSlots.TryPop(out int slot))
        {
            return slot;
        }

        if (_usedSlots == _sources.Length)
        {
            Array.Resize(ref _sources, _usedSlots * 2);
            Array.Resize(ref _generations, _usedSlots * 2);
        }

        return _usedSlots++;
    }
}
