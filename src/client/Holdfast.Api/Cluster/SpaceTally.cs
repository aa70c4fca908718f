namespace Holdfast.Api;

/// <summary>A space that a partition holds.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Revision">The current revision.</param>
/// <param name="Compacted">The lowest revision that can be read.</param>
/// <param name="Size">Its size.</param>
public readonly record struct SpaceTally(string Name, long Revision, long Compacted, SpaceSize Size)
{
    /// <summary>The part of its size that compaction can free.</summary>
    public long HistoryBytes { get; init; }

    /// <summary>Its quota; zero if it has none.</summary>
    public long QuotaBytes { get; init; }

    /// <summary>Whether only clients compact it.</summary>
    public bool IsCompactionOff { get; init; }

    /// <summary>Whether a client has activated an alarm, so that it refuses puts.</summary>
    public bool HasAlarm { get; init; }

    /// <summary>Whether it is at its quota, and so refuses puts. History that is about to be compacted does not count.</summary>
    public bool IsOverQuota() => QuotaBytes > 0 && Size.Bytes - (IsCompactionOff ? 0 : SpareHistoryUnder(QuotaBytes)) >= QuotaBytes;

    /// <summary>Whether a node that holds it is nearly full, and its history is a cause that only an operator can remove.</summary>
    public bool FillsMemoryOf(NodeView node) => IsCompactionOff && node is { State: not NodeState.Down, MaxMemoryBytes: > 0 and var max }
        && node.MemoryBytes >= max - (max / 16) && HistoryBytes >= max / 32;

    /// <summary>The history that a space keeps even when it is short of room under a limit, so that its watches continue.</summary>
    public static long ReservedHistoryUnder(long limitBytes) => limitBytes / 256;

    private long SpareHistoryUnder(long limitBytes) => Math.Max(0, HistoryBytes - ReservedHistoryUnder(limitBytes));
}
