using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Which changes a <see cref="KeyspaceState.ReadChanges"/> gives, in the order of their revisions.</summary>
public readonly ref struct ChangeQuery
{
    /// <summary>All changes.</summary>
    public ChangeQuery()
    {
    }

    /// <summary>The revision after which to begin.</summary>
    public Revision After { get; init; }

    /// <summary>The prefix of the keys. Flushes and the markers of hand-overs are always returned.</summary>
    public ReadOnlySpan<byte> Prefix { get; init; }

    /// <summary>Whether entries of the kind <see cref="Api.ChangeKind.Events"/> are included.</summary>
    public bool WithEvents { get; init; }

    /// <summary>Puts of longer values come without them.</summary>
    public int MaxStringBytes { get; init; } = int.MaxValue;

    /// <summary>A put of a long string may be left out if its key has a later one up to this revision.</summary>
    public Revision LastOnlyUntil { get; init; }

    /// <summary>
    /// Stops once the keys and values given, and 32 bytes for each, or 48 if it names a transaction, add up to this many bytes: at most one revision goes beyond, and one
    /// is always given.
    /// </summary>
    public long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>Stops once so many bytes of history were looked at, whether they matched or not; at least one revision is.</summary>
    public long MaxScannedBytes { get; init; } = long.MaxValue;
}

/// <summary>What a <see cref="KeyspaceState.ReadChanges"/> gave.</summary>
/// <param name="Through">The revision up to which all changes that match were given: where to go on.</param>
/// <param name="More">Whether there are more changes after that.</param>
/// <param name="HasGap">
/// Whether changes after <see cref="ChangeQuery.After"/> are not kept any more. Then none was given, and <paramref name="Through"/> is
/// <see cref="KeyspaceState.HistoryFloor"/>.
/// </param>
public readonly record struct ChangesResult(Revision Through, bool More, bool HasGap);
