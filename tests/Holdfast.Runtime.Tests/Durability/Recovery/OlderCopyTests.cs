using System.Globalization;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Durability.Recovery;

public sealed class OlderCopyTests : IDisposable
{
    private const int ToldWithin = 1_100;
    private const int NoticedWithin = 3_000;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 2);
    private readonly RecordingSink _sink = new();
    private ulong _lastId;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_peer_that_was_up_all_the_time_keeps_an_older_copy_out_and_the_newest_directory_comes_back()
    {
        Write(10);
        CrashableDisk older = _cluster.CopyDisk(1);
        Write(20);
        _cluster.Steps(ToldWithin);
        _cluster.Crash(2);
        _cluster.Crash(1);
        CrashableDisk newest = _cluster.ReplaceDisk(1, older);
        _cluster.Restart(1);

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(1000));
        Assert.Contains("the data directory of node 1 is an outdated copy: ", stopped.Message, StringComparison.Ordinal);
        Assert.Contains("Restore the node's latest directory", stopped.Message, StringComparison.Ordinal);

        _cluster.Crash(1);
        _cluster.ReplaceDisk(1, newest);
        _cluster.Restart(1);
        _cluster.Until(() => _cluster.HasLeaders(2));
        Assert.Equal("19", Get(node: 1));
        _cluster.Restart(2);
        _cluster.Until(() => _cluster.HasLeaders(2));
    }

    /// <summary>The one that knows is slow to say so, and one that never had the writes asks for a vote meanwhile.</summary>
    [Fact]
    public void An_older_copy_votes_for_nobody_before_it_heard_whom_it_reaches()
    {
        CrashableDisk older = _cluster.CopyDisk(1);
        _cluster.Crash(2);
        Write(10);
        _cluster.Steps(ToldWithin);
        _cluster.Crash(1);
        _cluster.ReplaceDisk(1, older);
        _cluster[0].IsPaused = true;
        _cluster.Restart(2);
        _cluster.Restart(1);
        Term[] terms = Terms();
        _cluster.Steps(2000);

        Assert.Equal(terms, Terms());
        _cluster[0].IsPaused = false;
        Assert.Throws<NodeStoppedException>(() => _cluster.Steps(1000));
        Assert.Equal(terms, Terms());

        Term[] Terms() => [.. _cluster[1].Engine.Replicas.Select(replica => replica.Raft.Term)];
    }

    [Fact]
    public void An_older_copy_takes_no_part_however_often_it_is_started_and_the_others_rebuild_it_once_they_are_a_majority()
    {
        CrashableDisk older = _cluster.CopyDisk(1);
        Write(10);
        _cluster.Steps(ToldWithin);
        _cluster.Crash(2);
        _cluster.Crash(1);
        _cluster.ReplaceDisk(1, older);
        _cluster.Restart(1);
        Assert.Throws<NodeStoppedException>(() => _cluster.Steps(2000));
        for (int i = 0; i < 5; i++)
        {
            _cluster.Crash(1);
            _cluster.Restart(1);
            _cluster.Steps(12_000);
            Assert.Equal(0, _cluster[1].Engine.PartitionCount);
        }

        _cluster.Restart(2);
        _cluster.Until(() => _cluster.HasLeaders(2) && _cluster[1].Engine.View.Current is { WaitingFor: null, Problems: var problems } && problems.All(problem => problem.Code != "node-down"));
        Assert.Equal("9", Get(node: 1));
    }

    [Fact]
    public void What_was_confirmed_to_a_leader_is_known_to_the_last_entry()
    {
        // Of the partition that node 0 leads.
        CrashableDisk older = _cluster.CopyDisk(1);
        Write(5, key: "bar");
        _cluster.Crash(1);
        _cluster.ReplaceDisk(1, older);
        _cluster.Restart(1);

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(2000));
        Assert.Contains("outdated copy", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Peers_remember_through_a_restart_and_while_one_is_missing_the_older_copy_waits_and_says_so()
    {
        CrashableDisk older = _cluster.CopyDisk(1);
        Write(10);
        _cluster.Steps(ToldWithin);
        _cluster.Crash(1);
        _cluster.Steps(NoticedWithin);
        _cluster.Crash(0);
        _cluster.Crash(2);
        _cluster.ReplaceDisk(1, older);
        _cluster.Restart(0);
        _cluster.Restart(1);
        _cluster.Steps(5000);

        Assert.Null(_cluster.LeaderOf(0));
        foreach (TestNode node in _cluster.Nodes)
        {
            ProblemView problem = Assert.Single(node.Engine.View.Current.Problems, problem => problem.Code == "older-copy");
            Assert.Contains("node 1 is excluded because its data directory is an outdated copy: node 0 last saw the directory", problem.What, StringComparison.Ordinal);
        }

        _cluster.Restart(2);
        Assert.Throws<NodeStoppedException>(() => _cluster.Steps(2000));
        _cluster.Crash(1);
        _cluster.Until(() => _cluster.HasLeaders(2));
        Assert.Equal("9", Get(node: 0));
    }

    [Theory]
    [InlineData(0, 1, 2)]
    [InlineData(2, 1, 0)]
    [Trait("Tier", "Extended")]
    public void A_whole_cluster_that_was_restored_from_different_moments_runs_from_the_newest(uint first, uint second, uint third)
    {
        var copies = new CrashableDisk[3];
        foreach (uint id in (uint[])[0, 1, 2])
        {
            Write(10 * ((int)id + 1));
            copies[id] = _cluster.CopyDisk(id);
            _cluster.Crash(id);
            _cluster.Steps(NoticedWithin);
            _cluster.Restart(id);
            _cluster.Until(() => _cluster.HasLeaders(2));
            _cluster.Steps(ToldWithin);
        }

        Write(50);
        foreach (uint id in (uint[])[0, 1, 2])
        {
            _cluster.Crash(id);
            _cluster.ReplaceDisk(id, copies[id]);
        }

        foreach (uint id in (uint[])[first, second, third])
        {
            _cluster.Restart(id);
            _cluster.Steps(500);
        }

        _cluster.Until(() => _cluster.HasLeaders(2));
        Assert.Equal("29", Get(node: 0));
        Write(60);
        Assert.Equal("59", Get(node: 1));
    }

    [Fact]
    public void A_bare_majority_starts()
    {
        Write(10);
        foreach (uint id in (uint[])[0, 1, 2])
        {
            _cluster.Crash(id);
        }

        _cluster.Restart(0);
        _cluster.Steps(3000);
        _cluster.Restart(2);
        _cluster.Until(() => _cluster.HasLeaders(2));
        Assert.Equal("9", Get(node: 2));
    }

    [Fact]
    public void A_manifest_of_a_version_that_counts_no_starts_opens_and_is_counted_from_then_on()
    {
        Write(10);
        _cluster.Steps(ToldWithin);
        foreach (uint id in (uint[])[0, 1, 2])
        {
            _cluster.Crash(id);
            _cluster.ReplaceDisk(id, Released(_cluster.CopyDisk(id)));
        }

        foreach (uint id in (uint[])[0, 1, 2])
        {
            _cluster.Restart(id);
        }

        _cluster.Until(() => _cluster.HasLeaders(2));
        Assert.Equal("9", Get(node: 1));
        Assert.Equal(1ul, ManifestOf(_cluster.CopyDisk(0)).Mark.Starts);
    }

    /// <summary>The directory as the version before would have left it: its manifest has the fields 1 to 5 alone.</summary>
    private static CrashableDisk Released(CrashableDisk disk)
    {
        Manifest manifest = ManifestOf(disk);
        manifest.Mark = null;
        manifest.Skipped = 0;
        manifest.Others.Clear();
        ManifestStore.Write(manifest.ToByteArray()).Execute(disk);
        return disk;
    }

    private static Manifest ManifestOf(CrashableDisk disk) => Manifest.Parser.ParseFrom(ManifestStore.Read(disk).Content.Span);

    /// <summary>Counts a key up to a number, one write after the other, so that each is acknowledged.</summary>
    private void Write(int count, string key = "key")
    {
        for (int i = 0; i < count; i++)
        {
            ulong id = ++_lastId;
            _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Put(id, key, i.ToString(CultureInfo.InvariantCulture), timeoutMs: 30_000));
            _cluster.Until(() => _sink.Find(id) is not null);
            Assert.True(_sink.Find(id)!.IsDone);
        }
    }

    private string Get(uint node)
    {
        ulong id = ++_lastId;
        _cluster[node].Engine.Open(_sink).Submit(Fakes.Requests.Get(id, "key", timeoutMs: 30_000));
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!.Payload;
    }
}
