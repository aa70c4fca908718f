using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Samples keys for the leader to choose from, and evicts the keys that the log names (docs/adr/0044).</summary>
public sealed class KeyEvictor
{
    /// <summary>The work limit per entry for freeing the blocks of collections: some milliseconds.</summary>
    private const long EvictionReclaimBytes = 16 << 20;

    private readonly RecordStore _store;
    private readonly KeyspaceArena _arena;
    private readonly NameLocks _locks;
    private long _evicted;

    internal KeyEvictor(RecordStore store, KeyspaceArena arena, NameLocks locks) => (_store, _arena, _locks) = (store, arena, locks);

    private RecordTable Table => _store.Table;

    /// <summary>How many keys were evicted since the last call.</summary>
    public long TakeEvicted()
    {
        long evicted = _evicted;
        _evicted = 0;
        return evicted;
    }

    /// <summary>How many keys a policy chooses from, including those that are spared.</summary>
    public long CountEvictable(EvictionPolicy policy) =>
        policy == EvictionPolicy.NoEviction || _store.Fence.Writer != 0 ? 0
        : policy.IsVolatile() ? Table.CountWithDeadline
        : Table.VisibleCount;

    /// <summary>Picks a random key. The policy must have keys to choose from. False if that key is spared.</summary>
    public bool TrySample(EvictionPolicy policy, SeededRandom random, out EvictionCandidate candidate)
    {
        Record record = policy.IsVolatile()
            ? Table.AnyWithDeadline(random)
            : Table.Hashes.At((long)(random.NextUInt64() % (ulong)Table.Count));
        if (record.IsNone || IsSpared(record))
        {
            candidate = default;
            return false;
        }

        candidate = new EvictionCandidate
        {
            Rank = RankOf(record, policy),
            Revision = record.Revision,
            Bytes = record.LogicalBytes + RecordStore.KeyOverheadBytes,
            KeyBytes = record.Key.Length,
            Place = Table.PlaceOf(record),
            Use = record.Use,
        };
        return true;
    }

    /// <summary>Adds a candidate to the victims of a <see cref="Command.Evict"/>, unless it was used or changed since.</summary>
    public bool TryAddVictim(in EvictionCandidate candidate, IBufferWriter<byte> victims)
    {
        Record record = Table.Hashes.Find(candidate.Place, candidate.Revision);
        if (record.IsNone || record.Use != candidate.Use || IsSpared(record))
        {
            return false;
        }

        Victims.Write(record, victims);
        return true;
    }

    /// <summary>Applies <see cref="CommandKind.Evict"/>. A key that was written or locked since the leader chose it stays.</summary>
    internal void Evict(in Command command, ref ApplyResult result)
    {
        long budget = EvictionReclaimBytes;
        var victims = new Victims(command.Value);
        while (victims.MoveNext())
        {
            KeyTarget target = _store.Locate(victims.Slot, victims.Key);
            if (KeyView.IsVisible(target.Stored) && target.Stored.Revision == victims.Revision && !IsUsedByTransaction(target.Key))
            {
                bool hasExpired = _store.Expired.CountIfExpired(target.Stored, target.Record);
                ChangeKind kind = hasExpired ? ChangeKind.Expire : ChangeKind.Evict;
                _store.History.AddRemoval(kind, _store.Clock.NextRevision(), target.Key, _store.Clock.TimeMs);
                _store.DropAndFree(target.Place, target.Stored, ref budget);
                result.Deleted += hasExpired ? 0 : 1;
            }
        }

        _evicted += result.Deleted;
        result.Revision = _store.Clock.Revision;
    }

    private long RankOf(Record record, EvictionPolicy policy)
    {
        long usedAt = _arena.Uses.Seconds - _arena.Uses.IdleSeconds(record.Use);
        return policy switch
        {
            EvictionPolicy.AllKeysLru or EvictionPolicy.VolatileLru or EvictionPolicy.AllKeysLrm or EvictionPolicy.VolatileLrm => usedAt,
            EvictionPolicy.AllKeysLfu or EvictionPolicy.VolatileLfu => ((long)_arena.Uses.Frequency(record.Use) << 40) + usedAt,
            EvictionPolicy.VolatileTtl => (long)Math.Min(record.DeadlineMs, long.MaxValue),
            _ => 0,
        };
    }

    private bool IsSpared(Record record) =>
        !KeyView.IsVisible(record) || (IsLock(record) && !_store.Options.Bugs.EvictsLocks) || KeptKeys.Contain(record.Key)
        || IsUsedByTransaction(record.Key);

    private static bool IsLock(Record record) =>
        record.HasDeadline && record.IsPlain(KeyType.String) && LockValue.TryRead(record.Value, out LockValue held)
        && LockHolder.IsOfAttempt(held.Holder);

    private bool IsUsedByTransaction(ReadOnlySpan<byte> key) =>
        !_locks.IsEmpty && !_store.Options.Bugs.EvictsKeysOfTransactions && _locks.OldestInTheWay(key, writes: true) is not null;
}
