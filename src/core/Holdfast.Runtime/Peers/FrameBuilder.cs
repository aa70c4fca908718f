using System.Buffers;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers;

/// <summary>
/// Gathers what goes to one node on one lane into frames of about 64 KiB at most, so that no bulk of one group delays another's. An item
/// that is longer has a frame of its own. While there is no connection, frames wait for one until they are <paramref name="mostWaitingBytes"/>.
/// </summary>
internal sealed class FrameBuilder(ITransport transport, PeerHandle peer, TransportLane lane, PeerFrame header, long mostWaitingBytes = 0)
{
    private const int FrameBytes = 64 * 1024;

    private readonly PooledBuffer _frame = new(leastBytes: 1024, keptBytes: 2 * FrameBytes);
    private readonly Queue<byte[]> _waiting = new();
    private long _waitingBytes;

    /// <summary>The number of the frame that is being gathered.</summary>
    public ulong Frame { get; private set; }

    /// <summary>Whether nothing was gathered since the last frame.</summary>
    public bool IsEmpty => _frame.Written.Length == 0;

    /// <summary>Called with a frame's number when the transport dropped it at once: none of it was sent.</summary>
    public Action<ulong>? Dropped { get; set; }

    /// <summary>Where the next item of a frame, of about so many bytes, is written; <see cref="EndItem()"/> follows.</summary>
    public IBufferWriter<byte> BeginItem(int size = 0)
    {
        if (size >= FrameBytes)
        {
            Flush();
        }

        if (_frame.Written.Length == 0)
        {
            header.Write(_frame);
        }

        return _frame;
    }

    /// <summary>Ends an item. A full frame leaves at once.</summary>
    public void EndItem() => EndItem(lane);

    /// <summary>The same on any lane, for frames whose order doesn't matter.</summary>
    public void EndItem(TransportLane onLane)
    {
        if (_frame.Written.Length >= FrameBytes)
        {
            Flush(onLane);
        }
    }

    /// <summary>Whether an item is too long for <see cref="ITransport.Send"/>.</summary>
    public static bool NeedsPieces(int itemBytes) => itemBytes > ITransport.MaxFrameBytes - PeerFrame.HeaderBytes;

    /// <summary>Ends an item that began after a <see cref="Flush()"/>, and sends it with <see cref="ITransport.SendInPieces"/>.</summary>
    /// <param name="rest">The end of the item, which must never change and is not copied.</param>
    public void EndItemInPieces(ReadOnlyMemory<byte> rest)
    {
        bool isTaken = transport.SendInPieces(peer, _frame.Take(), rest);
        ulong frame = Frame++;
        if (!isTaken)
        {
            Dropped?.Invoke(frame);
        }
    }

    /// <summary>Sends what waited, and what was gathered.</summary>
    public void Flush() => Flush(lane);

    /// <summary>The same on any lane, for frames whose order doesn't matter.</summary>
    public void Flush(TransportLane onLane)
    {
        while (_waitingBytes > 0 && transport.Send(peer, onLane, _waiting.Peek()))
        {
            _waitingBytes -= _waiting.Dequeue().Length;
        }

        if (_frame.Written.Length == 0)
        {
            return;
        }

        bool isTaken = (_waitingBytes == 0 && transport.Send(peer, onLane, _frame.Written)) || TryKeep(_frame.Written);
        _frame.Clear();
        ulong frame = Frame++;
        if (!isTaken)
        {
            Dropped?.Invoke(frame);
        }
    }

    private bool TryKeep(ReadOnlySpan<byte> frame)
    {
        if (_waitingBytes >= mostWaitingBytes)
        {
            return false;
        }

        _waiting.Enqueue(frame.ToArray());
        _waitingBytes += frame.Length;
        return true;
    }
}
