using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>How far a keyspace has advanced: its revision and its group time. Only applied commands move them.</summary>
internal sealed class KeyspaceClock(Revision revision, ulong timeMs)
{
    /// <summary>
    /// The time at which a standby applies its primary's changes. Nothing has expired then, so a change finds its key as the primary did,
    /// however late it arrives. Part of what the log means.
    /// </summary>
    public const ulong ReplayMs = 1;

    /// <inheritdoc cref="KeyspaceState.Revision"/>
    public Revision Revision { get; set; } = revision;

    /// <inheritdoc cref="KeyspaceState.TimeMs"/>
    public ulong TimeMs { get; private set; } = timeMs;

    /// <summary>The time that the running operation sees: group time, or the time at which its transaction or long call started.</summary>
    public ulong ActingMs { get; set; } = timeMs;

    /// <summary>Whether the running operation is a change that a standby received from its primary.</summary>
    public bool IsReplaying => ActingMs == ReplayMs && TimeMs > ReplayMs;

    public Revision NextRevision() => Revision = Revision.Next;

    public bool IsPast(Record record) => record.IsPast(ActingMs);

    public void MoveTo(ulong stampMs)
    {
        if (stampMs > TimeMs)
        {
            TimeMs = ActingMs = stampMs;
        }
    }
}
