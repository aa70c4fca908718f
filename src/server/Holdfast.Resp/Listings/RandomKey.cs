using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Listings;

/// <summary>
/// RANDOMKEY: one of the keys behind a random place of a partition, which is drawn by how many keys each had lately. Where nothing is behind it,
/// the search begins at the partition's start, and then goes on to the next partition.
/// </summary>
internal sealed class RandomKey(ListingQuery query, SlotLayout layout) : DatabaseRead(query, layout)
{
    // Keys are as far apart as their hashes happen to be: one of several evens that out.
    private const int Choice = 16;

    // After a page without a key of the database, longer ones follow.
    private const int NextChoice = 1000;

    private IReadOnlyList<PartitionId> _partitions = [];
    private int _index;
    private int _begun;
    private HeldReply? _key;

    // The first page is of all databases, because a partition reads far more keys than it is asked for if it has to filter them.
    private long? _unfilteredCursor;

    /// <inheritdoc/>
    protected override Request Probe => DatabaseProbes.ForChanges(KeyDatabase.Prefix(Query.Database));

    /// <summary>Finding no key proves nothing, because a key may have moved behind the search.</summary>
    protected override bool IsCertain => _key is not null;

    /// <inheritdoc/>
    protected override void ReleaseRead(HeldReplies held)
    {
        if (_key is { } key)
        {
            held.Release(key);
        }
    }

    /// <inheritdoc/>
    protected override void Read(RespSession session, IReadOnlyList<PartitionId> partitions)
    {
        (_partitions, _key, _index, _begun) = (partitions, null, 0, 0);
        if (partitions.Count == 0)
        {
            return;
        }

        long[] keys = RecentKeyCounts(session.Server.Cluster.Current.Partitions);
        long drawn = Random.Shared.NextInt64(keys.Sum());
        for (drawn -= keys[0]; drawn >= 0; drawn -= keys[_index])
        {
            _index++;
        }

        _unfilteredCursor = partitions[_index].Value < Layout.Partitions ? DrawPosition(Layout.SlotsOf(partitions[_index])) : 0;
        SendPage(session, _unfilteredCursor.Value, Choice);
    }

    /// <inheritdoc/>
    protected override void TakeRead(RespSession session, int partition, in Reply reply)
    {
        (long? unfiltered, _unfilteredCursor) = (_unfilteredCursor, null);
        int count = 0;
        ReadOnlySpan<byte> chosen = default;
        ReadOnlySpan<byte> page = reply.Payload;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            bool isOfDatabase = KeyDatabase.Of(item.Key) == Query.Database;
            if (!isOfDatabase && unfiltered is { } cursor)
            {
                SendPage(session, cursor, Choice);
                return;
            }

            if (isOfDatabase && Random.Shared.Next(++count) == 0)
            {
                chosen = KeyDatabase.NameOf(item.Key);
            }
        }

        _key = count > 0 ? session.Hold(chosen) : null;
        if (_key is null)
        {
            SendNext(session, reply.Number);
        }
    }

    /// <inheritdoc/>
    protected override void WriteRead(RespWriter writer)
    {
        if (_key is { } key)
        {
            writer.Bulk(key.Bytes);
        }
        else
        {
            writer.Null();
        }
    }

    private static long DrawPosition(SlotSet slots)
    {
        long offset = Random.Shared.NextInt64((long)slots.Count << ScanCursor.HashBits);
        foreach (SlotRange range in slots.Ranges)
        {
            long length = (long)range.Count << ScanCursor.HashBits;
            if (offset < length)
            {
                return (long)ScanCursor.AtSlot(range.First).Value + offset;
            }

            offset -= length;
        }

        return 0;
    }

    private void SendNext(RespSession session, long cursor)
    {
        if (cursor != 0)
        {
            SendPage(session, cursor, NextChoice);
        }
        else if (_begun < _partitions.Count)
        {
            // A partition starts at its first slot.
            _index = _begun++ > 0 ? (_index + 1) % _partitions.Count : _index;
            SendPage(session, cursor: 0, Choice);
        }
    }

    private void SendPage(RespSession session, long cursor, int choice) => SendTo(session, _partitions[_index], new Request
    {
        Operation = Operation.Scan,
        Argument = cursor,
        Revision = new Revision((uint)choice | (_unfilteredCursor is null ? (ulong)(uint)session.DatabaseArgument << 32 : 0)),
        Cut = Cut,
    });

    // One more each, since a partition may have got its first key just now.
    private long[] RecentKeyCounts(IReadOnlyList<PartitionView> views) =>
        [.. _partitions.Select(partition => (views.ElementAtOrDefault((int)partition.Value)?.Keys ?? 0) + 1)];
}
