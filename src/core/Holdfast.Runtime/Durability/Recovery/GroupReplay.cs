using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Durability.Checksums;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>
/// Finds out what the groups of a node promised, and whether their snapshots and log fit together. States are not built here: entries up to the commit
/// index that the log itself recorded count as applied, and their places are noted for <see cref="Durability.Startup.GroupLoad"/>. Only a bounded tail of them, for
/// followers that are a little behind, and what is not known to be committed stays in memory. For one thread at a time.
/// </summary>
internal sealed class GroupReplay(Manifest manifest, EngineOptions options)
{
    /// <summary>The applied entries that a group keeps if the budget allows. They cover what was in flight to a follower.</summary>
    private const long TailBytes = 2 << 20;

    private readonly List<Entry> _decoded = [];
    private readonly EntryBlockPool _blocks = new(Math.Min(TailBytes, MaxTailBytesOf(manifest, options)));
    private readonly long _maxTailBytes = MaxTailBytesOf(manifest, options);
    private (Stage Stage, GroupId Group, string What)? _damage;

    /// <summary>When damage shows.</summary>
    private enum Stage
    {
        Snapshot,
        Log,
        End,
    }

    /// <summary>The groups so far.</summary>
    public Dictionary<GroupId, RecoveredGroup> Groups { get; } = [];

    /// <summary>What can't be trusted, as a sentence; null when all can.</summary>
    public string? Damage => _damage?.What;

    /// <summary>What is damaged of states alone, which other replicas have, too.</summary>
    public SortedDictionary<GroupId, string> Spoiled { get; } = [];

    /// <summary>A replay of other groups, for another thread, until <see cref="Join"/>.</summary>
    public GroupReplay Branch() => new(manifest, options);

    /// <summary>Takes over the groups of a branch, and what it found.</summary>
    public void Join(GroupReplay branch)
    {
        foreach ((GroupId group, RecoveredGroup recovered) in branch.Groups)
        {
            Groups.Add(group, recovered);
        }

        foreach ((GroupId group, string what) in branch.Spoiled)
        {
            Spoiled.Add(group, what);
        }

        if (branch._damage is { } damage)
        {
            Note(damage);
        }
    }

    /// <inheritdoc cref="ISnapshotVisitor.Found"/>
    public void Found(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta, long payloadBytes)
    {
        if (Begin(group, id, meta) is { } recovered)
        {
            recovered.SnapshotBytes = payloadBytes;
            recovered.IsSpoiled = !group.IsSystem && QuarantineMarks.AreOf(manifest, group, id.Index);
        }
        else
        {
            Note((Stage.Snapshot, group, $"the snapshot of group {group} has no readable configuration"));
        }
    }

    /// <inheritdoc cref="ISnapshotVisitor.Damaged"/>
    public void Damaged(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta, string what)
    {
        string damage = string.Create(CultureInfo.InvariantCulture, $"snapshot {id} of group {group}: {what}");
        if (!group.IsSystem && !meta.IsEmpty && Begin(group, id, meta) is { CanBeRebuilt: true } recovered)
        {
            // The log goes on from there, and what the replica promised is in it.
            recovered.IsSpoiled = true;
            Spoiled.Add(group, $"{damage}; this replica will be rebuilt from the other replicas");
        }
        else
        {
            Note((Stage.Snapshot, group, damage));
        }
    }

    /// <inheritdoc cref="IRecordVisitor.State"/>
    public void State(GroupId group, ReadOnlySpan<byte> payload)
    {
        if (!LogRecords.TryDecodeState(payload, out HardState state, out EntryId restart))
        {
            throw new NodeStoppedException(
                $"the log contains a state record of group {group} that this version can't read; start the newer version that wrote it");
        }

        RecoveredGroup recovered = Find(group);
        recovered.HardState = state;
        if (restart.Index > LogIndex.Zero)
        {
            Restart(group, recovered, restart);
        }
    }

