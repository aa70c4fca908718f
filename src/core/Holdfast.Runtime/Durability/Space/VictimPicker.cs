using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>Chooses keys to evict from the partitions that are led here, as if these were one keyspace, and proposes the entries.</summary>
internal sealed class VictimPicker(GroupSet groups, SeededRandom random)
{
    /// <summary>How many keys are drawn in vain, one after the other, before all are taken to be spared.</summary>
    private const int MostMisses = 256;

    /// <summary>How many bytes of keys one round names, about: no entry holds up the others.</summary>
    private const int MostKeyBytes = 256 << 10;

    private readonly EvictionPool _pool = new();
    private readonly List<PartitionReplica> _sources = [];

    // For each source, how many keys it and those before it have.
    private readonly List<long> _ends = [];
    private readonly ArrayBufferWriter<byte> _command = new();
    private EvictionPolicy _policy;
    private NodeId _holder;

    /// <summary>The memory of the partitions that keys are chosen from.</summary>
    public long SourceBytes { get; private set; }

    /// <summary>Whether the last round ended for want of keys.</summary>
    public bool IsBarren { get; private set; }

    /// <summary>Begins a round on the partitions of which a node has a replica.</summary>
    public void Begin(EvictionPolicy policy, NodeId holder)
    {
        if (policy != _policy || holder != _holder)
        {
            _pool.Clear();
            (_policy, _holder) = (policy, holder);
        }

        _sources.Clear();
        _ends.Clear();
        SourceBytes = 0;
        long keys = 0;
        for (int i = 0; i < groups.Partitions.Count; i++)
        {
            PartitionReplica replica = groups.Partitions[i];
            if (IsSource(replica))
            {
                _sources.Add(replica);
                _ends.Add(keys += replica.Machine.State.Eviction.CountEvictable(policy));
                SourceBytes += replica.Machine.State.UsedBytes;
            }
        }
    }

    /// <summary>Evicts keys, and gives about how many bytes they take.</summary>
    /// <param name="leastBytes">Keys are chosen until they take so much.</param>
    /// <param name="mostBytes">After that, as long as they fit into this.</param>
    /// <param name="mostKeys">No more are chosen, whatever they take.</param>
    /// <param name="samples">How many keys are drawn for each.</param>
    public long Evict(long leastBytes, long mostBytes, int mostKeys, int samples)
    {
        long bytes = 0;
        int keyBytes = 0;
        int misses = _sources.Count == 0 ? MostMisses : 0;
        samples = _policy is EvictionPolicy.AllKeysRandom or EvictionPolicy.VolatileRandom ? 1 : samples;
        while (bytes < Math.Max(leastBytes, mostBytes) && mostKeys > 0 && keyBytes < MostKeyBytes && misses < MostMisses)
        {
            Sample(samples);
            if (!TryTakeBest(out PartitionReplica replica, out EvictionCandidate best))
            {
                misses += samples;
            }
            else if (bytes >= leastBytes && bytes + best.Bytes > mostBytes)
            {
                _pool.Offer(replica, best);
                break;
            }
            else if (replica.Evictions.TryChoose(replica.Machine.State, best))
            {
                (bytes, keyBytes, misses) = (bytes + best.Bytes, keyBytes + best.KeyBytes, 0);
                mostKeys--;
            }
        }

        IsBarren = misses >= MostMisses;
        foreach (PartitionReplica source in _sources)
        {
            if (source.Evictions.TryPropose(source, _command))
            {
                groups.MarkDirty(source);
            }
        }

        return bytes;
    }

    /// <summary>A replica has left this node.</summary>
    public void Forget()
    {
        _pool.Clear();
        _sources.Clear();
    }

    private bool IsSource(PartitionReplica replica) =>
        replica.Serves && replica.Machine.State.Eviction.CountEvictable(_policy) > 0 && MemoryBudget.Holds(_holder, replica);

    private void Sample(int samples)
    {
        for (int i = 0; i < samples; i++)
        {
            int place = _ends.BinarySearch(1 + (long)(random.NextUInt64() % (ulong)_ends[^1]));
            PartitionReplica replica = _sources[place < 0 ? ~place : place];
            if (replica.Machine.State.Eviction.TrySample(_policy, random, out EvictionCandidate candidate)
                && !replica.Evictions.Has(candidate))
            {
                _pool.Offer(replica, candidate);
            }
        }
    }

    private bool TryTakeBest(out PartitionReplica replica, out EvictionCandidate best)
    {
        while (_pool.TryTake(out replica, out best))
        {
            if (IsSource(replica))
            {
                return true;
            }
        }

        return false;
    }
}
