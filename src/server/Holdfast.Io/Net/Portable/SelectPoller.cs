using System.Diagnostics;
using System.Net.Sockets;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Portable;

/// <summary>
/// A poller over <c>Socket.Select</c>, whose cost grows with the sockets that it is given. Where there are many, most
/// waits of a busy loop cover only the recently active ones.
/// </summary>
internal sealed class SelectPoller : Poller
{
    /// <summary>The most that .NET accepts in one list.</summary>
    internal const int MaxSockets = 65_536;

    /// <summary>Up to this many sockets, every wait covers all.</summary>
    private const int FewSockets = 128;

    /// <summary>For each socket, the pause between two waits that cover all. It is about ten times the cost of such a wait.</summary>
    private const long PauseMicrosPerSocket = 2;

    private const long ActiveMicros = 200_000;

    /// <summary>How often a socket that nobody reads is checked for a reset, which Select doesn't report on every system.</summary>
    private const long ProbeMicros = 100_000;

    private readonly WakeSocket _wake = new();
    private readonly Dictionary<int, SelectWatch> _bySlot = [];
    private readonly Dictionary<Socket, SelectWatch> _bySocket = new(ReferenceEqualityComparer.Instance);
    private readonly List<SelectWatch> _active = [];
    private readonly List<SelectWatch> _ready = [];
    private readonly SelectLists _lists = new();
    private long _coverAllMicros;
    private long _probeMicros;
    private bool _hasUnread;
    private volatile int _thread;

    internal SelectPoller() => SystemCalls.RequestMillisecondTimers();

    /// <summary>Whether the caller is the thread that waits, so that no wait is in progress. Any thread may ask.</summary>
    internal bool IsOwnThread => _thread == Environment.CurrentManagedThreadId;

    /// <summary>A socket needs another kind of watch now. Any thread may call.</summary>
    internal void Refresh()
    {
        if (!IsOwnThread)
        {
            Wake();
        }
    }

    internal override void Wake() => _wake.Signal();

    internal override int Wait(long timeoutMicros)
    {
        _thread = Environment.CurrentManagedThreadId;
        long now = ReadClock();
        bool coversAll = _bySlot.Count <= FewSockets || now >= _coverAllMicros;
        Prepare(now, coversAll);

        long limit = _ready.Count > 0 ? 0 : !coversAll ? _coverAllMicros - now : _hasUnread ? _probeMicros - now : Forever;
        _lists.Select(ToSelectTimeout(Math.Min(timeoutMicros, limit)));
        bool isWoken = Collect();

        now = ReadClock();
        _coverAllMicros = coversAll ? now + (_bySlot.Count * PauseMicrosPerSocket) : _coverAllMicros;
        foreach (SelectWatch watch in _ready)
        {
            Activate(watch, now);
        }

        return Math.Max(_ready.Count, isWoken ? 1 : 0);
    }

    internal override void Dispatch(int index)
    {
        // A wake-up counts as an event, but has no source.
        if (index < _ready.Count && _ready[index] is { Socket.IsClosed: false } watch)
        {
            watch.Source?.OnReady(watch.Events);
        }
    }

    internal override void Forget(PollHandle handle)
    {
        _bySlot.Remove(handle.Slot, out SelectWatch? watch);
        _bySocket.Remove(watch!.Socket.Socket);
        watch.Source = null;
        watch.Socket.SetPoller(null);
        base.Forget(handle);
    }

    public override void Dispose()
    {
        foreach (SelectWatch watch in _bySlot.Values)
        {
            watch.Socket.SetPoller(null);
        }

        _wake.Dispose();
    }

    protected override void Control(PollOperation operation, int fd, PollEvents interest, int slot)
    {
        if (operation == PollOperation.Add)
        {
            PortableSocket socket = PortableSockets.Of(fd);
            _bySlot[slot] = _bySocket[socket.Socket] = new SelectWatch(socket, SourceAt(slot)!);
            socket.SetPoller(this);
        }

        SelectWatch watch = _bySlot[slot];
        watch.Interest = interest;
        Activate(watch, ReadClock());
    }

    private static long ReadClock() => Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1_000_000);

    // Rounded up, because .NET on Linux drops fractions of a millisecond.
    private static int ToSelectTimeout(long micros) =>
        micros == Forever ? -1 : (int)Math.Min((Math.Max(micros, 0) + 999) / 1000, int.MaxValue / 1000) * 1000;

    private void Prepare(long now, bool coversAll)
    {
        foreach (SelectWatch watch in _ready)
        {
            watch.Events = PollEvents.None;
        }

        _ready.Clear();
        _lists.Clear();
        _lists.Read.Add(_wake.Socket);
        if (!coversAll)
        {
            foreach (SelectWatch watch in _active)
            {
                Include(watch, probes: false);
            }

            return;
        }

        bool probes = now >= _probeMicros;
        _probeMicros = probes ? now + ProbeMicros : _probeMicros;
        _hasUnread = false;
        _active.Clear();
        foreach (SelectWatch watch in _bySlot.Values)
        {
            Include(watch, probes);
            watch.IsListedAsActive = now - watch.ActiveMicros < ActiveMicros;
            if (watch.IsListedAsActive)
            {
                _active.Add(watch);
            }
        }
    }

    private void Include(SelectWatch watch, bool probes)
    {
        PortableSocket socket = watch.Socket;
        if (watch.Source is null || socket.IsClosed)
        {
            return;
        }

        if (watch.SelectsRead)
        {
            _lists.Read.Add(socket.Socket);
        }
        else if (socket.IsConnecting)
        {
            // Windows reports a failed connect only in this list. Other sockets stay out of it: urgent data would keep them ready.
            _lists.Error.Add(socket.Socket);
        }
        else if (!socket.HasFailed && !socket.IsListening)
        {
            _hasUnread = true;
            _ = probes ? socket.FindError() : 0;
        }

        if (watch.SelectsWrite)
        {
            _lists.Write.Add(socket.Socket);
        }

        Report(watch, watch.TakeKnown());
    }

    /// <summary>Reports what Select has left in the lists. Returns whether the poller was woken.</summary>
    private bool Collect()
    {
        bool isWoken = false;
        foreach (Socket socket in _lists.Read)
        {
            if (socket == _wake.Socket)
            {
                _wake.Reset();
                isWoken = true;
            }
            else
            {
                SelectWatch watch = _bySocket[socket];
                Report(watch, watch.OnReadable());
            }
        }

        foreach (Socket socket in _lists.Write)
        {
            SelectWatch watch = _bySocket[socket];
            Report(watch, watch.OnWritable());
        }

        foreach (Socket socket in _lists.Error)
        {
            Report(_bySocket[socket], PollEvents.Error);
        }

        return isWoken;
    }

    private void Report(SelectWatch watch, PollEvents events)
    {
        if (events != PollEvents.None && watch.Events == PollEvents.None)
        {
            _ready.Add(watch);
        }

        watch.Events |= events;
    }

    private void Activate(SelectWatch watch, long now)
    {
        watch.ActiveMicros = now;
        if (!watch.IsListedAsActive)
        {
            watch.IsListedAsActive = true;
            _active.Add(watch);
        }
    }
}
