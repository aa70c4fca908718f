using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Listings;

/// <summary>
/// One call of SCAN: a page from the cursor's partition, and on into the next partitions until it has looked at as many keys
/// as were asked for, so that a small key space is not a page for each partition. It may answer with fewer keys, as Redis may.
/// </summary>
internal sealed class ScanPage(byte[]? pattern, KeyType? type, int count, int partitions, int database) : GatheredReply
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

    /// <summary>Asks for the page at a cursor.</summary>
    public void Start(RespSession session, long cursor)
    {
        Outstanding++;
        _steps++;
        session.Send(new Request
        {
            Operation = Operation.Scan,
            Partition = new PartitionId((uint)PartitionCursor.Partition(cursor, partitions)),
            Argument = cursor,
            Revision = new Revision((uint)(count - _seen) | ((ulong)(uint)session.DatabaseArgument << 32)),
            Id = RequestId.Of(Number, PartitionCursor.Partition(cursor, partitions)),
            Collections = type is null ? null : default(CollectionsAsked),
        });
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

        _next = reply.Number;
        if (_next == 0 && session.Router.NextCovered(part + 1, Operation.Scan) is >= 0 and int next)
        {
            _next = PartitionCursor.First(next, partitions);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_next != 0 && _seen < count && _bytes < Limits.PageBytes && _steps < MaxSteps)
        {
            Start(session, _next);
        }
    }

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
}
