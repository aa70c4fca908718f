namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Whether this node's disk is so much slower than most others' that one of those should lead. Where most are slow nothing is gained by that, and nothing changes.
/// </summary>
internal sealed class DiskRank
{
    /// <summary>Healthy disks are quicker, also under full load.</summary>
    private const long SlowMicros = 100_000;

    /// <summary>A batch that is under way may meet a moment that passes: it is waited for longer.</summary>
    private const long HangMicros = 700_000;

    private const int Times = 8;

    /// <summary>How long the disk must be well again before the node leads.</summary>
    private const long ProofMicros = 5_000_000;

    private long _lastBehindMicros;

    /// <summary>Whether the node leaves leading to others.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>Judges anew; true when the judgement changed.</summary>
    /// <param name="usualMicros">How long this node's batches take lately.</param>
    /// <param name="underWayMicros">How long the one has taken that is under way.</param>
    /// <param name="othersMicros">How long those of the others take that are up.</param>
    /// <param name="nodes">How many nodes there are.</param>
    /// <param name="nowMicros">The time.</param>
    public bool Judge(long usualMicros, long underWayMicros, IEnumerable<long> othersMicros, int nodes, long nowMicros)
    {
        bool isSlow = usualMicros >= SlowMicros || underWayMicros >= HangMicros;
        long own = Math.Max(usualMicros, underWayMicros);
        if (isSlow && othersMicros.Count(other => other * Times <= own) * 2 > nodes)
        {
            _lastBehindMicros = nowMicros;
        }

        bool before = IsBehind;
        IsBehind = _lastBehindMicros > 0 && nowMicros - _lastBehindMicros < (IsBehind ? ProofMicros : 1);
        return IsBehind != before;
    }
}
