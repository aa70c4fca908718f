using System.Globalization;
using Google.Protobuf;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Placing;
using Holdfast.Runtime.Rescue;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Recovery;

/// <summary>Opens a data directory: identity, snapshots, then the log on top of them.</summary>
public static class NodeRecovery
{
    /// <summary>The format of a manifest that any program opens. For each feature level there is one more.</summary>
    internal const uint FormatOfLevelZero = 1;

    private const uint NewestFormat = FormatOfLevelZero + FeatureLevels.Newest;

    /// <summary>The node that a directory belongs to; null when that is still to be decided, or can't be read, which <see cref="Open"/> explains.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static NodeId? OwnerOf(IDisk disk) => ManifestStore.Read(disk) is { State: ManifestState.Present } read
        ? new NodeId(Manifest.Parser.ParseFrom(read.Content.Span).Self.Id)
        : null;

    /// <summary>
    /// Reads everything, or begins a new directory; also in the place of a damaged one, where other nodes may have what it held. Blocks; called once,
    /// before the engine is made.
    /// </summary>
    /// <param name="disk">The directory.</param>
    /// <param name="options">What the node was started with.</param>
    /// <param name="arena">Where keyspaces live.</param>
    /// <param name="segmentBytes">The size of new log segments.</param>
    /// <param name="synced">Whether the disk's sync makes bytes durable.</param>
    /// <param name="random">Draws the incarnation of a new directory.</param>
    /// <param name="workers">Threads that read at once; null is the caller's alone.</param>
    /// <exception cref="NodeStoppedException">The directory is damaged, and the node has no others; or it is another node's, or a newer program's.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static RecoveredNode Open(
        IDisk disk, EngineOptions options, KeyspaceArena arena, long segmentBytes, bool synced, SeededRandom random, IWorkers? workers = null)
    {
        arena.IsRestoring = true;
        try
        {
            return OpenWhole(disk, options, arena, segmentBytes, synced, random, workers);
        }
        catch (NodeStoppedException damage) when (damage.Damage is not null && DamagedDirectory.TryReplace(disk, options, random))
        {
            RecoveredNode next = OpenWhole(disk, options, arena, segmentBytes, synced, random, workers);
            next.Damage = damage.Damage;
            return next;
        }
        finally
        {
            arena.IsRestoring = false;
        }
    }

    private static RecoveredNode OpenWhole(
        IDisk disk, EngineOptions options, KeyspaceArena arena, long segmentBytes, bool synced, SeededRandom random, IWorkers? workers)
    {
        Manifest manifest = OpenManifest(disk, options, random);
        DamagedDirectory.EndReplacing(disk, manifest);
        var incarnation = new Incarnation(manifest.Self.Incarnation);
        var replay = new GroupReplay(manifest, options, arena);
        try
        {
            RecoveredNode recovered = Replay(
                disk, options, manifest, replay, new LogOptions { Incarnation = incarnation, SegmentBytes = segmentBytes, Synced = synced }, workers);
            recovered.IsCounted = TryCountStart(disk, manifest, recovered.Log, random) && synced;
            recovered.HasDamagedFiles = DamagedFiles.Exist(disk);
            return recovered;
        }
        catch
        {
            // The arena is the caller's, and goes on without what was built in it.
            replay.AllForgotten();
            throw;
        }
    }

    /// <summary>Reads everything, for people to look at while the node is down. Nothing is made of it, and the start doesn't count.</summary>
    internal static RecoveredNode Read(IDisk disk, EngineOptions options, KeyspaceArena arena)
    {
        Manifest manifest = OpenManifest(disk, options, new SeededRandom(0));
        manifest.PendingRescue = null;
        var replay = new GroupReplay(manifest, options, arena);
        RecoveredNode node = Replay(disk, options, manifest, replay, new LogOptions { Incarnation = new Incarnation(manifest.Self.Incarnation) }, workers: null);
        replay.ApplyAll();
        return node;
    }

    private static RecoveredNode Replay(
        IDisk disk, EngineOptions options, Manifest manifest, GroupReplay replay, LogOptions logOptions, IWorkers? workers)
    {
        var held = new HeldReplicasReplay(manifest, replay, workers?.Count ?? 1);
        (SnapshotStore snapshots, RecoveredLog log) = ReadFiles(disk, logOptions, held, workers);
        if (log.Log is null)
        {
            throw new NodeStoppedException($"the log can't be opened: {log.Explanation}");
        }

        if (log.Verdict == LogVerdict.Empty && manifest.Map is not null)
        {
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the log of node {options.Self} is gone, and with it what it voted and acknowledged: {NodeStoppedException.WhatIsPossible}"))
            {
                Damage = "its log is gone",
            };
        }

        replay.Finish();
        if (log.Verdict == LogVerdict.Damaged || replay.Damage is not null)
        {
            log.Log.Dispose();
            string damage = log.Verdict == LogVerdict.Damaged ? log.Explanation : replay.Damage!;
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture, $"the data directory of node {options.Self} is damaged: {damage}; {NodeStoppedException.WhatIsPossible}"))
            {
                Damage = damage,
            };
        }

        RescuedGroups.GoOn(disk, manifest, replay, log.Log);
        return new RecoveredNode(manifest, log.Log, snapshots, replay.Groups, string.Join("; ", replay.Spoiled.Values.Prepend(log.Explanation))) { LeftBehind = held.LeftBehind };
    }

    private static (SnapshotStore Snapshots, RecoveredLog Log) ReadFiles(IDisk disk, LogOptions logOptions, HeldReplicasReplay held, IWorkers? workers)
    {
        try
        {
            RecoveredSnapshots snapshots = OpenSnapshots(disk, logOptions.Incarnation, held, workers);
            SnapshotStore store = snapshots.Store ?? throw new NodeStoppedException($"the snapshots can't be opened: {snapshots.Refused}");
            RecoveredLog log = WriteAheadLog.Recover(disk, logOptions, held, workers);
            held.BuildOrder(workers);
            return (store, log);
        }
        finally
        {
            held.Join();
        }
    }

    private static RecoveredSnapshots OpenSnapshots(IDisk disk, Incarnation incarnation, HeldReplicasReplay replay, IWorkers? workers)
    {
        try
        {
            return SnapshotStore.Recover(disk, incarnation, replay, workers);
        }
        catch (SnapshotFormatException malformed)
        {
            // The file's checksums hold, so it is as it was written.
            throw new NodeStoppedException($"the snapshots can't be opened: {malformed.Message}; start the version that wrote them", malformed);
        }
    }

    /// <summary>
    /// Counts the start, durably, before the node can say anything. False where the disk is full: then the directory is not held to its
    /// count this time, since a node must start for keys to be deleted.
    /// </summary>
    private static bool TryCountStart(IDisk disk, Manifest manifest, WriteAheadLog log, SeededRandom random)
    {
        // A start that came to nothing, as those of an older copy do, brings the directory no further, however often it is tried.
        DirectoryMark? trial = manifest.Mark is { IsTrial: true } last ? last : null;
        ulong written = trial?.Began ?? manifest.Skipped + log.CompletedThrough;
        manifest.Mark = new DirectoryMark
        {
            Node = manifest.Self.Id,
            Starts = trial?.Starts ?? (manifest.Mark?.Starts ?? 0) + 1,
            Start = random.NextUInt64(),
            Began = written,
            Written = written,
            IsTrial = true,
            Incarnation = manifest.Self.Incarnation,
        };
        try
        {
            ManifestStore.Write(manifest.ToByteArray()).Execute(disk);
            return true;
        }
        catch (DiskException failure) when (failure.Fault == DiskFault.Full)
        {
            return false;
        }
    }

    private static Manifest OpenManifest(IDisk disk, EngineOptions options, SeededRandom random)
    {
        ManifestRead read = ManifestStore.Read(disk);
        switch (read.State)
        {
            case ManifestState.Fresh:
                var fresh = new Manifest
                {
                    Format = FormatOfLevelZero,
                    Self = new Member { Id = options.Self.Value, Address = options.Address, Incarnation = random.NextUInt64() },
                };
                DiskWork write = ManifestStore.Write(fresh.ToByteArray());
                write.Execute(disk);
                return fresh;
            case ManifestState.Present:
                return Check(Manifest.Parser.ParseFrom(read.Content.Span), options);
            default:
                throw new NodeStoppedException($"the data directory can't be used: {read.Explanation}")
                {
                    Damage = read.State is ManifestState.Damaged or ManifestState.Missing ? read.Explanation : null,
                };
        }
    }

    private static Manifest Check(Manifest manifest, EngineOptions options)
    {
        if (manifest.Format > NewestFormat)
        {
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the data directory has format {manifest.Format}, and this program reads up to {NewestFormat}: start the newer program that wrote it"));
        }

        if (manifest.IsRemoved)
        {
            throw NodeStoppedException.Removed(options.Self);
        }

        if (manifest.NewestMap is not null && ClusterNodes.Find(manifest, new NodeId(manifest.Self.Id)) is { Member: var now } && now.Incarnation != manifest.Self.Incarnation)
        {
            throw NodeStoppedException.Replaced(now);
        }

        if (manifest.Damage.Length > 0)
        {
            throw new NodeStoppedException($"the data directory of node {options.Self} can't be used any more: {manifest.Damage}; {NodeStoppedException.WhatIsPossible}")
            {
                Damage = manifest.Damage,
            };
        }

        if (manifest.Self.Id != options.Self.Value)
        {
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the data directory belongs to node {manifest.Self.Id}, not to node {options.Self}: start it with --id {manifest.Self.Id}, or with another --data"));
        }

        if (manifest.FeatureLevel > options.MaxFeatureLevel)
        {
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the cluster of node {options.Self} is at feature level {manifest.FeatureLevel}, and --max-feature-level is {options.MaxFeatureLevel}: a level is never lowered, so leave it out"));
        }

        return manifest;
    }
}