    /// <inheritdoc cref="IRecordVisitor.Entries"/>
    public void Entries(GroupId group, LogIndex first, LogIndex last, ReadOnlyMemory<byte> payload, RecordPlace place)
    {
        if (last < first)
        {
            // The log restarted here, and let go of what stood after the snapshot.
            return;
        }

        if (!LogRecords.TryDecodeEntriesHeader(payload.Span, out LogIndex commit))
        {
            throw new NodeStoppedException(
                $"the log contains entries of group {group} that this version can't read; start the newer version that wrote them");
        }

        RecoveredGroup recovered = Find(group);
        recovered.Commit = LogIndex.Max(recovered.Commit, commit);
        if (recovered.HasConflict && first > recovered.Base.Id.Index)
        {
            return;
        }

        if (first > recovered.Last.Index.Next)
        {
            // What stood between was freed, so it was written again, with all that followed, further on in the log (FreeEntries).
            recovered.HasGap = true;
            return;
        }

        recovered.HasGap = false;
        bool intact = EntryBlock.TryDecode(payload[LogRecords.EntriesHeaderBytes..], _decoded);
        if (!intact)
        {
            // Its checksum holds, so it is as it was written.
            throw NodeStoppedException.NeedsNewerProgram(group, new UnreadableCommandException(
                "entries that this version does not support"));
        }

        if (last <= recovered.SnapshotIndex)
        {
            // The log ended at this record when it was written, so entries read earlier that lie past the snapshot were overwritten.
            // LookForConflict can't be relied on here: the overwritten entry at the snapshot's index may be in a freed segment.
            Invariant.Require(recovered.Applied == recovered.SnapshotIndex, $"group {group}: no committed entry is overwritten ({first})");
            recovered.Truncate(keep: 0);
        }

        foreach (Entry entry in _decoded)
        {
            Add(group, recovered, entry, place);
        }

        // The decoded entries would keep the read buffer alive.
        _decoded.Clear();
        recovered.LoggedBytes += payload.Length;
        recovered.Applied = LogIndex.Min(recovered.Commit, recovered.Last.Index);
        Trim(recovered);
    }

    /// <inheritdoc cref="IRecordVisitor.Forgotten"/>
    public void Forgotten(GroupId group) => Groups.Remove(group);

    /// <inheritdoc cref="IRecordVisitor.AllForgotten"/>
    public void AllForgotten() => Groups.Clear();

    /// <summary>Checks what only the whole log can show.</summary>
    public void Finish()
    {
        foreach ((GroupId group, RecoveredGroup recovered) in Groups)
        {
            // What was known to be committed when a record was written stood before it, or in it.
            if (recovered.HasGap || recovered.Commit > recovered.Last.Index)
            {
                Note((Stage.End, group, $"the log of group {group} is missing the entries after {recovered.Last.Index}"));
            }
        }
    }

    /// <summary>Counts as applied also what isn't known to be committed: a partition that goes on from its replica here alone keeps that.</summary>
    public void ApplyAll()
    {
        foreach ((_, RecoveredGroup recovered) in Groups.Where(group => !group.Key.IsSystem))
        {
            recovered.Applied = recovered.Commit = recovered.Last.Index;
        }
    }

    /// <summary>A group; it begins where there is nothing of it yet.</summary>
    public RecoveredGroup Find(GroupId group)
    {
        if (!Groups.TryGetValue(group, out RecoveredGroup? recovered))
        {
            recovered = new RecoveredGroup { Base = InitialBase(group), Blocks = new EntryBlocks(_blocks) };
            Groups.Add(group, recovered);
        }

        return recovered;
    }

    /// <summary>The tails of all groups together fit the budget for log entries.</summary>
    private static long MaxTailBytesOf(Manifest manifest, EngineOptions options) =>
        Math.Min(options.Raft.MaxLogBytes, options.Budget.Replication.LimitBytes / (ClusterMaps.CountActivePartitions(manifest) + 1));

    /// <summary>Begins a group with what its snapshot says besides the state; null when that can't be read.</summary>
    private RecoveredGroup? Begin(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta)
    {
        if (!Configuration.TryDecode(SnapshotHeader.Parser.ParseFrom(meta).Configuration.Span, out Configuration? configuration))
        {
            return null;
        }

        return Groups[group] = new RecoveredGroup
        {
            Base = new SnapshotMeta(new EntryId(id.Term, id.Index), configuration),
            Applied = id.Index,
            Commit = id.Index,
            SnapshotIndex = id.Index,
            CanBeRebuilt = configuration.Voters.Count > 1,
            Blocks = new EntryBlocks(_blocks),
        };
    }

