using System.Globalization;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.QuorumRecovery;
using Holdfast.Runtime.Durability.Startup;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>Reads the snapshots and the log of one engine. Engines have nothing in common that this writes.</summary>
internal sealed class EngineRecovery(IDisk disk, EngineOptions options, Manifest manifest, EngineIndex seat, LogOptions logOptions, KeyspaceArena arena)
{
    private readonly GroupReplay _replay = new(manifest, options);
    private readonly KeyspaceShape _shape = new(manifest, options);
    private readonly List<StateLoad> _loads = [];
    private IReadOnlyCollection<GroupId> _leftBehind = [];
    private SnapshotStore? _snapshots;
    private RecoveredLog? _log;

    /// <summary>How many batches the log has, once it was read.</summary>
    public ulong Written => Log.CompletedThrough;

    /// <summary>What was found, and what was cut off.</summary>
    public IEnumerable<string> Findings => _replay.Spoiled.Values.Prepend(_log!.Explanation);

    private WriteAheadLog Log => _log?.Log ?? throw Invariant.Unreachable("a log is used once it was read");

    /// <summary>Verifies everything, and finds what the groups promised.</summary>
    /// <exception cref="NodeStoppedException">It can't be trusted, or is a newer program's.</exception>
    public void Read(IWorkers? workers)
    {
        RecoveredLog log = _log = ReadFiles(workers);
        if (log.Log is null)
        {
            throw new NodeStoppedException($"the log can't be opened: {log.Explanation}");
        }

        if (log.Verdict == LogVerdict.Empty && manifest.Map is not null)
        {
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the log of node {options.Self} is gone, including its votes and acknowledged writes; "
                    + $"{NodeStoppedException.WhatIsPossible}"))
            {
                Damage = "its log is gone",
            };
        }

        _replay.Finish();
        if (log.Verdict == LogVerdict.Damaged || _replay.Damage is not null)
        {
            string damage = log.Verdict == LogVerdict.Damaged ? log.Explanation : _replay.Damage!;
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture, $"the data directory of node {options.Self} is damaged: {damage}; {NodeStoppedException.WhatIsPossible}"))
            {
                Damage = damage,
            };
        }

        KeptRecords records = Log.KeepRecords();
        foreach (RecoveredGroup group in _replay.Groups.Values)
        {
            group.Unread.ReadInto(group.Entries, disk, records);
        }

        records.Release();
    }

    /// <summary>Opens what the states of its groups are loaded from, but for those that can't be trusted.</summary>
    public GroupLoad[] OpenStates() => [.. _replay.Groups.Where(static found => !found.Value.IsSpoiled).OrderBy(static found => found.Key).Select(found => Open(found.Key, found.Value))];

    /// <summary>The work of loading some of them together.</summary>
    public StateLoad NewLoad(IEnumerable<GroupLoad> groups)
    {
        _loads.Add(new StateLoad(disk, seat, _shape, KeyspaceArena.Branch(), Log.KeepRecords(), groups));
        return _loads[^1];
    }

    /// <summary>Takes the states of work that has run before the engine is made.</summary>
    public void Take(StateLoad load)
    {
        foreach (GroupLoad loaded in load.Finish(arena))
        {
            RecoveredGroup group = _replay.Groups[loaded.Group];
            (group.Load, group.Keyspace, group.System, group.IsSpoiled, group.Compared) = (null, loaded.Keyspace, loaded.System, loaded.IsSpoiled, loaded.Compared);
        }

        _loads.Remove(load);
    }

    /// <inheritdoc cref="RescuedGroups.GoOn(IDisk, Manifest, EngineOptions, GroupReplay, WriteAheadLog, Predicate{GroupId})"/>
    public void Rescue() => RescuedGroups.GoOn(disk, manifest, options, _replay, Log, IsOwn);

    /// <inheritdoc cref="GroupReplay.ApplyAll"/>
    public void ApplyAll() => _replay.ApplyAll();

    /// <summary>What the engine goes on from. Only the first one changes the manifest, so the others have a copy.</summary>
    public RecoveredNode ToNode(string report, IEnumerable<EngineRecovery> all) =>
        new(seat.IsFirst ? manifest : manifest.Clone(), arena, Log, _snapshots!, _replay.Groups, report)
        {
            Disk = disk,
            EngineIndex = seat,
            LeftBehind = _leftBehind,
            WrittenByOthers = [.. all.Where(other => other != this).Select(static other => other.Written)],
        };

    /// <summary>Gives back all that was built. The first engine's arena is the caller's, and goes on without it.</summary>
    public void Discard()
    {
        _loads.ForEach(load => load.Discard(arena));
        foreach (RecoveredGroup group in _replay.Groups.Values)
        {
            group.Keyspace?.Dispose();
        }

        _log?.Log?.Dispose();
        if (!seat.IsFirst)
        {
            arena.Dispose();
        }
    }

    private bool IsOwn(GroupId stored) => EngineLogs.EngineOf(manifest, seat.Count, stored) == seat.Number;

    private GroupLoad Open(GroupId group, RecoveredGroup recovered)
    {
        SnapshotReader? snapshot = _snapshots!.OpenNewest(StoredGroup.Of(group, HostedReplicas.Find(manifest, group) ?? default));
        Invariant.Require((snapshot?.Info.Id.Index ?? LogIndex.Zero) == recovered.SnapshotIndex, "a state is loaded from the snapshot that its log goes on from");
        return recovered.Load = new GroupLoad(group, recovered, snapshot) { OnDamagedEntry = options.OnDamagedEntry };
    }

    private RecoveredLog ReadFiles(IWorkers? workers)
    {
        var held = new HeldReplicasReplay(manifest, _replay, workers?.Count ?? 1);
        RecoveredSnapshots snapshots = SnapshotStore.Recover(disk, logOptions.Incarnation, held, workers, IsOwn);
        _snapshots = snapshots.Store ?? throw new NodeStoppedException($"the snapshots can't be opened: {snapshots.Refused}");
        RecoveredLog log = WriteAheadLog.Recover(disk, logOptions, held, workers);
        held.Join();
        _leftBehind = held.LeftBehind;
        return log;
    }
}
