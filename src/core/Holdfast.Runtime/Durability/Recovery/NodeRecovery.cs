using System.Globalization;
using Google.Protobuf;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Durability.Startup;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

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
    /// Verifies everything, or begins a new directory; also in the place of a damaged one, where other nodes may have what it held. Blocks; called once,
    /// before the engine is made. Large states are left to <see cref="RecoveredNode.Loads"/>.
    /// </summary>
    /// <param name="disk">The directory.</param>
    /// <param name="options">What the node was started with.</param>
    /// <param name="arena">Where the first engine's keyspaces live.</param>
    /// <param name="segmentBytes">The size of new log segments.</param>
    /// <param name="synced">Whether the disk's sync makes bytes durable.</param>
    /// <param name="random">Draws the incarnation of a new directory.</param>
    /// <param name="workers">Threads that read at once; null is the caller's alone.</param>
    /// <exception cref="NodeStoppedException">The directory is damaged, and the node has no others; or it is another node's, or a newer program's.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static RecoveredNode Open(
        IDisk disk, EngineOptions options, KeyspaceArena arena, long segmentBytes, bool synced, SeededRandom random, IWorkers? workers = null)
    {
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
    }

    private static RecoveredNode OpenWhole(
        IDisk disk, EngineOptions options, KeyspaceArena arena, long segmentBytes, bool synced, SeededRandom random, IWorkers? workers)
    {
        Manifest manifest = OpenManifest(disk, options, random);
        DamagedDirectory.EndReplacing(disk, manifest);
        if (manifest.Formation is not null
            && ClusterNodes.Of(manifest).All(node => node.Member.Id == manifest.Self.Id || node.Standing == NodeStanding.Left)
            && ClusterNodes.MembersOf(manifest).Length == 1)
        {
            // No other node has to find this one, so its address may change. The next placement round records it in the map.
            manifest.Self = new Member(manifest.Self) { Address = options.Address };
        }

        var first = new LogOptions { Incarnation = new Incarnation(manifest.Self.Incarnation), SegmentBytes = segmentBytes, Synced = synced };
        string? hindrance = EngineLogs.Deal(disk, manifest, options, first);
        LogOptions[] logs = EngineLogs.Of(manifest, first);
        EngineRecovery[] engines = RecoveriesOf(disk, options, manifest, logs, arena);
        try
        {
            ReadAll(engines, workers);
            List<StateLoad> loads = Load(engines, manifest, options, workers);
            Array.ForEach(engines, static engine => engine.Rescue());
            manifest.PendingRescue = null;
            EngineLogs.ClearUp(disk, manifest, logs);
            bool wasUnwatched = UnwatchedMark.IsIn(manifest);
            bool isCounted = TryCountStart(disk, manifest, engines.Aggregate(0UL, static (sum, engine) => sum + engine.Written), random) && synced;
            RecoveredNode recovered = NodeOf(engines, hindrance);
            foreach (RecoveredNode part in recovered.Others.Prepend(recovered))
            {
                (part.IsCounted, part.WasUnwatched, part.Loads, part.Workers) = (isCounted, wasUnwatched, loads, workers);
            }

            recovered.HasDamagedFiles = DamagedFiles.Exist(disk);
            return recovered;
        }
        catch
        {
            Array.ForEach(engines, static engine => engine.Discard());
            throw;
        }
    }

    /// <summary>Reads everything, and lets people look at it while the node is down. Nothing is made of it, and the start doesn't count.</summary>
    internal static T Read<T>(IDisk disk, EngineOptions options, Func<RecoveredNode, T> look)
    {
        using var arena = new KeyspaceArena();
        Manifest manifest = OpenManifest(disk, options, new SeededRandom(0));
        EngineRecovery[] engines = RecoveriesOf(disk, options, manifest, EngineLogs.Of(manifest, new LogOptions { Incarnation = new Incarnation(manifest.Self.Incarnation) }), arena);
        try
        {
            ReadAll(engines, workers: null);
            Array.ForEach(engines, static engine => engine.ApplyAll());
            Load(engines, manifest, options with { LoadedFirstBytes = long.MaxValue }, workers: null);
            return look(NodeOf(engines, hindrance: null));
        }
        finally
        {
            Array.ForEach(engines, static engine => engine.Discard());
        }
    }

    private static EngineRecovery[] RecoveriesOf(IDisk disk, EngineOptions options, Manifest manifest, LogOptions[] logs, KeyspaceArena arena) =>
        [.. logs.Select((log, number) => new EngineRecovery(disk, options, manifest, new EngineIndex(number, logs.Length), log, number == 0 ? arena : new KeyspaceArena()))];

    private static void ReadAll(EngineRecovery[] engines, IWorkers? workers)
    {
        var steps = new SharedSteps<EngineRecovery>(workers, engine => engine.Read(workers));
        for (int number = 0; number < engines.Length; number++)
        {
            steps.Add(number, engines[number]);
        }

        steps.Run();
    }

    /// <summary>Loads group 0, and the partitions if they are small. Returns what is left to do.</summary>
    private static List<StateLoad> Load(EngineRecovery[] engines, Manifest manifest, EngineOptions options, IWorkers? workers)
    {
        List<(int Engine, GroupLoad Group)> groups = [.. engines.SelectMany(static (engine, number) => engine.OpenStates().Select(group => (number, group)))];
        List<(int Engine, GroupLoad Group)> partitions = groups.FindAll(static state => !state.Group.Group.IsSystem);
        List<StateLoad> first = [.. groups.Except(partitions).Select(system => engines[system.Engine].NewLoad([system.Group]))];
        List<StateLoad> later = [.. LoadPlan.Deal(manifest, partitions, workers?.Count ?? 1, options.MaxLoadingBytes)
            .Select(share => engines[share.Engine].NewLoad(share.Groups))];
        long totalBytes = partitions.Sum(static partition => partition.Group.Bytes);
        foreach ((_, GroupLoad group) in partitions)
        {
            // Each gets threads by its share of the data, so that a large one doesn't finish long after the others.
            int threads = (int)Math.Ceiling((double)(workers?.Count ?? 1) * group.Bytes / Math.Max(1, totalBytes));
            group.Workers = LoadWorkers.For(workers, threads, options.LoadJobBytes, group.Bytes);
        }

        if (totalBytes <= options.LoadedFirstBytes)
        {
            first.AddRange(later);
            later.Clear();
        }

        var steps = new SharedSteps<StateLoad>(workers, static load => load.Run());
        for (int number = 0; number < first.Count; number++)
        {
            steps.Add(number, first[number]);
        }

        steps.Run();
        first.ForEach(load => engines[load.EngineIndex.Number].Take(load));
        return later;
    }

    private static RecoveredNode NodeOf(EngineRecovery[] engines, string? hindrance)
    {
        string report = string.Join("; ", engines.SelectMany(static engine => engine.Findings).Append(hindrance).OfType<string>());
        RecoveredNode[] all = [.. engines.Select(engine => engine.ToNode(report, engines))];
        all[0].Others = all[1..];
        return all[0];
    }

    /// <summary>
    /// Counts the start, durably, before the node can say anything. False where the disk is full: then the directory is not held to its
    /// count this time, since a node must start for keys to be deleted.
    /// </summary>
    private static bool TryCountStart(IDisk disk, Manifest manifest, ulong batches, SeededRandom random)
    {
        // A start that came to nothing, as those of an older copy do, brings the directory no further, however often it is tried.
        DirectoryMark? trial = manifest.Mark is { IsTrial: true } last ? last : null;
        ulong written = trial?.Began ?? manifest.Skipped + batches;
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
                $"the data directory has format {manifest.Format}, but this version supports only up to format {NewestFormat}; "
                    + $"start the newer version that wrote it"));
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
                $"the data directory belongs to node {manifest.Self.Id}, not to node {options.Self}; "
                    + $"start it with --id {manifest.Self.Id}, or use a different --data"));
        }

        if (manifest.FeatureLevel > options.MaxFeatureLevel)
        {
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the cluster of node {options.Self} is at feature level {manifest.FeatureLevel}, "
                    + $"but --max-feature-level is {options.MaxFeatureLevel}; remove the flag, because the level can't be lowered"));
        }

        return manifest;
    }
}
