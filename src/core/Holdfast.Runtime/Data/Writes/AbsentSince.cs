using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>
/// The condition that a key is absent, and has not expired after the time of a script's run (docs/adr/0073). Otherwise two scripts could
/// give the key overlapping lifetimes. The leader evaluates it when it translates a command for the log.
/// </summary>
internal sealed class AbsentSince(ClusterClock clock)
{
    // No key has such a revision.
    private const ulong Marker = 1UL << 63;

    private PartitionReplica? _leader;
    private HashSet<int>? _pendingHashes;
    private bool _hasUnknownPending;

    /// <summary>The revision that adds a time to <see cref="RequestFlags.IfAbsent"/>, or to a plain check that follows it.</summary>
    public static Revision Encode(ulong timeMs) => new(Marker | timeMs);

    /// <summary>The replica whose command is being translated.</summary>
    public PartitionReplica Leader => _leader!;

    /// <summary>Starts a command of this replica.</summary>
    public void Begin(PartitionReplica leader) => _leader = leader;

    public void End() => (_leader, _pendingHashes) = (null, null);

    /// <summary>
    /// If an operation has this condition and it may not hold, replaces it with one that fails on every replica. The command is still
    /// logged, because only the state machine knows whether it is a retry.
    /// </summary>
    public void Resolve(ref Request operation)
    {
        if (operation.Revision.Value >= Marker
            && operation is { Flags: RequestFlags.IfAbsent } or { Flags: RequestFlags.None, Operation: Operation.Check }
            && MayFail(_leader!, operation))
        {
            operation.Flags = RequestFlags.IfRevision;
        }
    }

    private bool MayFail(PartitionReplica leader, in Request operation)
    {
        ulong sinceMs = operation.Revision.Value & ~Marker;
        KeyspaceState state = leader.Machine.State;
        return sinceMs < Math.Max(clock.UnixMs, state.TimeMs)
            && (state.MayExistAfter(leader.SlotOf(operation), operation.Key, sinceMs) || MayHavePendingWrite(leader, operation.Key));
    }

    private bool MayHavePendingWrite(PartitionReplica leader, ReadOnlySpan<byte> key)
    {
        if (_pendingHashes is null)
        {
            var collector = new WrittenKeys(_pendingHashes = []);
            _hasUnknownPending = !PendingNames.TryVisit(leader, ref collector);
        }

        return _hasUnknownPending || _pendingHashes.Contains(BytesComparer.Instance.GetHashCode(key))
            || leader.Machine.State.Locks.OldestInTheWay(key, writes: false) is not null;
    }

    private readonly struct WrittenKeys(HashSet<int> hashes) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            if (isWritten)
            {
                hashes.Add(BytesComparer.Instance.GetHashCode(name));
            }
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // A write to a range only deletes.
        }
    }
}
