using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Listings;

/// <summary>
/// KEYS: every partition that it covers is listed page by page, keys only, within the range of the pattern's literal prefix. The keys that
/// match are gathered, and refused when they are too many for one reply.
/// </summary>
internal sealed class KeyListing(ListingQuery query, SlotLayout layout) : DatabaseRead(query, layout)
{
    /// <summary>What is asked for at a time is little: it stands in the way of all that others ask.</summary>
    private const int PageKeys = 250;
    private const int PartitionsAtOnce = 2;

    private readonly byte[] _start = query.Prefix;
    private readonly byte[] _end = KeyRange.EndOfPrefix(query.Prefix);
    private readonly GlobMatcher _matcher = new(query.Pattern, Limits.MaxKeyBytes);

    // The matches of each page, which count in the budget for replies.
    private readonly List<HeldReply> _pages = [];
    private Queue<PartitionId> _partitions = new();
    private long _bytes;
    private int _count;

    /// <inheritdoc/>
    protected override Request Probe => DatabaseProbes.ForChanges(_start);

    /// <inheritdoc/>
    protected override void ReleaseRead(HeldReplies held)
    {
        foreach (HeldReply page in _pages)
        {
            held.Release(page);
        }
    }

    /// <inheritdoc/>
    protected override void Read(RespSession session, IReadOnlyList<PartitionId> partitions)
    {
        _pages.Clear();
        (_partitions, _bytes, _count) = (new(partitions), 0, 0);
        for (int i = 0; i < PartitionsAtOnce; i++)
        {
            SendNext(session);
        }
    }

    /// <inheritdoc/>
    protected override void TakeRead(RespSession session, int partition, in Reply reply)
    {
        // A page of an earlier moment may hold nothing but the key to go on from.
        bool hasKeys = reply.Number > 0;
        ReadOnlySpan<byte> page = hasKeys ? reply.Payload : default;
        ReadOnlySpan<byte> last = hasKeys ? default : reply.Payload;
        var matches = new ListedNames();
        while (!Failed && PageItem.TryRead(ref page, out PageItem item))
        {
            last = item.Key;
            ReadOnlySpan<byte> name = KeyDatabase.NameOf(item.Key);
            if (KeyDatabase.Of(item.Key) == Query.Database && _matcher.Matches(name) && session.MayRead(name))
            {
                Keep(name, matches);
            }
        }

        if (matches.Count > 0)
        {
            _pages.Add(session.Replies.HoldInPlace(matches.Payload.ToArray()));
        }

        if (!Failed && (reply.Flags & ReplyFlags.More) != ReplyFlags.None)
        {
            Invariant.Require(!last.IsEmpty, "a page that is not the last holds a key");
            SendPage(session, new PartitionId((uint)partition), last, afterStart: hasKeys);
        }
        else if (!Failed)
        {
            SendNext(session);
        }
    }

    /// <inheritdoc/>
    protected override void WriteRead(RespWriter writer)
    {
        writer.Array(_count);
        ListingReply.WritePages(writer, [.. _pages.Select(static page => page.Memory)]);
    }

    private void Keep(ReadOnlySpan<byte> key, ListedNames matches)
    {
        _bytes += key.Length;
        if (_count++ >= Query.MaxKeys || _bytes > Query.MaxBytes)
        {
            FailOverLimit($"ERR {Query.TooManyKeys}");
        }
        else
        {
            matches.Add(key);
        }
    }

    private void SendNext(RespSession session)
    {
        if (_partitions.TryDequeue(out PartitionId partition))
        {
            SendPage(session, partition, _start, afterStart: false);
        }
    }

    private void SendPage(RespSession session, PartitionId partition, ReadOnlySpan<byte> start, bool afterStart) =>
        SendTo(session, partition, new Request
        {
            Operation = Operation.List,
            Flags = afterStart ? RequestFlags.KeysOnly | RequestFlags.AfterStart : RequestFlags.KeysOnly,
            Argument = PageKeys,
            Key = start,
            Value = _end,
            Cut = Cut,
        });
}
