using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing.Leader;

/// <summary>
/// Serves <see cref="Operation.FindBlocked"/>, whose value is a list of keys (u32+bytes each). For each blocked key, the reply has its
/// index (u32), and the ages (two u64 each) of the slow holders that are in the way of reading and of writing it. The reply
/// says <c>Found</c> if other keys may be blocked.
/// </summary>
internal sealed class BlockedKeyServer(NodeId self, SlowHolders holders, KeyReservations reservations, NameLocks queued)
{
    private const int ItemBytes = sizeof(uint) + (4 * sizeof(ulong));

    public void Serve(in LeaderRequest probe)
    {
        PartitionReplica replica = probe.Replica;
        if (replica.Locks.Ages.All(age => holders.Find(replica, age) is null)
            && holders.Find(replica, holder: null, [.. reservations.Ages, .. queued.Ages]) is null)
        {
            probe.Session.Reply(new Reply { Id = probe.Request.Id, ServedBy = self });
            return;
        }

        var items = new ArrayBufferWriter<byte>();
        var keys = new ByteReader(probe.Request.Value);
        for (uint index = 0; !keys.IsAtEnd && !keys.Failed; index++)
        {
            ReadOnlySpan<byte> key = keys.Bytes32();
            TransactionAge? ofReads = FindSlowHolder(replica, key, writes: !replica.Machine.State.IsReadable(key));
            TransactionAge? found = FindSlowHolder(replica, key, writes: true);

            // A script that may not read a key must not write it either, or it would run again and again without fetching it.
            if ((found is null || ofReads < found ? ofReads : found) is { } ofWrites)
            {
                var item = new ByteWriter(items.GetSpan(ItemBytes));
                item.UInt32(index);
                Write(ref item, ofReads ?? RequestAges.Youngest);
                Write(ref item, ofWrites);
                items.Advance(ItemBytes);
            }
        }

        probe.Session.Reply(new Reply { Id = probe.Request.Id, ServedBy = self, Flags = ReplyFlags.Found, Payload = items.WrittenSpan });
    }

    private static void Write(ref ByteWriter item, TransactionAge age)
    {
        item.UInt64(age.Ms);
        item.UInt64(age.Tie);
    }

    private TransactionAge? FindSlowHolder(PartitionReplica replica, ReadOnlySpan<byte> key, bool writes)
    {
        (TransactionAge? holder, TransactionAge? waiter) = replica.Locks.FindConflicts(key, writes);
        return holders.Find(replica, holder, waiter, writes ? reservations.OldestOn(key) : null, queued.OldestHolderOf(key, writes));
    }
}
