using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Startup;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>What a data directory held for an engine when the node started. That of the first engine leads to the others'.</summary>
public sealed class RecoveredNode
{
    internal RecoveredNode(Manifest manifest, KeyspaceArena arena, WriteAheadLog log, SnapshotStore snapshots, Dictionary<GroupId, RecoveredGroup> groups, string report)
    {
        Manifest = manifest;
        Arena = arena;
        Log = log;
        Snapshots = snapshots;
        Groups = groups;
        Report = report;
    }

    /// <summary>A sentence for the operator: what was found, and what was cut off.</summary>
    public string Report => Damage is null ? field
        : $"the directory was damaged ({Damage}), so its files were moved to {DamagedFiles.Folder}/ "
            + "and its data will be rebuilt from the other nodes";

    /// <summary>What was wrong with the directory whose place this one takes; null when it takes none.</summary>
    public string? Damage { get; internal set; }

    /// <summary>The directory's incarnation.</summary>
    public Incarnation Incarnation => new(Manifest.Self.Incarnation);

    /// <summary>The engine that it is for.</summary>
    public EngineIndex EngineIndex { get; internal init; }

    /// <summary>Of the first engine, what there is for the others.</summary>
    public IReadOnlyList<RecoveredNode> Others { get; internal set; } = [];

    /// <summary>
    /// The states that are still to be loaded, for all engines, in the order in which to begin. The host runs each once the engines are made, and then gives it
    /// to its engine.
    /// </summary>
    public IReadOnlyList<StateLoad> Loads { get; internal set; } = [];

    /// <summary>How many batches the logs of the other engines have.</summary>
    internal IReadOnlyList<ulong> WrittenByOthers { get; init; } = [];

    internal Manifest Manifest { get; }

    /// <summary>The directory, for later loads. The engine's own thread never uses it.</summary>
    internal IDisk Disk { get; init; } = null!;

    /// <summary>The threads for later loads; null if there are none.</summary>
    internal IWorkers? Workers { get; set; }

    /// <summary>Where the keyspaces live; the engine's until it is disposed.</summary>
    internal KeyspaceArena Arena { get; }

    /// <summary>Whether the manifest's mark holds: this start is counted, and what the log has written is durable.</summary>
    internal bool IsCounted { get; set; }

    /// <summary>Whether nobody watched when the node stopped (<see cref="UnwatchedMark"/>).</summary>
    internal bool WasUnwatched { get; set; }

    /// <summary>Whether there are files of a damaged directory that this one took the place of.</summary>
    internal bool HasDamagedFiles { get; set; }

    internal WriteAheadLog Log { get; }

    internal SnapshotStore Snapshots { get; }

    internal Dictionary<GroupId, RecoveredGroup> Groups { get; }

    /// <summary>The numbers under which there is something of replicas that the node gave up.</summary>
    internal IReadOnlyCollection<GroupId> LeftBehind { get; init; } = [];
}

/// <summary>What a data directory held of one group.</summary>
internal sealed class RecoveredGroup
{
    /// <summary>Term and vote.</summary>
    public HardState HardState { get; set; }

    /// <summary>Where the entries kept in memory begin.</summary>
    public required SnapshotMeta Base { get; set; }

    /// <summary>The entries from the snapshot to <see cref="Base"/>; null if there are none.</summary>
    public StoredTerms? Dropped { get; set; }

    /// <summary>The entries after it.</summary>
    public List<Entry> Entries { get; } = [];

    /// <summary>Holds the bytes of the entries that were read from the log.</summary>
    public required EntryBlocks Blocks { get; init; }

    /// <summary>The entries that have no data until the whole log was scanned.</summary>
    public UnreadEntries Unread { get; } = new();

    /// <summary>What those entries count for.</summary>
    public long KeptBytes { get; set; }

    /// <summary>The last entry of the log.</summary>
    public EntryId Last => Entries.Count > 0 ? Entries[^1].Id : Base.Id;

    /// <summary>Where the log has the entries after the snapshot.</summary>
    public EntryPlaces Places { get; } = new();

    /// <summary>How far the state is, once it is loaded.</summary>
    public LogIndex Applied { get; set; }

    /// <summary>What is known to be committed.</summary>
    public LogIndex Commit { get; set; }

    /// <summary>The newest durable snapshot.</summary>
    public LogIndex SnapshotIndex { get; set; }

    /// <summary>The bytes of that snapshot.</summary>
    public long SnapshotBytes { get; set; }

    /// <summary>Whether that snapshot names other replicas to take the state from.</summary>
    public bool CanBeRebuilt { get; init; }

    /// <summary>Whether the log had entries that follow on others not read yet, and those were not read since.</summary>
    public bool HasGap { get; set; }

    /// <summary>Whether the log has another entry where the snapshot ends: then that one and those after it are void.</summary>
    public bool HasConflict { get; set; }

    /// <summary>The bytes of log since that snapshot.</summary>
    public long LoggedBytes { get; set; }

    /// <summary>The bytes that the state is loaded from.</summary>
    public long StoredBytes => SnapshotBytes + LoggedBytes;

    /// <summary>Whether the state can't be trusted, or not even read: the log goes on from its snapshot, and the state is to come from another replica.</summary>
    public bool IsSpoiled { get; set; }

    /// <summary>The last entry after which replicas compare their states, and the checksum that this one had; zeros without one.</summary>
    public (LogIndex Index, ulong Checksum) Compared { get; set; }

    /// <summary>What brings the state while the engine runs; null when that is here, or spoiled.</summary>
    public GroupLoad? Load { get; set; }

    /// <summary>The state of a partition.</summary>
    public KeyspaceState? Keyspace { get; set; }

    /// <summary>The state of group 0.</summary>
    public SystemSnapshot? System { get; set; }

    /// <summary>Removes all entries but the first so many.</summary>
    public void Truncate(int keep)
    {
        for (int i = keep; i < Entries.Count; i++)
        {
            KeptBytes -= Unread.Remove(Entries[i]);
        }

        Entries.RemoveRange(keep, Entries.Count - keep);
        Blocks.Truncate(Last.Index.Next);
        Places.Truncate(Last.Index.Next);
    }
}
