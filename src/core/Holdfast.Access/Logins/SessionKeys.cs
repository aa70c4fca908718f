namespace Holdfast.Access;

/// <summary>The keys that sign browser sessions (docs/adr/0055). Times are in ms since the Unix epoch.</summary>
/// <param name="Current">The newest key; empty until the first change of a user.</param>
/// <param name="Previous">The key before it; empty if there was none, or if its sessions were ended.</param>
/// <param name="RotatedMs">When the key was last replaced; 0 if never.</param>
public readonly record struct SessionKeys(ReadOnlyMemory<byte> Current, ReadOnlyMemory<byte> Previous = default, long RotatedMs = 0)
{
    /// <summary>How long a session lasts at most.</summary>
    public const long SessionMs = 12 * 3_600_000;

    private const long RotationMs = 24 * 3_600_000;

    /// <summary>The previous key still signs for this long, so that no node gets a signature by a key that it doesn't know yet.</summary>
    private const long SpreadMs = 60_000;

    /// <summary>Whether the last replacement ended all sessions.</summary>
    public bool EndedSessions => RotatedMs > 0 && Previous.IsEmpty;

    /// <summary>Whether the key is due to be replaced.</summary>
    public bool IsDue(long unixMs) => !Current.IsEmpty && unixMs - RotatedMs >= RotationMs;

    /// <summary>The key that signs new sessions.</summary>
    public ReadOnlyMemory<byte> SigningKey(long unixMs) => !Previous.IsEmpty && unixMs < RotatedMs + SpreadMs ? Previous : Current;

    /// <summary>Until when signatures by a key are accepted. An empty key stands for the one a node uses before there are users.</summary>
    internal long AcceptedUntilMs(ReadOnlySpan<byte> key) =>
        key.IsEmpty ? EndedSessions ? long.MinValue : long.MaxValue
        : key.SequenceEqual(Current.Span) ? long.MaxValue
        : key.SequenceEqual(Previous.Span) ? RotatedMs + SpreadMs + SessionMs
        : long.MinValue;
}
