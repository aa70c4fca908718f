using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Tests.Fakes;
using Replica = Holdfast.Runtime.Data.Groups.Replica;

namespace Holdfast.Runtime.Tests.Durability.Recovery;

/// <summary>However many threads read a directory, the node finds what one thread finds.</summary>
public sealed class WorkersTests
{
    private const int Partitions = 8;
    private const int SegmentBytes = 64 * 1024;

    private readonly CrashableDisk _disk;
    private readonly EngineOptions _options;

    /// <summary>The directory of a node alone, with snapshots of all groups and several segments of log after them.</summary>
    public WorkersTests()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 1, partitions: Partitions, segmentBytes: SegmentBytes);
        var sink = new RecordingSink();
        ulong id = 0;
        for (int round = 0; round < 20; round++)
        {
            for (int i = 0; i < 50; i++)
            {
                id++;
                cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Put(id, $"key{id * 7 % 600}", $"{id}".PadRight(i == 0 ? 5_000 : 100)));
            }

            cluster.Until(() => sink.Replies.Count == (int)id);
            if (round == 8)
            {
                Array.ForEach<Replica>([.. cluster[0].Engine.Replicas], replica => cluster[0].Engine.ForceSnapshot(replica));
                cluster.Steps(200);
            }
        }

        cluster.Steps(200);
        _disk = cluster.CopyDisk(0);
        _options = cluster.Options(0, nodes: 1, partitions: Partitions);
    }

    [Fact]
    public void Threads_rebuild_the_same_groups_as_one()
    {
        string alone = Open(_disk, workers: null);
        Assert.StartsWith("600 keys", alone, StringComparison.Ordinal);
        Assert.All([2, 3, 16], count => Assert.Equal(alone, Open(_disk, new RealWorkers(count))));
    }

    [Fact]
    public void Of_several_damages_the_same_is_named_in_whatever_order_workers_find_them()
    {
        var random = new SeededRandom(5);
        HashSet<string> verdicts = [];
        for (ulong seed = 0; seed < 40; seed++)
        {
            CrashableDisk damaged = _disk.Copy();
            string[] files = [.. damaged.Names.Where(name => name.StartsWith(seed % 2 == 0 ? "snapshots/" : "log/", StringComparison.Ordinal))];
            for (int i = 0; i < 3; i++)
            {
                string file = files[random.Next(files.Length)];
                damaged.Corrupt(file, random.Next(damaged.Bytes(file).Length), 1);
            }

            string alone = Open(damaged, workers: null);
            Assert.Equal(alone, Open(damaged, new SeededWorkers(count: 2, seed)));
            verdicts.Add(alone);
        }

        Assert.Contains(verdicts, verdict => verdict.Contains("is damaged: snapshot", StringComparison.Ordinal));
        Assert.Contains(verdicts, verdict => verdict.Contains("is damaged: log", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    public void The_applied_entries_that_stay_in_memory_fit_the_budget(int workers)
    {
        var small = new BufferBudget(64 << 10);
        (long keys, long keptBytes) = Measure(small, workers);

        Assert.Equal(600, keys);
        Assert.InRange(keptBytes, 0, small.Replication.LimitBytes);
        Assert.True(Measure(new BufferBudget(BufferBudget.AmpleBytes), workers).KeptBytes > small.Replication.LimitBytes);
    }

    private (long Keys, long KeptBytes) Measure(BufferBudget budget, int workers)
    {
        using var arena = new KeyspaceArena();
        RecoveredNode node = NodeRecovery.Open(
            _disk.Copy(), _options with { Budget = budget }, arena, SegmentBytes, synced: true, new SeededRandom(1),
            new RealWorkers(workers));
        (long keys, long keptBytes) = (0, 0);
        foreach (RecoveredGroup group in node.Groups.Values)
        {
            keys += group.Keyspace?.Count ?? 0;
            keptBytes += group.Entries.Where(entry => entry.Id.Index <= group.Applied).Sum(static entry => entry.Size);
            group.Keyspace?.Dispose();
        }

        node.Log.Dispose();
        return (keys, keptBytes);
    }

    /// <summary>What a start finds, as text. The arena sees to it that all memory comes back, also after a failure.</summary>
    private string Open(CrashableDisk disk, IWorkers? workers)
    {
        using var arena = new KeyspaceArena();
        try
        {
            RecoveredNode node = NodeRecovery.Open(disk.Copy(), _options, arena, SegmentBytes, synced: true, new SeededRandom(1), workers);
            List<string> found = [$"{node.Groups.Values.Sum(group => group.Keyspace?.Count)} keys", node.Report];
            foreach ((GroupId id, RecoveredGroup group) in node.Groups.OrderBy(group => group.Key))
            {
                found.Add($"{id}: {group.HardState} {group.Applied} {group.LoggedBytes} {group.Keyspace?.RecomputeChecksum()} {string.Join(' ', group.Entries)}");
                group.Keyspace?.Dispose();
            }

            node.Log.Dispose();
            return string.Join('\n', found);
        }
        catch (NodeStoppedException stopped)
        {
            return stopped.Message;
        }
    }
}
