namespace Holdfast.Keyspace;

/// <summary>
/// The second byte of a note: an item between the head and the leases, from level 18 on. Notes are in
/// snapshots, so their layouts never change. Backups omit them, because a restore restarts all leases and ends all watches.
/// </summary>
internal enum SpaceNote : byte
{
    /// <summary>The <see cref="Keyspace.LeaseClock"/>.</summary>
    LeaseClock = 0x80,

    /// <summary>The revision from which <see cref="CompactedChanges"/> knows what has changed.</summary>
    KnownFrom = 0x81,

    /// <summary>A range of keys in <see cref="CompactedChanges"/>.</summary>
    FreedKeys = 0x82,

    /// <summary>The member ID of one of the <see cref="SpaceAlarms"/>.</summary>
    Alarm = 0x83,
}

/// <summary>What all notes have in common.</summary>
internal static class SpaceNotes
{
    public const int NameSize = 2;

    /// <summary>The second byte of a head belongs to a revision, which is not negative.</summary>
    public static bool IsNote(ReadOnlySpan<byte> item) => item is [(byte)SpacePart.Head, >= (byte)SpaceNote.LeaseClock, ..];

    public static bool HasLayout(ReadOnlySpan<byte> note) => (SpaceNote)note[1] switch
    {
        SpaceNote.LeaseClock => note.Length == LeaseClock.Size,
        SpaceNote.KnownFrom or SpaceNote.Alarm => note.Length == NameSize + sizeof(long),
        SpaceNote.FreedKeys => CompactedChanges.IsRange(note),
        _ => false,
    };

    public static SpaceItemWriter Begin(SpaceNote kind, Span<byte> buffer) => new SpaceItemWriter(buffer, SpacePart.Head).Add([(byte)kind]);
}
