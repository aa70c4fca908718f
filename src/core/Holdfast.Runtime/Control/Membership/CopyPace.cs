using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Snapshots;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Throttles the writers of a partition that outrun a replica's copy of it. The log after the copy's snapshot is kept only up to a limit,
/// and beyond that the copy restarts. Writes are applied at once, but their replies are delayed. If a copy restarts again and again all
/// the same, its log is kept, and writes stop at the limit (docs/adr/0031).
/// </summary>
/// <param name="clock">The time.</param>
/// <param name="maxLogBytes">The most log that is kept for copies.</param>
/// <param name="largeBytes">The size from which a write is large. Small writes get the allowed rate first.</param>
internal sealed class CopyPace(RaftClock clock, long maxLogBytes, int largeBytes)
{
    /// <summary>Beyond this debt, new writes queue before they are proposed. Most requests time out after five seconds.</summary>
    private const double MaxDebtSeconds = 4;

    /// <summary>The part of the rate that small writes can take from large ones, which must not starve.</summary>
    private const double SmallShare = 0.5;

    /// <summary>For so long after an answer was held back, people are told.</summary>
    private const long ToldMicros = 2_000_000;

    /// <summary>Reads wait behind queued writes, so writes queue only this long for a copy.</summary>
    private const long MaxQueuingMicros = 1_000_000;

    private readonly Dictionary<ReplicaId, CopySpeed> _speeds = [];
    private readonly WriteDebt _allWrites = new(clock);
    private readonly WriteDebt _smallWrites = new(clock);
    private long _stoppedMicros;
    private long? _heldBackMicros;

    /// <summary>Whether writers had to wait lately.</summary>
    public bool SlowsWriters => StopsWrites || clock.Micros - _heldBackMicros < ToldMicros;

    /// <summary>Whether the log for an outrun replica has exceeded its limit, so that no write may start until it has caught up.</summary>
    public bool StopsWrites { get; private set; }

    /// <summary>Whether writes have been stopped for so long that they must leave the queue that they share with reads.</summary>
    public bool HasStoppedLong => StopsWrites && clock.Micros - _stoppedMicros >= MaxQueuingMicros;

    /// <summary>When the outrun replicas will have caught up at their present speed.</summary>
    public long ExpectedEndMicros { get; private set; }

    /// <summary>Outrun replicas whose copies advance need the log after this entry. Null if there is none.</summary>
    public LogIndex? KeepsLogAfter { get; private set; }

    /// <summary>Whether a copy advanced at the last look.</summary>
    public bool HasAdvancingCopy { get; private set; }

    /// <summary>Whether that of an outrun voter did.</summary>
    public bool HasAdvancingVoter { get; private set; }

    /// <summary>Shortens the delay of a reply so that it arrives well before its request times out.</summary>
    public static uint LimitDelay(double delayMs, long remainingMicros) =>
        (uint)Math.Min(delayMs, Math.Max(0, remainingMicros) / 1e3 * 3 / 4);

    /// <summary>Whether a write of this size has to wait before it is proposed, if it can be queued.</summary>
    public bool IsFullFor(int bytes) => StopsWrites || DebtFor(bytes).Seconds > MaxDebtSeconds;

    /// <summary>Looks how far the copies are. Several times a second.</summary>
    public void Look(PartitionReplica replica, SnapshotTaker taker)
    {
        bool servesVoters = replica.Raft is { ServesOutrunVoters: true, HasOutrunVoter: true };
        bool wasStopped = StopsWrites;
        _stoppedMicros = wasStopped ? _stoppedMicros : clock.Micros;
        HasAdvancingCopy = HasAdvancingVoter = StopsWrites = false;
        (KeepsLogAfter, ExpectedEndMicros) = (null, 0);
        if (!replica.IsLeader || (replica.Raft.Configuration.Learners.Count == 0 && !servesVoters))
        {
            End();
            return;
        }

        double? least = null;
        foreach (ReplicaProgress follower in replica.Raft.Progress)
        {
            if (follower.IsVoter && !(servesVoters && follower.IsOutrun))
            {
                _speeds.Remove(follower.Replica);
                continue;
            }

            if (!_speeds.TryGetValue(follower.Replica, out CopySpeed? speed))
            {
                _speeds.Add(follower.Replica, speed = new CopySpeed());
            }

            CopyStep? step = CopyStep.Of(replica, follower, taker);
            speed.See(step, clock.Micros);
            if (speed.IsAdvancing(clock.Micros))
            {
                HasAdvancingCopy = true;
                HasAdvancingVoter |= follower.IsVoter;
                if (follower.IsOutrun)
                {
                    KeepLogFor(step!.Value, replica.Raft, wasStopped);
                    ExpectedEndMicros = Math.Max(ExpectedEndMicros, clock.Micros + speed.EstimateMicrosLeft(step.Value));
                }
            }

            double? left = speed.LeftToWriters(maxLogBytes, _allWrites.BytesPerSecond is not null, clock.Micros);
            least = least < left ? least : left ?? least;
        }

        SetRate(least);
    }

    /// <summary>Updates <see cref="KeepsLogAfter"/> before a full log is trimmed: a copy may have started since the last look.</summary>
    public void LookIfLogIsFull(PartitionReplica replica, SnapshotTaker taker)
    {
        if (_speeds.Count > 0 && replica.Raft.LogBytes > maxLogBytes)
        {
            Look(replica, taker);
        }
    }

    /// <summary>A write was done: for how long its answer is to be held back, in ms.</summary>
    /// <param name="bytes">What it takes of the log.</param>
    /// <param name="deadlineMicros">When it must be answered; it is well before.</param>
    public uint Charge(int bytes, long deadlineMicros)
    {
        if (_allWrites.BytesPerSecond is null)
        {
            return 0;
        }

        _allWrites.Add(bytes);
        _smallWrites.Add(bytes < largeBytes ? bytes : 0);
        uint delayMs = LimitDelay(1e3 * DebtFor(bytes).Seconds, deadlineMicros - clock.Micros);
        _heldBackMicros = delayMs > 0 ? clock.Micros : _heldBackMicros;
        return delayMs;
    }

    private void KeepLogFor(in CopyStep step, RaftNode raft, bool wasStopped)
    {
        LogIndex dropped = raft.FirstIndex.Previous;
        if (step.NeedsLogAfter < dropped)
        {
            // This attempt has failed already.
            return;
        }

        KeepsLogAfter = LogIndex.Min(KeepsLogAfter ?? step.NeedsLogAfter, step.NeedsLogAfter);

        // If writes resumed as soon as there is room, they could keep the replica a whole log behind forever.
        bool isOverLimit = step.NeedsLogAfter == dropped && raft.LogBytes - raft.UncommittedBytes > maxLogBytes;
        StopsWrites |= isOverLimit || (wasStopped && !step.HasCaughtUp);
    }

    private void End()
    {
        if (_speeds.Count > 0)
        {
            _speeds.Clear();
            SetRate(null);
        }
    }

    private void SetRate(double? bytesPerSecond)
    {
        bool hasLargeWrites = _allWrites.Bytes > _smallWrites.Bytes;
        _allWrites.SetRate(bytesPerSecond);
        _smallWrites.SetRate(hasLargeWrites ? SmallShare * bytesPerSecond : bytesPerSecond);
    }

    private WriteDebt DebtFor(int bytes) => bytes < largeBytes ? _smallWrites : _allWrites;
}