    /// <summary>Of several damages the same one is named, however the groups were dealt out.</summary>
    private void Note((Stage Stage, GroupId Group, string What) damage)
    {
        if (_damage is not { } first || (damage.Stage, damage.Group).CompareTo((first.Stage, first.Group)) < 0)
        {
            _damage = damage;
        }
    }

    private SnapshotMeta InitialBase(GroupId group) => new(default, HostedReplicas.FirstConfiguration(manifest, group));

    private void Restart(GroupId group, RecoveredGroup recovered, EntryId restart)
    {
        if (recovered.SnapshotIndex < restart.Index)
        {
            Note((Stage.Log, group, $"the log of group {group} starts after a snapshot at {restart}, but that snapshot is missing"));
            return;
        }

        // What stood in the log before is void, unless a newer snapshot made here has covered more since.
        recovered.HasGap = false;
        recovered.HasConflict = false;
        recovered.Truncate(keep: 0);
    }

    private static void Add(GroupId group, RecoveredGroup recovered, in Entry entry, RecordPlace place)
    {
        if (entry.Id.Index == recovered.SnapshotIndex && recovered.SnapshotIndex == recovered.Base.Id.Index)
        {
            LookForConflict(group, recovered, entry);
        }

        if (entry.Id.Index <= recovered.Base.Id.Index || recovered.HasConflict)
        {
            return;
        }

        LogIndex last = recovered.Last.Index;
        if (entry.Id.Index <= last)
        {
            int keep = (int)(entry.Id.Index - recovered.Base.Id.Index) - 1;
            if (recovered.Entries[keep].Id == entry.Id)
            {
                return;
            }

            Invariant.Require(entry.Id.Index > recovered.Applied, $"group {group}: no committed entry is overwritten (at {entry.Id})");
            recovered.Truncate(keep);
        }

        Invariant.Require(entry.Id.Index == recovered.Last.Index.Next, $"group {group}: the log has no gap before {entry.Id}");
        recovered.Entries.Add(entry is { Kind: not EntryKind.Configuration, Data.Length: >= UnreadEntries.MinBytes }
            ? recovered.Unread.Add(entry, place)
            : entry with { Data = recovered.Blocks.Copy(entry.Id.Index, entry.Data.Span) });
        recovered.KeptBytes += entry.Size;
        recovered.Places.Add(entry.Id.Index, place);
    }

    /// <summary>
    /// A snapshot may be ahead of the log on the disk. What stands at its place there, and after, may then be what was never committed, and was
    /// overwritten in memory alone.
    /// </summary>
    private static void LookForConflict(GroupId group, RecoveredGroup recovered, in Entry entry)
    {
        recovered.HasConflict = entry.Id != recovered.Base.Id;
        if (recovered.HasConflict)
        {
            Invariant.Require(recovered.Applied == recovered.SnapshotIndex, $"group {group}: no committed entry is overwritten (at {entry.Id})");
            recovered.Truncate(keep: 0);
        }
    }

    /// <summary>Forgets applied entries beyond the tail, in bulk, so that the list is not moved each time.</summary>
    private void Trim(RecoveredGroup recovered)
    {
        long kept = recovered.KeptBytes;
        long most = Math.Min(TailBytes, _maxTailBytes);
        if (kept <= most)
        {
            return;
        }

        int drop = 0;
        Configuration configuration = recovered.Base.Configuration;
        int applied = (int)(recovered.Applied - recovered.Base.Id.Index);
        while (drop < applied && kept > most / 2)
        {
            Entry entry = recovered.Entries[drop++];
            kept -= recovered.Unread.Remove(entry);
            if (entry.Kind == EntryKind.Configuration && Configuration.TryDecode(entry.Data.Span, out Configuration? changed))
            {
                configuration = changed!;
            }
        }

        if (drop > 0)
        {
            recovered.Dropped ??= new StoredTerms(recovered.Base.Id);
            recovered.Dropped.Add(CollectionsMarshal.AsSpan(recovered.Entries)[..drop]);
            recovered.Base = new SnapshotMeta(recovered.Entries[drop - 1].Id, configuration);
            recovered.Entries.RemoveRange(0, drop);
            recovered.Blocks.Release(recovered.Base.Id.Index);
            recovered.KeptBytes = kept;
        }
    }
}
