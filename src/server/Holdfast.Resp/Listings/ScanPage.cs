using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Listings;

/// <summary>
/// One call of SCAN: a page from the range of slots that the cursor is in, and from the next ranges until it has examined COUNT keys.
/// A cursor names a slot and no partition, so it stays valid when slots move.
/// </summary>
internal sealed class ScanPage(byte[]? pattern, KeyType? type, int count, SlotLayout layout, int database) : PartitionedReply(layout)
{
    /// <summary>What no key holds.</summary>
    public const KeyType NoType = (KeyType)byte.MaxValue;

    // Bounds the time of one call where most partitions are empty.
    private const int MaxSteps = 64;

    private readonly GlobMatcher? _matcher = pattern is null ? null : new(pattern, Limits.MaxKeyBytes);
    private readonly List<HeldReply> _keys = [];
    private long _next;
    private long _bytes;
    private int _seen;
    private int _steps;

    /// <summary>Formats the cursor of the reply.</summary>
    public required CursorText Cursors { get; init; }

    private Slot NextSlot => new ScanCursor((ulong)_next).Slot;

    /// <summary>Requests the page at a cursor.</summary>
    public void Start(RespSession session, long cursor)
    {
        _next = cursor;
        SendPage(session);
    }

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
        _steps++;
        ReadOnlySpan<byte> page = reply.Payload;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            _seen++;
            ReadOnlySpan<byte> name = KeyDatabase.NameOf(item.Key);
            if ((type is null || item.Type == type) && KeyDatabase.Of(item.Key) == database && _matcher?.Matches(name) != false
                && session.MayRead(name))
            {
                _keys.Add(session.Hold(name));
                _bytes += name.Length;
            }
        }

        // After the end of a range, the reply's cursor skips to the partition's next one.
        Slot last = Layout.RunOf(NextSlot).Last;
        _next = reply.Number != 0 && (ulong)reply.Number < ScanCursor.AfterSlot(last).Value
            ? reply.Number
            : session.Router.CoverageOf(Operation.Scan, Layout).FirstPositionFrom(last.Value + 1) ?? 0;
        return false;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_next != 0 && _seen < count && _bytes < Limits.PageBytes && _steps < MaxSteps)
        {
            SendPage(session);
        }
    }

    /// <inheritdoc/>
    protected override void Repeat(RespSession session) => SendPage(session);

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        writer.Array(2);
        writer.Bulk(Cursors.Format(_next));
        writer.Array(_keys.Count);
        foreach (HeldReply key in _keys)
        {
            writer.Bulk(key.Bytes);
        }
    }

    private void SendPage(RespSession session) => SendTo(session, Layout.PartitionOf(NextSlot), new Request
    {
        Operation = Operation.Scan,
        Argument = _next,
        Revision = new Revision((uint)(count - _seen) | ((ulong)(uint)session.DatabaseArgument << 32)),
        Collections = type is null ? null : default(CollectionsAsked),
    });
}
