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
internal sealed class RandomKey(ListingQuery query, IReadOnlyList<int> partitions, RespServer server) : DatabaseRead(query)
{
    // Keys are as far apart as their hashes happen to be: one of several evens that out.
    private const int Choice = 16;

    // After a page without a key of the database, longer ones follow.
    private const int NextChoice = 1000;

    private readonly int _all = server.Gate.PartitionCount;
    private int _index;
    private int _begun;
    private HeldReply? _key;

    /// <inheritdoc/>
    protected override Request Probe => DatabaseProbes.ForChanges(KeyDatabase.Prefix(Query.Database));

    /// <summary>Finding no key proves nothing, because a key may have moved behind the search.</summary>
    protected override bool IsCertain => _key is not null;

    /// <summary>Draws a partition, and reads from a random position in it.</summary>
    public void Start(RespSession session)
    {
        long[] keys = KeysLately();
        long drawn = Random.Shared.NextInt64(keys.Sum());
        for (drawn -= keys[0]; drawn >= 0; drawn -= keys[_index])
        {
            _index++;
        }

        int partition = partitions[_index];
        Ask(session, Random.Shared.NextInt64(PartitionCursor.First(partition, _all), PartitionCursor.First(partition + 1, _all)), Choice);
    }

    /// <inheritdoc/>
    protected override void ReleaseRead(HeldReplies held)
    {
        if (_key is { } key)
        {
            held.Release(key);
        }
    }

    /// <inheritdoc/>
    protected override void Restart(RespSession session)
    {
        (_key, _begun) = (null, 0);
        SendNext(session, cursor: 0);
    }

    /// <inheritdoc/>
    protected override void TakeRead(RespSession session, int partition, in Reply reply)
    {
        int count = 0;
        ReadOnlySpan<byte> chosen = default;
        ReadOnlySpan<byte> page = reply.Payload;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            if (KeyDatabase.Of(item.Key) == Query.Database && Random.Shared.Next(++count) == 0)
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

    private void SendNext(RespSession session, long cursor)
    {
        if (cursor != 0)
        {
            Ask(session, cursor, NextChoice);
        }
        else if (_begun < partitions.Count)
        {
            _index = _begun++ > 0 ? (_index + 1) % partitions.Count : _index;
            Ask(session, PartitionCursor.First(partitions[_index], _all), Choice);
        }
    }

    private void Ask(RespSession session, long cursor, int choice)
    {
        Outstanding++;
        session.Send(new Request
        {
            Operation = Operation.Scan,
            Partition = new PartitionId((uint)partitions[_index]),
            Argument = cursor,
            Revision = new Revision((uint)choice | ((ulong)(uint)session.DatabaseArgument << 32)),
            Id = RequestId.Of(Number, partitions[_index]),
            Cut = Cut,
        });
    }

    // One more each, since a partition may have got its first key just now.
    private long[] KeysLately()
    {
        IReadOnlyList<PartitionView> views = server.Cluster.Current.Partitions;
        return [.. partitions.Select(partition => partition < views.Count ? views[partition].Keys + 1 : 1)];
    }
}
