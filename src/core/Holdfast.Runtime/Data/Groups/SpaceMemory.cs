using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>
/// Tracks the spare history of one replica's spaces: the memory that their leader frees by compaction when room is short. No key is
/// evicted and no write is refused for those bytes.
/// </summary>
internal sealed class SpaceMemory
{
    /// <summary>How long a full node waits for a sweep that does not advance, as in a partition without a leader.</summary>
    private const long SweepTimeoutMicros = 3_000_000;

    private Term _term;
    private long _inFlightBytes;
    private long _peakBytes;
    private long _sweepMark;
    private long? _waitingSinceMicros;
    private bool _isStalled;

    /// <summary>Whether only clients compact.</summary>
    public bool IsCompactionOff { get; set; }

    /// <inheritdoc cref="EngineOptions.SpaceQuotas"/>
    public IReadOnlyDictionary<string, long>? Quotas { get; set; }

    /// <summary>The quota of the space with a stored key; zero if it has none, or the key names no space.</summary>
    public long QuotaOf(ReadOnlySpan<byte> key) => Quotas?.Count > 0 && SpaceName.OfKey(key) is { } name ? QuotaOf(name.ToString()) : 0;

    /// <summary>The spaces of the partition, with this node's settings.</summary>
    public IReadOnlyList<SpaceTally> Tally(KeyspaceState state) => !state.HasSpaces() ? []
        : [.. state.TallySpaces().Select(space => space with { QuotaBytes = QuotaOf(space.Name), IsCompactionOff = IsCompactionOff })];

    /// <summary>Notes a write to a space that has been admitted.</summary>
    public void Admitted(RaftNode raft, long bytes) => _inFlightBytes = InFlightBytes(raft) + bytes;

    /// <summary>The bytes of the admitted writes that have not been committed, or somewhat more.</summary>
    public long InFlightBytes(RaftNode raft)
    {
        _inFlightBytes = _term == raft.Term && raft.Role == RoleKind.Leader ? Math.Min(_inFlightBytes, raft.UncommittedBytes) : 0;
        _term = raft.Term;
        return _inFlightBytes;
    }

    /// <summary>The spare history under a memory limit. Writes in flight count, since each may turn a value into history.</summary>
    public long SpareBytes(PartitionReplica replica, long limitBytes)
    {
        KeyspaceState state = replica.Machine.State;
        return _isStalled || !replica.IsSound || IsCompactionOff
            ? 0
            : Math.Max(_peakBytes, Measure(state, limitBytes).Bytes) + InFlightBytes(replica.Raft);
    }

    /// <summary>Called every tick while there is a memory limit.</summary>
    public void Tick(KeyspaceState state, long limitBytes, bool isNearlyFull, long nowMicros)
    {
        (long bytes, long mark) = Measure(state, limitBytes);
        bool isWaiting = mark == _sweepMark && isNearlyFull && Math.Max(bytes, _peakBytes) > 0;
        _waitingSinceMicros = isWaiting ? _waitingSinceMicros ?? nowMicros : null;
        _sweepMark = mark;
        _isStalled = nowMicros - _waitingSinceMicros >= SweepTimeoutMicros;

        // Swept history stays in memory until the snapshots and checks that read it have ended.
        _peakBytes = state.HoldsRemovedItems && !_isStalled ? Math.Max(_peakBytes, bytes) : bytes;
    }

    private long QuotaOf(string name) => Quotas is null ? 0 : Quotas.GetValueOrDefault(name, Quotas.GetValueOrDefault(""));

    private static (long Bytes, long SweepMark) Measure(KeyspaceState state, long limitBytes) =>
        state.HasSpaces() ? state.SpaceHistoryBeyond(SpaceTally.ReservedHistoryUnder(limitBytes)) : default;
}
