using System.Globalization;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Tests.Fakes;
using PartitionReplica = Holdfast.Runtime.Data.Groups.PartitionReplica;
using Replica = Holdfast.Runtime.Data.Groups.Replica;

namespace Holdfast.Runtime.Tests.Durability.Recovery;

/// <summary>
/// Bits flip on one node's disk, and files lose their ends: the node notices whatever matters, and copies from the others what it lost. <c>HOLDFAST_DAMAGE=all</c>
/// tries each bit and each length.
/// </summary>
public sealed class DamageTests : IDisposable
{
    private const int SegmentBytes = 8 * 1024;
    private const uint Damaged = 1;
    private const int Sample = 3_000;

    private static readonly bool TriesAll = Environment.GetEnvironmentVariable("HOLDFAST_DAMAGE") == "all";

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 2, segmentBytes: SegmentBytes);
    private readonly RecordingSink _sink = new();
    private ulong _lastId;

    public void Dispose() => _cluster.Dispose();

    /// <summary>A place on the disk: a bit that flips, or where a file ends from now on.</summary>
    private readonly record struct Fault(string File, long At, int? Bit)
    {
        public void Strike(CrashableDisk disk)
        {
            if (Bit is { } bit)
            {
                disk.Corrupt(File, At, (byte)(1 << bit));
            }
            else
            {
                disk.Plant(File, disk.Bytes(File).AsSpan(0, (int)At));
            }
        }

        public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{File} {(Bit is { } bit ? $"with bit {bit} of byte {At} flipped" : $"cut to {At} bytes")}");
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Whatever_bit_flips_and_wherever_a_file_ends_a_node_has_all_that_it_promised_or_knows_that_it_has_not()
    {
        CrashableDisk disk = DiskWithAllKindsOfFiles();
        EngineOptions options = _cluster.Options(Damaged, nodes: 3, partitions: 2);
        using var whole = new Opened(disk.Copy(), options);
        foreach (Fault fault in TriesAll ? FaultsOf(disk) : Draw(FaultsOf(disk), Sample))
        {
            CrashableDisk damaged = disk.Copy();
            fault.Strike(damaged);
            try
            {
                using var opened = new Opened(damaged, options);
                string? lost = opened.Node.Damage is null ? whole.FindLost(opened) : null;

                // A crash may have torn what was written last, and nothing tells a file that was cut from one that ends there. The others know that this node had more.
                Assert.True(lost is null || fault.Bit is null || opened.Node.Report.Contains("no data known to be durable was lost", StringComparison.Ordinal), $"{fault}: {lost}; {opened.Node.Report}");
            }
            catch (Exception failure) when (failure is not Xunit.Sdk.XunitException)
            {
                Assert.Fail($"{fault}: {failure}");
            }
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_node_whose_directory_is_damaged_has_all_its_data_again_and_never_serves_anything_else()
    {
        CrashableDisk disk = DiskWithAllKindsOfFiles();
        EngineOptions options = _cluster.Options(Damaged, nodes: 3, partitions: 2);
        using var whole = new Opened(disk.Copy(), options);
        Fault[] faults = [.. Draw(FaultsOf(disk), Sample).Select(fault => (Fault: fault, Found: Find(disk, fault, options, whole)))
            .Where(tried => tried.Found is not null)
            .DistinctBy(tried => (tried.Fault.File, tried.Found))
            .Select(tried => tried.Fault)];
        Assert.Contains(faults, fault => fault.File.StartsWith("log/", StringComparison.Ordinal));
        Assert.Contains(faults, fault => fault.File.StartsWith("snapshots/", StringComparison.Ordinal));
        Assert.Contains(faults, fault => fault.File == "manifest");
        CrashableDisk[] disks = [_cluster.CopyDisk(0), disk, _cluster.CopyDisk(2)];
        Array.ForEach(faults, fault => Mend(disks, fault));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_node_without_others_refuses_a_damaged_directory_and_leaves_it_as_it_is()
    {
        using TestCluster lone = TestCluster.Formed(nodes: 1, partitions: 2);
        lone.Crash(0);
        CrashableDisk disk = lone.CopyDisk(0);
        disk.Corrupt("manifest", 20, 1);
        lone.ReplaceDisk(0, disk);
        Assert.Contains("is corrupt", Assert.Throws<NodeStoppedException>(() => lone.Restart(0)).Message, StringComparison.Ordinal);
        Assert.Equal(disk.Names, lone.CopyDisk(0).Names);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Nodes_that_all_find_their_directories_damaged_form_no_new_cluster_and_keep_what_is_left()
    {
        Put("key", "value");
        for (uint id = 0; id < 3; id++)
        {
            _cluster.Crash(id);
        }

        for (uint id = 0; id < 3; id++)
        {
            CrashableDisk disk = _cluster.CopyDisk(id);
            disk.Corrupt("manifest", 20, 1);
            _cluster.ReplaceDisk(id, disk);
        }

        for (uint id = 0; id < 3; id++)
        {
            _cluster.Restart(id);
        }

        _cluster.Steps(15_000);
        Assert.All(_cluster.Nodes, node =>
        {
            Assert.Equal(0, node.Engine.PartitionCount);
            Assert.Contains("a reply from any of these cluster nodes", node.Engine.View.Current.WaitingFor, StringComparison.Ordinal);
            Assert.Contains("damaged/log/0/", string.Join(' ', node.Disk.Names), StringComparison.Ordinal);
        });
    }

    /// <summary>Starts the cluster with one damaged directory, and waits until nobody could tell.</summary>
    private static void Mend(CrashableDisk[] disks, Fault fault)
    {
        using var cluster = new TestCluster { SegmentBytes = SegmentBytes, Seed = 21 };
        for (uint id = 0; id < disks.Length; id++)
        {
            CrashableDisk disk = disks[id].Copy();
            if (id == Damaged)
            {
                fault.Strike(disk);
            }

            cluster.Wipe(id);
            cluster.ReplaceDisk(id, disk);
            cluster.Start(id, cluster.Options(id, disks.Length, partitions: 2));
        }

        for (int starts = 1; ; starts++)
        {
            try
            {
                cluster.Until(() => IsWhole(cluster, fault));
                return;
            }
            catch (NodeStoppedException stopped)
            {
                // A leader knew that this node had confirmed more. Its manager starts it again.
                Assert.True(starts < 3, $"{fault}: {stopped.Message}");
                cluster.Crash(Damaged);
                cluster.Restart(Damaged);
            }
        }
    }

    private static bool IsWhole(TestCluster cluster, Fault fault)
    {
        string? value = Stale(cluster[Damaged], "key19")?.TrimEnd();
        Assert.True(value is null or "39", $"{fault}: '{value}' is served");
        return value is not null
            && Stale(cluster[Damaged], "key") == "last"
            && cluster.HasLeaders(2)
            && cluster.Nodes.All(node => node.Engine.View.Current.WaitingFor is null && node.Engine.Replicas.All(replica => replica is not PartitionReplica { IsSound: false }))
            && !cluster[Damaged].Disk.Names.Any(name => name.StartsWith("damaged/", StringComparison.Ordinal));
    }

    private static IEnumerable<Fault> FaultsOf(CrashableDisk disk) => disk.Names.SelectMany(name =>
        Enumerable.Range(0, disk.Bytes(name).Length).SelectMany(at => Enumerable.Range(0, 8).Select(bit => new Fault(name, at, bit)).Append(new Fault(name, at, null))));

    private static IEnumerable<Fault> Draw(IEnumerable<Fault> faults, int count)
    {
        Fault[] all = [.. faults];
        var random = new SeededRandom(31);

        // As many of each file, since most bytes are in those that say least.
        Fault[][] byFile = [.. all.GroupBy(fault => fault.File).Select(file => file.ToArray())];
        return Enumerable.Range(0, count).Select(i => byFile[i % byFile.Length]).Select(file => file[random.Next(file.Length)]);
    }

    /// <summary>What the node makes of a fault; null where it matters to nobody.</summary>
    private static string? Find(CrashableDisk disk, Fault fault, EngineOptions options, Opened whole)
    {
        CrashableDisk damaged = disk.Copy();
        fault.Strike(damaged);
        using var opened = new Opened(damaged, options);
        return opened.Node.Damage is not null ? "replaced"
            : opened.Node.Groups.Values.Any(group => group.IsSpoiled) ? "spoiled"
            : whole.FindLost(opened) is not null ? "torn"
            : null;
    }

    private CrashableDisk DiskWithAllKindsOfFiles()
    {
        for (int i = 0; i < 40; i++)
        {
            Put($"key{i % 20}", $"{i}".PadRight(200));
        }

        foreach (Replica replica in _cluster[Damaged].Engine.Replicas.ToArray())
        {
            _cluster[Damaged].Engine.ForceSnapshot(replica);
        }

        _cluster.Steps(200);
        Put("key", "last");
        _cluster.Steps(200);
        return _cluster.CopyDisk(Damaged);
    }

    private void Put(string key, string value)
    {
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Put(++_lastId, key, value));
        _cluster.Until(() => _sink.Replies.Count == (int)_lastId);
        Assert.True(_sink.Replies[^1].IsDone);
    }

    private static string? Stale(TestNode node, string key)
    {
        var sink = new RecordingSink();
        node.Engine.Open(sink).Submit(Fakes.Requests.Get(1, key, flags: RequestFlags.Stale));
        node.Engine.Flush();
        return sink.Replies.Count == 1 && sink.Replies[0].IsDone ? sink.Replies[0].Payload : null;
    }

    /// <summary>A directory that was opened, and what it held.</summary>
    private sealed class Opened : IDisposable
    {
        private readonly KeyspaceArena _arena = new();

        public Opened(CrashableDisk disk, EngineOptions options) =>
            Node = NodeRecovery.Open(disk, options, _arena, SegmentBytes, synced: true, new SeededRandom(1), new SeededWorkers(count: 2, seed: 1));

        public RecoveredNode Node { get; }

        /// <summary>What another lacks of it without knowing; null when it lacks nothing.</summary>
        public string? FindLost(Opened other)
        {
            foreach ((GroupId id, RecoveredGroup group) in Node.Groups)
            {
                if (!other.Node.Groups.TryGetValue(id, out RecoveredGroup? there))
                {
                    return $"group {id}";
                }

                if (there.HardState != group.HardState || there.Last != group.Last)
                {
                    return $"group {id} ends with {there.Last} and {there.HardState} instead of {group.Last} and {group.HardState}";
                }

                if (!there.IsSpoiled && there.Applied == group.Applied && there.Keyspace?.Checksum != group.Keyspace?.Checksum)
                {
                    return $"group {id} has another state";
                }
            }

            return null;
        }

        public void Dispose()
        {
            foreach (RecoveredGroup group in Node.Groups.Values)
            {
                group.Keyspace?.Dispose();
            }

            _arena.Dispose();
            Node.Log.Dispose();
        }
    }
}
