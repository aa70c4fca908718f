using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.QuorumRecovery;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Tests.Fakes;
using Replica = Holdfast.Runtime.Data.Groups.Replica;

namespace Holdfast.Runtime.Tests.Durability.Recovery;

/// <summary>A directory opens whole with any number of engines, whatever number it had before.</summary>
public sealed class EngineLogsTests
{
    private const int Partitions = 6;
    private const int SegmentBytes = 16 * 1024;

    private static readonly EngineOptions Options = new() { Self = new NodeId(0), Address = TestCluster.AddressOf(0), Partitions = Partitions };

    [Fact]
    public void The_groups_and_the_count_of_batches_are_the_same_after_each_change_of_the_engines()
    {
        CrashableDisk disk = Filled();
        Found alone = Open(disk, engines: 1);
        Assert.Equal(100, alone.Keys);
        Assert.All([3, 3, 2, 16, 1], engines =>
        {
            Found found = Open(disk, engines);
            Assert.Equal((engines, alone.Groups, alone.Batches), (found.Engines, found.Groups, found.Batches));
            Assert.Equal(engines, LanesOf(disk).Length);
        });
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 2)]
    [Trait("Tier", "Extended")]
    public void A_loss_of_power_at_any_step_of_such_a_change_loses_nothing(int before, int after)
    {
        CrashableDisk filled = Filled();
        Found whole = Open(filled, before);
        HashSet<int> hadAfterCrash = [];
        for (int steps = 0; ; steps++)
        {
            CrashableDisk disk = filled.Copy();
            disk.LosePowerAfter(steps);
            if (Record.Exception(() => Open(disk, after)) is not { } failure)
            {
                break;
            }

            Assert.IsType<PowerLossException>(failure);
            disk.Crash(new SeededRandom((ulong)steps));
            hadAfterCrash.Add(NodeRecovery.Read(disk.Copy(), Options, node => node.EngineIndex.Count));
            Found found = Open(disk, steps % 2 == 0 ? before : after);
            Assert.Equal((whole.Groups, whole.Batches, found.Engines), (found.Groups, found.Batches, LanesOf(disk).Length));
        }

        Assert.Equal([before, after], hadAfterCrash);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(2)]
    public void A_log_of_one_engine_that_is_gone_or_damaged_is_refused_and_not_dealt_out(int engines)
    {
        CrashableDisk filled = Filled();
        Open(filled, engines: 3);
        string[] files = [.. filled.Names.Where(name => name.StartsWith(LanesOf(filled)[2], StringComparison.Ordinal))];

        CrashableDisk gone = filled.Copy();
        Array.ForEach(files, gone.Lose);
        Assert.Equal("its log is gone", Assert.Throws<NodeStoppedException>(() => Open(gone, engines)).Damage);

        filled.Corrupt(files[0], 700, 1);
        Assert.Contains("damaged at", Assert.Throws<NodeStoppedException>(() => Open(filled, engines)).Damage, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_room_for_a_copy_of_the_log_the_node_starts_with_the_engines_that_it_had()
    {
        CrashableDisk disk = Filled();
        disk.Capacity = disk.Names.Sum(name => disk.Bytes(name).Length) + SegmentBytes;
        Found found = Open(disk, engines: 4);
        Assert.Equal((1, 100), (found.Engines, found.Keys));
        Assert.EndsWith("copying the log, which needs 1 MiB of free disk space at startup", found.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_directory_has_its_engines_at_once_and_is_refused_by_older_programs()
    {
        var disk = new CrashableDisk();
        Assert.Equal(4, Open(disk, engines: 4).Engines);
        Assert.Equal(["log/0/", "log/1/", "log/2/", "log/3/"], LanesOf(disk));
        Assert.Equal(EngineLogs.FormatWithLanes, NodeRecovery.Read(disk, Options, node => node.Manifest.Format));
    }

    [Fact]
    public void After_a_lost_majority_the_replicas_of_all_engines_are_found()
    {
        CrashableDisk disk = Filled();
        Open(disk, engines: 3);
        Assert.Equal(100, SurvivingNodes.Read(disk).Replicas.Sum(replica => replica.Keys));
    }

    /// <summary>The directory of a node alone with one engine, with snapshots of all groups and some segments of log after them.</summary>
    private static CrashableDisk Filled()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 1, Partitions, segmentBytes: SegmentBytes);
        var sink = new RecordingSink();
        for (ulong id = 1; id <= 150; id++)
        {
            cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Put(id, $"key{id % 100}", $"{id}".PadRight(200)));
            cluster.Until(() => sink.Replies.Count == (int)id);
            if (id == 60)
            {
                Array.ForEach<Replica>([.. cluster[0].Engine.Replicas], replica => cluster[0].Engine.ForceSnapshot(replica));
                cluster.Steps(200);
            }
        }

        cluster.Steps(200);
        return cluster.CopyDisk(0);
    }

    private static string[] LanesOf(CrashableDisk disk) =>
        [.. disk.Names.Where(name => name.StartsWith("log/", StringComparison.Ordinal)).Select(name => name[..(name.LastIndexOf('/') + 1)]).Distinct()];

    private static Found Open(CrashableDisk disk, int engines)
    {
        using var arena = new KeyspaceArena();
        RecoveredNode first = NodeRecovery.Open(disk, Options with { Engines = engines }, arena, SegmentBytes, synced: true, new SeededRandom(1));
        RecoveredNode[] all = [first, .. first.Others];
        Assert.All(all, node => Assert.All(node.Groups.Keys, group => Assert.Equal(node.EngineIndex.Number, node.EngineIndex.EngineOf(group, Partitions))));
        KeyValuePair<GroupId, RecoveredGroup>[] groups = [.. all.SelectMany(node => node.Groups).OrderBy(group => group.Key)];
        var found = new Found(
            all.Length,
            groups.Sum(group => group.Value.Keyspace?.Count ?? 0),
            string.Join('\n', groups.Select(group => $"{group.Key}: {group.Value.HardState} {group.Value.Applied} {group.Value.Last} {group.Value.Keyspace?.RecomputeChecksum()}")),
            all.Aggregate(first.Manifest.Skipped, (sum, node) => sum + node.Log.CompletedThrough),
            first.Report);
        Array.ForEach(groups, group => group.Value.Keyspace?.Dispose());
        Array.ForEach(all, node => node.Log.Dispose());
        Array.ForEach(all[1..], node => node.Arena.Dispose());
        return found;
    }

    private sealed record Found(int Engines, long Keys, string Groups, ulong Batches, string Report);
}
