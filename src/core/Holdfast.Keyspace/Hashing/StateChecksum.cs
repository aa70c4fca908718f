namespace Holdfast.Keyspace;

/// <summary>The checksum that replicas compare, and the scrub that makes damaged memory show in it.</summary>
internal sealed class StateChecksum(RecordStore store, SessionTable sessions)
{
    private readonly HashRun _run = new();
    private bool _scrubsSessions;

    public ulong Value => store.Table.Checksum + sessions.State.Checksum + OfTimeAndLevel;

    private ulong OfTimeAndLevel => StateSum.OfTime(store.Clock.TimeMs) + StateSum.OfLevel(store.FeatureLevel);

    /// <summary>Computes the checksum from memory, in time proportional to the state.</summary>
    public ulong Recompute() =>
        store.Table.RecomputeChecksum(store.Elements) + sessions.State.RecomputeChecksum(store.Elements) + OfTimeAndLevel;

    /// <summary>Hashes about so many more bytes of the state, so that damage changes the checksum. True after a full pass.</summary>
    public bool Scrub(long maxBytes, bool isMemoryShort)
    {
        _scrubsSessions = _scrubsSessions || store.Table.Scrub(_run, store.Elements, isMemoryShort, ref maxBytes);
        bool isDone = _scrubsSessions && sessions.State.Scrub(_run, store.Elements, isMemoryShort, ref maxBytes);
        _scrubsSessions &= !isDone;
        return isDone;
    }
}
