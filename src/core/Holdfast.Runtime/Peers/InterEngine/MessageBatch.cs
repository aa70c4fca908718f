using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Buffers;

namespace Holdfast.Runtime.Peers.InterEngine;

/// <summary>The kinds of items in a <see cref="MessageBatch"/>.</summary>
internal enum ItemKind : byte
{
    /// <summary>A request of a session of the sender.</summary>
    Request,

    /// <summary>Replies to a session of the receiver.</summary>
    Replies,

    /// <summary>A session of the sender has delivered this many bytes of replies, so that more may be sent.</summary>
    Credit,

    /// <summary>A session of the sender has ended.</summary>
    Closed,

    /// <summary>The node or proxy behind a session of the sender is silent.</summary>
    Silent,

    /// <summary>One byte says whether a session of the sender takes back its postponed reads.</summary>
    Withdrawing,

    /// <summary>A frame of another node.</summary>
    Frame,

    /// <summary>Another node's reply to what the receiver forwarded.</summary>
    ForwardedReply,
}

/// <summary>The header before the bytes of an item.</summary>
internal readonly record struct ItemHead(ItemKind Kind, ulong Session = 0, SessionTraits Traits = SessionTraits.None)
{
    /// <summary>How many bytes follow.</summary>
    public int Length { get; init; }
}

/// <summary>
/// The requests, replies and frames that one engine sends to another in one loop iteration. The sender reuses it once it was read.
/// </summary>
internal sealed class MessageBatch : EngineMessage
{
    /// <summary>The capacity, unless a single item is larger.</summary>
    public const int CapacityBytes = 64 * 1024;

    private static readonly int HeadBytes = Unsafe.SizeOf<ItemHead>();

    private readonly byte[] _buffer = new byte[CapacityBytes];
    private byte[]? _rented;
    private volatile bool _isRead;

    /// <summary>How many bytes it holds.</summary>
    public int Length { get; private set; }

    /// <summary>The items.</summary>
    public ReadOnlySpan<byte> Items => (_rented ?? _buffer).AsSpan(0, Length);

    /// <summary>Whether the receiver is done with it.</summary>
    public bool IsRead
    {
        get => _isRead;
        set => _isRead = value;
    }

    /// <summary>Whether an item of this size can be added.</summary>
    public bool Fits(int bytes) => Length == 0 || Length + HeadBytes + bytes <= CapacityBytes;

    /// <summary>Adds an item that <see cref="Fits"/>.</summary>
    public void Add(ItemHead head, ReadOnlySpan<byte> bytes)
    {
        if (HeadBytes + bytes.Length > CapacityBytes)
        {
            _rented = BufferPool.Rent(HeadBytes + bytes.Length);
        }

        Span<byte> free = (_rented ?? _buffer).AsSpan(Length);
        MemoryMarshal.Write(free, head with { Length = bytes.Length });
        bytes.CopyTo(free[HeadBytes..]);
        Length += HeadBytes + bytes.Length;
        if (bytes.Length >= SharedArrays.MinBytes)
        {
            // The receiver can keep this copy, instead of making another one.
            SharedArrays.Add(new ArraySegment<byte>(_rented!, HeadBytes, bytes.Length));
        }
    }

    /// <summary>Takes the first item off <see cref="Items"/>, and returns its bytes.</summary>
    public static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> items, out ItemHead head)
    {
        head = MemoryMarshal.Read<ItemHead>(items);
        ReadOnlySpan<byte> bytes = items.Slice(HeadBytes, head.Length);
        items = items[(HeadBytes + head.Length)..];
        return bytes;
    }

    /// <summary>Empties it.</summary>
    public void Clear()
    {
        if (_rented is not null && Length - HeadBytes < SharedArrays.MinBytes)
        {
            BufferPool.Return(_rented);
        }

        (_rented, Length, IsRead) = (null, 0, false);
    }
}
