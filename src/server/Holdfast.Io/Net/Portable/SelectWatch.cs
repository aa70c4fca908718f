using Holdfast.Net.Linux;

namespace Holdfast.Net.Portable;

/// <summary>One socket of a <see cref="SelectPoller"/>: turns what Select says about it into the events that epoll would report.</summary>
internal sealed class SelectWatch(PortableSocket socket, IPollSource source)
{
    private const PollEvents Failed = PollEvents.Error | PollEvents.HangUp;

    // The lasting conditions that an edge-triggered watch has reported.
    private PollEvents _reported;

    internal PortableSocket Socket => socket;

    /// <summary>Null once the watch has ended.</summary>
    internal IPollSource? Source { get; set; } = source;

    internal PollEvents Interest { get; set; }

    /// <summary>What the current wait has found.</summary>
    internal PollEvents Events { get; set; }

    /// <summary>When it last had an event or a new interest.</summary>
    internal long ActiveMicros { get; set; }

    internal bool IsListedAsActive { get; set; }

    internal bool SelectsRead => Wants(PollEvents.Readable) && (!IsEdgeTriggered || socket.CanReadAhead);

    internal bool SelectsWrite => Wants(PollEvents.Writable) && (!IsEdgeTriggered || socket.IsSendBlocked);

    private bool IsEdgeTriggered => Wants(PollEvents.EdgeTriggered);

    /// <summary>The events that are known without a system call.</summary>
    internal PollEvents TakeKnown()
    {
        PollEvents events = socket.HasFailed ? Failed : PollEvents.None;
        if (!IsEdgeTriggered)
        {
            return socket.HasInput ? events | (Interest & PollEvents.Readable) : events;
        }

        events |= socket.IsInputEnded ? Interest & (PollEvents.Readable | PollEvents.PeerClosed) : PollEvents.None;

        // Input that was read ahead before this watch began is its first edge.
        events |= socket.HasInput ? Interest & PollEvents.Readable : PollEvents.None;
        bool isNew = (events & ~_reported) != PollEvents.None;
        _reported |= events;
        return isNew ? events : PollEvents.None;
    }

    internal PollEvents OnReadable() =>
        !IsEdgeTriggered ? PollEvents.Readable : (socket.ReadAhead() ? PollEvents.Readable : PollEvents.None) | TakeKnown();

    internal PollEvents OnWritable()
    {
        socket.IsSendBlocked = false;
        return PollEvents.Writable;
    }

    private bool Wants(PollEvents events) => (Interest & events) != PollEvents.None;
}
