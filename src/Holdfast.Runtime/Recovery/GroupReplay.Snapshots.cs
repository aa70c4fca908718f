using System.Buffers;
using System.Globalization;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Comparing;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Recovery;

/// <content>The snapshots that the groups begin with.</content>
internal sealed partial class GroupReplay
{
    private GroupId _snapshotGroup;
    private KeyspaceLoader? _loader;
    private ArrayBufferWriter<byte>? _system;

    /// <inheritdoc cref="ISnapshotVisitor.Begin"/>
    public void Begin(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta)
    {
        if (!TryBegin(group, id, meta))
        {
            Note((Stage.Snapshot, group, $"the snapshot of group {group} has no readable configuration"));
            return;
        }

        if (group.IsSystem)
        {
            _system = new ArrayBufferWriter<byte>();
        }
        else if (QuarantineMarks.AreOf(manifest, group, id.Index))
        {
            Groups[group].IsSpoiled = true;
        }
        else
        {
            _loader = NewLoader();
            _loader.PostponeOrder();
        }
    }

    /// <inheritdoc cref="ISnapshotVisitor.Chunk"/>
    public void Chunk(ReadOnlySpan<byte> payload)
    {
        _system?.Write(payload);
        try
        {
            _loader?.Feed(payload);
        }
        catch (SnapshotFormatException damaged) when (damaged.IsOfSpoiledState && CanBeRebuilt)
        {
            Groups[_snapshotGroup].IsSpoiled = true;
            _loader!.Dispose();
            _loader = null;
        }
    }

    /// <summary>
    /// Whether the group that is read has other replicas to take the state from. Leaders of the first version give it to nobody who asks. But a node that
    /// did not start would keep the cluster at their level.
    /// </summary>
    private bool CanBeRebuilt => Groups[_snapshotGroup].Base.Configuration.Voters.Count > 1;

    /// <inheritdoc cref="ISnapshotVisitor.End"/>
    public void End()
    {
        if (_system is not null)
        {
            Groups[_snapshotGroup].System = SystemSnapshot.Parser.ParseFrom(_system.WrittenSpan);
        }

        if (_loader is not null)
        {
            KeyspaceState keyspace = Groups[_snapshotGroup].Keyspace = _loader.Complete();
            keyspace.KeepHistory(_historyBytes);
            keyspace.Reclaim(long.MaxValue);
        }

        _system = null;
        _loader = null;
    }

    /// <inheritdoc cref="ISnapshotVisitor.Damaged"/>
    public void Damaged(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta, string what)
    {
        string damage = string.Create(CultureInfo.InvariantCulture, $"snapshot {id} of group {group}: {what}");
        if (!group.IsSystem && !meta.IsEmpty && TryBegin(group, id, meta) && CanBeRebuilt)
        {
            // The log goes on from there, and what the replica promised is in it.
            Groups[group].IsSpoiled = true;
            Spoiled.Add(group, $"{damage}, which the other replicas still have");
        }
        else
        {
            Note((Stage.Snapshot, group, damage));
        }
    }

    private KeyspaceLoader NewLoader() => new(_arena, KeyspaceOptions());

    /// <summary>Begins a group with what its snapshot says besides the state.</summary>
    private bool TryBegin(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta)
    {
        if (!Configuration.TryDecode(SnapshotHeader.Parser.ParseFrom(meta).Configuration.Span, out Configuration? configuration))
        {
            return false;
        }

        _snapshotGroup = group;
        Groups[group] = new RecoveredGroup
        {
            Base = new SnapshotMeta(new EntryId(id.Term, id.Index), configuration!),
            Applied = id.Index,
            Commit = id.Index,
            SnapshotIndex = id.Index,
            Blocks = new EntryBlocks(_blocks),
        };
        return true;
    }
}
