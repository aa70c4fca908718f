using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Choosing keys to evict, which a leader does by what it alone knows, and evicting those that the log names (docs/adr/0044).</content>
public sealed partial class KeyspaceState
{
    /// <summary>What an entry may spend on freeing the blocks of collections: some milliseconds.</summary>
    private const long EvictionReclaimBytes = 16 << 20;

    private long _evicted;

    /// <summary>How many keys were evicted since the last call.</summary>
    public long TakeEvicted()
    {
        long evicted = _evicted;
        _evicted = 0;
        return evicted;
    }

    /// <summary>How many keys a policy chooses from, those included that are spared.</summary>
    public long CountEvictable(EvictionPolicy policy) =>
        policy == EvictionPolicy.NoEviction || FeatureLevel < FeatureLevels.Eviction ? 0 : policy.IsVolatile() ? CountWithDeadline : Count;

    /// <summary>Draws a key at random, of a keyspace that has some for the policy; false when that key is spared.</summary>
    public bool TrySample(EvictionPolicy policy, SeededRandom random, out EvictionCandidate candidate)
    {
        Record record = policy.IsVolatile()
            ? _state.AnyWithDeadline(random)
            : _state.Hashes.At((long)(random.NextUInt64() % (ulong)_state.Count));
        if (record.IsNone || IsSpared(record))
        {
            candidate = default;
            return false;
        }

        candidate = new EvictionCandidate
        {
            Rank = RankOf(record, policy),
            Revision = record.Revision,
            Bytes = record.LogicalBytes + KeyOverheadBytes,
            KeyBytes = record.Key.Length,
            Place = _state.PlaceOf(record),
            Use = record.Use,
        };
        return true;
    }

    /// <summary>Adds a candidate to the victims of a <see cref="Command.Evict"/>; false when the key was used or changed since it was sampled.</summary>
    public bool TryAddVictim(in EvictionCandidate candidate, IBufferWriter<byte> victims)
    {
        Record record = _state.Hashes.Find(candidate.Place, candidate.Revision);
        if (record.IsNone || record.Use != candidate.Use || IsSpared(record))
        {
            return false;
        }

        Victims.Write(record, victims);
        return true;
    }

    private long RankOf(Record record, EvictionPolicy policy)
    {
        UseClock uses = _arena.Uses;
        long usedAt = uses.Seconds - uses.IdleSeconds(record.Use);
        return policy switch
        {
            EvictionPolicy.AllKeysLru or EvictionPolicy.VolatileLru => usedAt,
            EvictionPolicy.AllKeysLfu or EvictionPolicy.VolatileLfu => ((long)uses.Frequency(record.Use) << 40) + usedAt,
            EvictionPolicy.VolatileTtl => (long)Math.Min(record.DeadlineMs, long.MaxValue),
            _ => 0,
        };
    }

    private bool IsSpared(Record record) =>
        record.Type == KeyType.Space || (IsLock(record) && !Bugs.EvictsLocks) || KeptKeys.Contain(record.Key) || IsOfTransaction(record.Key);

    private static bool IsLock(Record record) =>
        record.HasDeadline && record.IsPlain(KeyType.String) && LockValue.TryRead(record.Value, out LockValue held) && LockHolder.IsOfAttempt(held.Holder);

    private bool IsOfTransaction(ReadOnlySpan<byte> key) => !Locks.IsEmpty && !Bugs.EvictsKeysOfTransactions && Locks.OldestInTheWay(key, writes: true) is not null;

    // Entries may lie between the leader's choice and this one: a key that they wrote, or that a transaction prepared, stays.
    private void Evict(in Command command, ref ApplyResult result)
    {
        long budget = EvictionReclaimBytes;
        var victims = new Victims(command.Value);
        while (victims.MoveNext())
        {
            var target = new Target(this, victims.Slot, victims.Key);
            if (target.Stored is { IsNone: false, Type: not KeyType.Space } && target.Stored.Revision == victims.Revision
                && !IsOfTransaction(target.Key))
            {
                bool hasExpired = Expired.CountIfExpired(target.Stored, target.Record);
                RemoveVictim(target, ref budget);
                NoteRemoval(hasExpired ? ChangeKind.Expire : ChangeKind.Evict, NextRevision(), target.Key);
                result.Deleted += hasExpired ? 0 : 1;
            }
        }

        _evicted += result.Deleted;
        result.Revision = Revision;
    }

    // The memory of a large collection has to count as free at once, or other keys would be evicted for it again.
    private void RemoveVictim(scoped in Target target, ref long budget)
    {
        long expected = _state.Heap.UsedBytes - target.Stored.LogicalBytes;
        bool isTree = target.Stored.IsTree;
        Remove(target.Place, target.Stored, show: false);
        if (isTree)
        {
            _state.Records.Blocks.Reclaim(ref budget);
            _state.EvictedBytes += Math.Max(0, _state.Heap.UsedBytes - expected);
        }
    }

    private void ForgetEvictedIfFreed()
    {
        if (_state.EvictedBytes > 0 && _walk is not { Keys.PendingBytes: > 0 } && _cuts.Count == 0 && _endedCuts.Count == 0
            && _state.Abandoned.Count == 0 && !_state.Records.Blocks.HasEnded)
        {
            _state.EvictedBytes = 0;
        }
    }
}
