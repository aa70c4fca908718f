using Holdfast.Consensus;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Durability.Checksums;

/// <summary>What a replica of a partition knows of how its state compares with the others', and what followed from that.</summary>
internal sealed class Comparison
{
    /// <summary>The checksums of its group.</summary>
    public StateSums Sums { get; } = new();

    /// <summary>Why it serves nothing; null as long as it is not known to differ.</summary>
    public Quarantine? Quarantine { get; set; }

    /// <summary>The last entry that it had applied when its memory was seen to change by itself; zero while it was not, or others have the same state since.</summary>
    public LogIndex DamagedAt { get; set; }

    /// <summary>
    /// Whether its memory changed by itself. So it is the one to give way where no majority tells who is right. That alone is no reason: a fault in how
    /// checksums are kept would show on all replicas, which then agree.
    /// </summary>
    public bool IsDamaged => DamagedAt > LogIndex.Zero;

    /// <summary>The last entry that it proposed for all to compare their states after.</summary>
    public EntryId Proposed { get; set; }

    /// <summary>When it proposed that, in the engine's time.</summary>
    public long ProposedMicros { get; set; }

    /// <summary>The last entry whose checksum others were told of, and since when.</summary>
    public LogIndex ToldOf { get; set; }

    /// <summary>Since when they are told, in the engine's time.</summary>
    public long ToldSinceMicros { get; set; }

    /// <summary>How often its state was replaced by another's, each time soon after the time before.</summary>
    public int Rebuilds { get; set; }

    /// <summary>When that last happened, in the engine's time.</summary>
    public long RebuiltMicros { get; set; }
}

/// <summary>A replica whose state differs from that of a majority: it serves nothing, and its log and vote count as before.</summary>
/// <param name="IsFinal">
/// It differed again soon after it had been rebuilt, so that is not tried once more before its node is started again.
/// </param>
internal sealed record Quarantine(bool IsFinal)
{
    /// <summary>Whether the disk says so too, so that no snapshot of this state passes for sound after a restart.</summary>
    public bool IsOnDisk { get; set; }

    /// <summary>Whether that is being written.</summary>
    public bool IsBeingWritten { get; set; }
}
