using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>The best candidates of recent samples, of all partitions. As in Redis, keeping them makes a small sample nearly as good as a large one.</summary>
internal sealed class EvictionPool
{
    private const int Capacity = 16;

    // The one to go first is last.
    private readonly List<(PartitionReplica Replica, EvictionCandidate Candidate)> _best = new(Capacity + 1);

    public void Offer(PartitionReplica replica, in EvictionCandidate candidate)
    {
        int place = 0;
        for (int i = 0; i < _best.Count; i++)
        {
            if (_best[i].Candidate.Revision == candidate.Revision && _best[i].Replica == replica)
            {
                return;
            }

            place += _best[i].Candidate.Rank > candidate.Rank ? 1 : 0;
        }

        _best.Insert(place, (replica, candidate));
        if (_best.Count > Capacity)
        {
            _best.RemoveAt(0);
        }
    }

    public bool TryTake(out PartitionReplica replica, out EvictionCandidate candidate)
    {
        if (_best.Count == 0)
        {
            (replica, candidate) = (null!, default);
            return false;
        }

        (replica, candidate) = _best[^1];
        _best.RemoveAt(_best.Count - 1);
        return true;
    }

    public void Clear() => _best.Clear();
}
