using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Snapshots;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Throttles the writers of a partition that outrun a replica's copy of it. The log after the copy's snapshot is kept only up to a limit,
/// and beyond that the copy would restart, perhaps forever. Writes are applied at once, but their replies are delayed (docs/adr/0031).
/// </summary>
/// <param name="clock">The time.</param>
/// <param name="maxLogBytes">The most log that is kept for copies.</param>
internal sealed class CopyPace(RaftClock clock, long maxLogBytes)
{
    /// <summary>Above so many seconds of writes whose answers are held back, others are not taken yet. Most requests have a deadline of five.</summary>
    private const double MostOwedSeconds = 4;

    /// <summary>For so long after an answer was held back, people are told.</summary>
    private const long ToldMicros = 2_000_000;

    private readonly Dictionary<ReplicaId, CopySpeed> _speeds = [];
    private double? _bytesPerSecond;
    private double _owedBytes;
    private long _settledMicros;
    private long? _heldBackMicros;

    /// <summary>Whether writers had to wait lately.</summary>
    public bool SlowsWriters => clock.Micros - _heldBackMicros < ToldMicros;

    /// <summary>Whether so many answers are held back that writes have to wait before they are proposed.</summary>
    public bool IsFull => _bytesPerSecond is { } rate && OwedBytes(rate) > rate * MostOwedSeconds;

    /// <summary>Whether a copy advanced at the last look.</summary>
    public bool HasAdvancingCopy { get; private set; }

    /// <summary>Whether that of an outrun voter did.</summary>
    public bool HasAdvancingVoter { get; private set; }

    /// <summary>Looks how far the copies are. Several times a second.</summary>
    public void Look(PartitionReplica replica, SnapshotTaker taker)
    {
        bool servesVoters = replica.Raft is { ServesOutrunVoters: true, HasOutrunVoter: true };
        HasAdvancingCopy = HasAdvancingVoter = false;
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

            speed.See(CopyStep.Of(replica, follower, taker), clock.Micros);
            HasAdvancingCopy |= speed.IsAdvancing(clock.Micros);
            HasAdvancingVoter |= follower.IsVoter && speed.IsAdvancing(clock.Micros);
            double? left = speed.LeftToWriters(maxLogBytes, _bytesPerSecond is not null, clock.Micros);
            least = least < left ? least : left ?? least;
        }

        _owedBytes = _bytesPerSecond is { } before && least is not null ? OwedBytes(before) : 0;
        _settledMicros = clock.Micros;
        _bytesPerSecond = least;
    }

    /// <summary>A write was done: for how long its answer is to be held back, in ms.</summary>
    /// <param name="bytes">What it takes of the log.</param>
    /// <param name="deadlineMicros">When it must be answered; it is well before.</param>
    public uint Charge(int bytes, long deadlineMicros)
    {
        if (_bytesPerSecond is not { } rate)
        {
            return 0;
        }

        _owedBytes = OwedBytes(rate) + bytes;
        _settledMicros = clock.Micros;
        double leftMs = Math.Max(0, deadlineMicros - clock.Micros) / 1e3;
        uint delayMs = (uint)Math.Min(1e3 * _owedBytes / rate, leftMs * 3 / 4);
        _heldBackMicros = delayMs > 0 ? clock.Micros : _heldBackMicros;
        return delayMs;
    }

    private void End()
    {
        if (_speeds.Count > 0)
        {
            _speeds.Clear();
            _bytesPerSecond = null;
        }
    }

    private double OwedBytes(double rate) => Math.Max(0, _owedBytes - (rate * (clock.Micros - _settledMicros) / 1e6));
}
