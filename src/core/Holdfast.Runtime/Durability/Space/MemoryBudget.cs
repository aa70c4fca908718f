using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>How full a node is.</summary>
/// <param name="Id">The node.</param>
/// <param name="ExcessBytes">By how much it is above its limit; negative below it.</param>
/// <param name="MaxBytes">Its limit.</param>
internal readonly record struct FullestNode(NodeId Id, long ExcessBytes, long MaxBytes)
{
    public bool IsFull => ExcessBytes >= 0;

    public long UsedBytes => MaxBytes + ExcessBytes;

    /// <summary>The part of its memory that compaction of spaces can free (<see cref="SpaceMemory"/>).</summary>
    public long SpareBytes { get; init; }
}

/// <summary>
/// Decides whether a write fits the memory limit of this node and of the other replicas. Writes in flight count and pending evictions
/// don't, so a burst stops at the limit and freed memory is available immediately.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="replicas">The replicas of partitions that this engine has.</param>
internal sealed class MemoryBudget(NodeId self, IReadOnlyList<PartitionReplica> replicas)
{
    private const long MinIndexMarginBytes = 8 << 20;
    private const long ReclaimBytesAtLimit = 256 << 10;

    // What this node may have before another one is full, that one's limit, and how much more spare history it has than this one.
    private readonly Dictionary<NodeId, (long Room, long Most, long ExtraSpare)> _others = [];

    // Of those that hold the same partitions: what they last told, and by how much that was more than these took here.
    private readonly Dictionary<NodeId, (long Told, long Surplus)> _twins = [];
    private long _least = long.MaxValue;
    private Share[] _shares = [];
    private long _bytes;

    // What the other engines of this node last told.
    private (long Bytes, int Replicas, long SpareBytes) _siblings;

    /// <summary>The most bytes that keys and values may take here; zero is no bound.</summary>
    public long MaxBytes
    {
        get;
        set
        {
            field = value;
            FindLeast();
        }
    }

    public MemoryReserve Reserve { get; } = new();

    /// <summary>The bytes that keys and values take on this node.</summary>
    public long UsedBytes => OwnBytes + _siblings.Bytes;

    /// <summary>Whether this node is so full that spaces are compacted by size.</summary>
    public bool IsShort => MaxBytes > 0 && UsedBytes >= ShortAt(MaxBytes);

    /// <summary>The lowest limit of any node, on which all nodes agree; zero if none has a limit.</summary>
    public long LowestMaxBytes { get; private set; }

    /// <summary>The part of <see cref="UsedBytes"/> that compaction of spaces can free.</summary>
    public long SpareBytes => OwnSpareBytes + _siblings.SpareBytes;

    /// <summary>The same for this engine.</summary>
    public long OwnSpareBytes
    {
        get
        {
            long bytes = 0;
            for (int i = 0; i < replicas.Count && LowestMaxBytes > 0; i++)
            {
                bytes += replicas[i].SpaceMemory.SpareBytes(replicas[i], LowestMaxBytes);
            }

            return bytes;
        }
    }

    /// <summary>Those of this engine.</summary>
    public long OwnBytes => replicas.Sum(static replica => replica.MemoryBytes);

    /// <summary>What this node may have before it or another one is full; null when none has a limit.</summary>
    public long? Limit => _least == long.MaxValue ? null : _least;

    /// <summary>
    /// How much indexes may grow, as of the last tick; null without a limit. Writes stop at the limit, and an index must still be able to
    /// follow those in flight.
    /// </summary>
    public long? IndexRoomBytes => MaxBytes > 0 ? MaxBytes + Math.Max(MaxBytes / 8, MinIndexMarginBytes) - _bytes : null;

    /// <summary>The use at which room under a limit is short. It is below the use at which the status warns.</summary>
    public static long ShortAt(long limitBytes) => limitBytes - (limitBytes / 8);

