using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>How far a keyspace has advanced: its revision and its group time. Only applied commands move them.</summary>
internal sealed class KeyspaceClock(Revision revision, ulong timeMs)
{
    /// <inheritdoc cref="KeyspaceState.Revision"/>
    public Revision Revision { get; set; } = revision;

    /// <inheritdoc cref="KeyspaceState.TimeMs"/>
    public ulong TimeMs { get; private set; } = timeMs;

    /// <summary>The time that the running operation sees: group time, or the time at which its transaction or long call started.</summary>
    public ulong ActingMs { get; set; } = timeMs;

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
