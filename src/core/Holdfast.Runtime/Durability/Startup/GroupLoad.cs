using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Durability.Startup;

/// <summary>
/// Builds the state of one group from its snapshot, and at a start from the entries that are known to be committed. It belongs to the
/// thread of its <see cref="StateLoad"/> until that is back.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="recovered">What the directory held of it at the start; null for a snapshot that a leader has sent since.</param>
/// <param name="snapshot">Its snapshot; null without one.</param>
internal sealed class GroupLoad(GroupId group, RecoveredGroup? recovered, SnapshotReader? snapshot)
{
    private readonly EntryPlaces _places = recovered?.Places ?? new();
    private readonly LogIndex _through = recovered?.Applied ?? default;
    private readonly bool _canBeRebuilt = recovered?.CanBeRebuilt ?? true;
    private readonly List<Entry> _decoded = [];
    private int _run;
    private volatile bool _isAbandoned;

    /// <summary>The group.</summary>
    public GroupId Group => group;

    /// <summary>Whether it loads a snapshot that a leader has sent since the start.</summary>
    public bool IsReceived { get; } = recovered is null;

    /// <inheritdoc cref="EngineOptions.OnDamagedEntry"/>
    public Action<PartitionId, LogIndex>? OnDamagedEntry { get; init; }

    /// <summary>The threads that help to read the snapshot and to sort the keys; null if there are none.</summary>
    public LoadWorkers? Workers { get; set; }

    /// <summary>The bytes that it is loaded from.</summary>
    public long Bytes { get; } = recovered?.StoredBytes ?? snapshot!.Info.PayloadBytes;

    /// <summary>The records that <see cref="Apply(ReadOnlyMemory{byte})"/> is to be given, in their order.</summary>
    public IEnumerable<RecordPlace> Places => _places.Runs.TakeWhile(run => run.First <= _through).Select(static run => run.Place);

    /// <summary>Whether nobody needs the state any more, so that it may be incomplete.</summary>
    public bool IsAbandoned => _isAbandoned;

    /// <summary>Whether there is a point in going on.</summary>
    public bool IsWanted => !_isAbandoned && !IsSpoiled;

    /// <summary>Whether the snapshot is that of a state which had changed by itself. Another replica has to give its own.</summary>
    public bool IsSpoiled { get; private set; }

    /// <summary>The last entry after which replicas compare their states, and the checksum that this one had; zeros without one.</summary>
    public (LogIndex Index, ulong Checksum) Compared { get; private set; }

    /// <summary>The state of a partition.</summary>
    public KeyspaceState? Keyspace { get; private set; }

    /// <summary>The state of group 0.</summary>
    public SystemSnapshot? System { get; private set; }

    /// <summary>The most memory that the keys used on the way to that state, in bytes.</summary>
    public long PeakBytes { get; private set; }

    /// <summary>Breaks the work off. Any thread may.</summary>
    public void Abandon() => _isAbandoned = true;

    /// <summary>Begins with the snapshot, or with nothing.</summary>
    /// <exception cref="NodeStoppedException">It is a newer program's.</exception>
    public void Begin(IDisk disk, KeyspaceArena arena, KeyspaceShape shape)
    {
        if (group.IsSystem)
        {
            System = ReadSystem(disk);
            return;
        }

        if (snapshot is null)
        {
            Keyspace = new KeyspaceState(arena, shape.Options);
            Keyspace.PostponeOrder(Workers);
        }
        else
        {
            IEnumerable<ReadOnlyMemory<byte>> pieces =
                Workers is { } shared ? snapshot.ReadAll(disk, shared.Workers, shared.ChunkBytes) : snapshot.ReadAll(disk);
            Keyspace = ReadKeyspace(pieces, arena, shape.Options);
        }

        PeakBytes = Keyspace?.UsedBytes ?? 0;
        Keyspace?.KeepHistory(shape.HistoryBytes);
        Keyspace?.Reclaim(long.MaxValue);
    }