    /// <summary>Whether the keys as of the last tick, with so many more bytes, exceed the limit by more than writes in flight do.</summary>
    public bool IsFarAboveLimit(long addedBytes) => MaxBytes > 0 && _bytes + addedBytes - MaxBytes > MaxBytes / 4;

    /// <summary>The other engines of this node have so many bytes together, in so many replicas.</summary>
    public void HeardSiblings(long bytes, int partitions, long spareBytes = 0)
    {
        _bytes += bytes - _siblings.Bytes;
        _siblings = (bytes, partitions, spareBytes);
    }

    /// <summary>Whether a write to a partition that is led here may bring more bytes. They count as taken from then on.</summary>
    public bool TryTake(PartitionReplica replica, long bytes)
    {
        if (_least == long.MaxValue)
        {
            return true;
        }

        ref Share share = ref Count(replica);
        if (_bytes >= _least)
        {
            // Blocks that recent writes have replaced count until they are freed, and a scrub holds on to those of a space.
            replica.Machine.State.Scrub(maxBytes: 0, isMemoryShort: true);
            replica.Machine.State.Reclaim(ReclaimBytesAtLimit);
            if (FindFullest(replica) is { IsFull: true })
            {
                return false;
            }
        }

        Take(ref share, bytes);
        return true;
    }

    /// <summary>As <see cref="TryTake"/>, for a write that may use the <see cref="MemoryReserve"/>.</summary>
    public bool TryTakeReserve(PartitionReplica replica, long growthBytes, int engines)
    {
        // The nodes' reserves differ, so the fullest node isn't always the first to run out.
        CountAll();
        int clusterEngines = engines * (_others.Count + 1);
        if (MaxBytes > 0 && !Reserve.Admits(new FullestNode(self, _bytes - MaxBytes, MaxBytes), growthBytes, clusterEngines))
        {
            return false;
        }

        foreach ((NodeId node, (long room, long maxBytes, _)) in _others)
        {
            if (Holds(node, replica) && !Reserve.Admits(new FullestNode(node, _bytes - room, maxBytes), growthBytes, clusterEngines))
            {
                return false;
            }
        }

        Take(ref Count(replica), growthBytes);
        return true;
    }

    /// <summary>The node that has the least room, of this one and those that hold a partition; null when none of them has a limit.</summary>
    /// <param name="written">The partition; null for any that is led here.</param>
    public FullestNode? FindFullest(PartitionReplica? written)
    {
        CountAll();
        long spare = SpareBytes;
        FullestNode? fullest = MaxBytes == 0 ? null : new FullestNode(self, _bytes - MaxBytes, MaxBytes) { SpareBytes = spare };
        foreach ((NodeId node, (long room, long most, long extraSpare)) in _others)
        {
            if (!(fullest?.ExcessBytes >= _bytes - room) && (written is null ? HoldsAnyLed(node) : Holds(node, written)))
            {
                fullest = new FullestNode(node, _bytes - room, most) { SpareBytes = Math.Max(0, spare + extraSpare) };
            }
        }

        return fullest;
    }

    /// <summary>
    /// Another node told what its keys and values take, and may take at most; zero is no bound. Where it holds the same partitions as this one, what they
    /// take is known better here, but for its surplus; else both are taken to grow alike until its next word.
    /// </summary>
    public void Heard(NodeId node, long usedBytes, long mostBytes, uint partitions, long spareBytes = 0)
    {
        if (mostBytes <= 0)
        {
            Lost(node);
            return;
        }

        bool holdsTheSame = partitions == replicas.Count + _siblings.Replicas && replicas.All(replica => Holds(node, replica));
        _others[node] = holdsTheSame
            ? (mostBytes - NoteSurplus(node, usedBytes), mostBytes, Math.Max(0, spareBytes - SpareBytes))
            : (UsedBytes + mostBytes - usedBytes, mostBytes, spareBytes - SpareBytes);
        FindLeast();
    }

