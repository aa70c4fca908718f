using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Listings;

/// <summary>
/// The keys of one slot, page by page from the place in the scan's order where the slot begins: CLUSTER GETKEYSINSLOT, and
/// CLUSTER COUNTKEYSINSLOT, which counts them.
/// </summary>
internal sealed class SlotKeys(IRouteMap routes, SlotLayout layout, Slot slot, long max, long maxBytes, bool countOnly)
    : PartitionedReply(layout)
{
    // A page doesn't end with the slot, and most slots have few keys. So pages grow with the keys that were found.
    private const int MinPageKeys = 16;
    private const int MaxPageKeys = 1000;

    private readonly List<HeldReply> _keys = [];
    private long _count;
    private long _seen;
    private long _bytes;
    private long _next = (long)ScanCursor.AtSlot(slot).Value;

    /// <summary>Asks for the first page.</summary>
    public void Start(RespSession session) => SendPage(session);

    /// <inheritdoc/>
    public override void Release(HeldReplies held)
    {
        foreach (HeldReply key in _keys)
        {
            held.Release(key);
        }
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        ReadOnlySpan<byte> page = reply.Payload;
        while (!Failed && _count < max && PageItem.TryRead(ref page, out PageItem item))
        {
            _seen++;
            ReadOnlySpan<byte> name = item.Key.SequenceEqual(KeyDatabase.EmptyKey) ? [] : item.Key;
            if (routes.SlotOf(item.Key) == slot.Value && session.MayRead(name))
            {
                Keep(session, name);
            }
        }

        // A cursor of zero is the partition's end; one of another slot is beyond this slot's.
        _next = reply.Number != 0 && new ScanCursor((ulong)reply.Number).Slot == slot ? reply.Number : 0;
        return false;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_next != 0 && _count < max)
        {
            SendPage(session);
        }
    }

    /// <inheritdoc/>
    protected override void Repeat(RespSession session) => SendPage(session);

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (countOnly)
        {
            writer.Integer(_count);
            return;
        }

        writer.Array(_keys.Count);
        foreach (HeldReply key in _keys)
        {
            writer.Bulk(key.Bytes);
        }
    }

    private void Keep(RespSession session, ReadOnlySpan<byte> key)
    {
        _count++;
        if (countOnly)
        {
            return;
        }

        _bytes += key.Length;
        if (_bytes > maxBytes)
        {
            FailOverLimit($"ERR the keys are too large: a reply is limited to {maxBytes} bytes; request fewer keys");
            return;
        }

        _keys.Add(session.Hold(key));
    }

    private void SendPage(RespSession session)
    {
        var keys = new Revision((ulong)Math.Min(Math.Clamp(_seen, MinPageKeys, MaxPageKeys), max - _count));
        SendTo(session, Layout.PartitionOf(slot), new Request { Operation = Operation.Scan, Argument = _next, Revision = keys });
    }
}
