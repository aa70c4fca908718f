using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Decides which of the requests that lock, reserve or claim keys are slow. Their keys are <i>blocked</i>: a request that needs one waits
/// without holding anything, so that the delay doesn't spread to other keys (docs/adr/0073).
/// </summary>
/// <remarks>A short timeout for all would not do: with slow disks, the waiting requests would keep losing their turn.</remarks>
internal sealed class SlowHolders(ClusterClock clock, PartitionAvailability availability)
{
    /// <summary>No request is slow before it has this age.</summary>
    public const uint MinAgeMs = 100;

    /// <summary>A small transaction that has kept its locks for this long has probably lost its coordinator.</summary>
    private const ulong MaxLockMs = 1_000;

    // Thousands of waiting requests can be judged in one turn.
    private readonly Dictionary<(PartitionId Partition, TransactionAge Holder), TransactionAge?> _stuck = [];
    private ulong _stuckMs;

    /// <summary>
    /// Whether a slow holder blocks a request. One that is clearly older keeps its place instead, so that it can't starve. A slightly older
    /// one has only lost the race for the key.
    /// </summary>
    public static bool Blocks(TransactionAge holder, TransactionAge request) => RequestAges.AsLarge(holder) != RequestAges.AsLarge(request)
        && (holder < request || (!RequestAges.IsLarge(request) && holder.Ms - request.Ms < MinAgeMs));

    /// <summary>The age of the oldest slow request among those in the way. A lock that can't end has the oldest possible age.</summary>
    /// <param name="replica">The leader.</param>
    /// <param name="holder">The age of a transaction that has a lock.</param>
    /// <param name="others">The ages of requests with reservations or claims.</param>
    public TransactionAge? Find(PartitionReplica replica, TransactionAge? holder, params ReadOnlySpan<TransactionAge?> others)
    {
        TransactionAge? oldest = FindStuck(replica, holder) ?? (IsLargeAndSlow(holder) ? holder : null);
        foreach (TransactionAge? other in others)
        {
            oldest = IsLargeAndSlow(other) && !(oldest < other) ? other : oldest;
        }

        return oldest;
    }

    private bool IsOlderThan(TransactionAge? age, ulong ms) => age?.Ms + ms <= clock.UnixMs;

    private bool IsLargeAndSlow(TransactionAge? age) => IsOlderThan(age, MinAgeMs) && RequestAges.IsLarge(age!.Value);

    private TransactionAge? FindStuck(PartitionReplica replica, TransactionAge? holder)
    {
        if (holder is not { } age || !IsOlderThan(age, availability.HasDoubts ? MinAgeMs : MaxLockMs))
        {
            return null;
        }

        if (_stuckMs != clock.UnixMs)
        {
            _stuckMs = clock.UnixMs;
            _stuck.Clear();
        }

        (PartitionId, TransactionAge) key = (replica.Group.Partition, age);
        return _stuck.TryGetValue(key, out TransactionAge? known) ? known : _stuck[key] = Inspect(replica.Machine.State, age);
    }

    private TransactionAge? Inspect(KeyspaceState state, TransactionAge holder)
    {
        foreach (TransactionId id in state.OpenTransactions)
        {
            if (state.Locks.IsHolder(id) && state.TryFind(id, out TransactionNote note) && note.Body.Age == holder)
            {
                return availability.IsInDoubt(note.Body.Home) ? default(TransactionAge)
                    : note.TimeMs + MaxLockMs <= clock.UnixMs ? holder
                    : null;
            }
        }

        return null;
    }
}