    /// <summary>Once a tick: what others lead grows here too, and a write counts its own partition alone.</summary>
    public void Tick()
    {
        if (_least != long.MaxValue)
        {
            CountAll();
        }

        if (_bytes < _least)
        {
            Reserve.Reset();
        }
    }

    /// <summary>Called every tick, to follow the compaction of a replica's spaces.</summary>
    public void TrackSpaces(PartitionReplica replica, long nowMicros)
    {
        if (LowestMaxBytes > 0)
        {
            bool isNearlyFull = _bytes >= _least - (LowestMaxBytes / 32);
            replica.SpaceMemory.Tick(replica.Machine.State, LowestMaxBytes, isNearlyFull, nowMicros);
        }
    }

    /// <summary>Another node is not heard any more: nothing waits for it.</summary>
    public void Lost(NodeId node)
    {
        _twins.Remove(node);
        if (_others.Remove(node))
        {
            FindLeast();
        }
    }

    /// <summary>A partition has no replica here any more.</summary>
    public void Forget(PartitionId partition)
    {
        if (partition.Value < (uint)_shares.Length)
        {
            _bytes -= _shares[partition.Value].Counted;
            _shares[partition.Value] = default;
        }
    }

    /// <summary>Whether a node is among the voters of a partition.</summary>
    public static bool Holds(NodeId node, PartitionReplica replica)
    {
        foreach (ReplicaId voter in replica.Raft.Configuration.Voters)
        {
            if (voter.Node == node)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The same keys take more memory where they have grown than where a snapshot brought them. A node that is only behind seems to have more, too: so a surplus counts once
    /// it was seen twice, and doesn't rise while that node stands still.
    /// </summary>
    private long NoteSurplus(NodeId node, long usedBytes)
    {
        (long told, long before) = _twins.GetValueOrDefault(node);
        long surplus = Math.Clamp(usedBytes - UsedBytes, 0, usedBytes == told ? before : long.MaxValue);
        _twins[node] = (usedBytes, surplus);
        return Math.Min(before, surplus);
    }

    private bool HoldsAnyLed(NodeId node)
    {
        for (int i = 0; i < replicas.Count; i++)
        {
            if (replicas[i].IsLeader && Holds(node, replicas[i]))
            {
                return true;
            }
        }

        return false;
    }

    private void FindLeast()
    {
        _least = _others.Values.Aggregate(MaxBytes == 0 ? long.MaxValue : MaxBytes, static (least, other) => Math.Min(least, other.Room));
        LowestMaxBytes = _others.Values.Aggregate(MaxBytes, static (low, other) => low == 0 ? other.Most : Math.Min(low, other.Most));
        Tick();
    }

    private void Take(ref Share share, long bytes)
    {
        share.Proposed += bytes;
        share.Counted += bytes;
        _bytes += bytes;
    }

    private void CountAll()
    {
        for (int i = 0; i < replicas.Count; i++)
        {
            Count(replicas[i]);
        }
    }

    private ref Share Count(PartitionReplica replica)
    {
        int partition = (int)replica.Group.Partition.Value;
        if (partition >= _shares.Length)
        {
            Array.Resize(ref _shares, Math.Max(partition + 1, replicas.Count));
        }

        // What an earlier leader left uncommitted may be long applied elsewhere: of that, only what was proposed here counts.
        ref Share share = ref _shares[partition];
        share.Proposed = share.Term == replica.Raft.Term && replica.IsLeader ? Math.Min(share.Proposed, replica.Raft.UncommittedBytes) : 0;
        share.Term = replica.Raft.Term;
        replica.Evictions.Settle(replica.Raft, replica.StateIndex);
        long bytes = replica.MemoryBytes + share.Proposed + replica.LongWork.Large.PendingBytes - replica.Evictions.Bytes;
        _bytes += bytes - share.Counted;
        share.Counted = bytes;
        return ref share;
    }

    /// <summary>What was last counted of a partition.</summary>
    private struct Share
    {
        public Term Term;
        public long Proposed;
        public long Counted;
    }
}