    /// <summary>Applies those entries of the next record that count.</summary>
    /// <exception cref="NodeStoppedException">One is a newer program's.</exception>
    public void Apply(ReadOnlyMemory<byte> record)
    {
        LogIndex first = _places.Runs[_run++].First;
        LogIndex last = _run < _places.Runs.Count ? LogIndex.Min(_through, _places.Runs[_run].First.Previous) : _through;
        bool isIntact = EntryBlock.TryDecode(record[LogRecords.EntriesHeaderBytes..], _decoded);
        Invariant.Require(isIntact, "a record that was read once is read again");
        ReadOnlySpan<Entry> entries = CollectionsMarshal.AsSpan(_decoded).Slice((int)(first - _decoded[0].Id.Index), (int)(last - first) + 1);
        try
        {
            for (int at = 0; at < entries.Length; at += KeyPrefetch.Capacity)
            {
                Apply(entries[at..Math.Min(at + KeyPrefetch.Capacity, entries.Length)]);
            }
        }
        catch (UnreadableCommandException unread)
        {
            throw NodeStoppedException.NeedsNewerProgram(group, unread);
        }

        // The decoded entries would keep the read buffer alive.
        _decoded.Clear();
        PeakBytes = Math.Max(PeakBytes, Keyspace?.UsedBytes ?? 0);

        // What a flush or a deleted collection left would otherwise add up over the whole log.
        long budget = long.MaxValue;
        Keyspace?.Reclaim(ref budget);
        Keyspace?.Compact(ref budget);
    }

    /// <summary>Lets go of the snapshot's file. On the engine's thread.</summary>
    public void Close() => snapshot?.Close();

    private SystemSnapshot ReadSystem(IDisk disk)
    {
        var bytes = new ArrayBufferWriter<byte>();
        foreach (ReadOnlyMemory<byte> piece in snapshot?.ReadAll(disk) ?? [])
        {
            bytes.Write(piece.Span);
        }

        return SystemSnapshot.Parser.ParseFrom(bytes.WrittenSpan);
    }

    private KeyspaceState? ReadKeyspace(IEnumerable<ReadOnlyMemory<byte>> pieces, KeyspaceArena arena, KeyspaceOptions options)
    {
        using var loader = new KeyspaceLoader(arena, options, Workers);
        loader.PostponeOrder();
        try
        {
            foreach (ReadOnlyMemory<byte> piece in pieces)
            {
                if (_isAbandoned)
                {
                    return null;
                }

                loader.Feed(piece.Span);
            }

            return loader.Complete();
        }
        catch (SnapshotFormatException damaged) when (IsReceived || (damaged.IsOfSpoiledState && _canBeRebuilt))
        {
            // Leaders write only formats that all nodes can read, so the sender's memory was damaged.
            IsSpoiled = true;
            return null;
        }
        catch (SnapshotFormatException malformed)
        {
            // The file's checksums hold, so it is as it was written.
            throw new NodeStoppedException($"the snapshots can't be opened: {malformed.Message}; start the version that wrote them", malformed);
        }
    }

    private void Apply(ReadOnlySpan<Entry> entries)
    {
        Keyspace?.Prefetch(entries);
        foreach (ref readonly Entry logged in entries)
        {
            Entry entry = Keyspace?.Resolve(logged) ?? logged;
            if (logged.WasRepaired(entry))
            {
                OnDamagedEntry?.Invoke(group.Partition, entry.Id.Index);
            }

            Keyspace?.Pieces.Update(logged, hasRoom: null);
            if (entry.Kind == EntryKind.Command)
            {
                Apply(entry.Id.Index, entry.Data.Span);
            }

            if (entry.Kind != logged.Kind)
            {
                PieceEntries.Recycle(entry.Data);
            }
        }
    }

    private void Apply(LogIndex index, ReadOnlySpan<byte> command)
    {
        if (Keyspace is not { } keyspace)
        {
            SystemReplica.Apply(System!, command);
            return;
        }

        var result = default(ApplyResult);
        keyspace.Apply(command, ref result);
        if (CommandCodec.IsCompare(command))
        {
            Compared = (index, keyspace.Checksum);
        }
    }
}
