using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Cluster;

public sealed class ClusterTests : HostedTest
{
    [Fact]
    public async Task The_cluster_has_the_shape_of_the_contract()
    {
        Host.Cluster.Current = Host.Cluster.Current with
        {
            Problems = [new ProblemView("disk-full", new DateTimeOffset(2026, 3, 4, 5, 6, 7, TimeSpan.FromHours(2)), "Full.", "Free space.")],
            Partitions = [Partition(0, PartitionState.Ok), Partition(1, PartitionState.UnderReplicated)],
        };
        Answer answer = await Host.SendAsync("GET", "/v1/cluster");

        Assert.Equal((200, "application/json"), (answer.Status, answer.ContentType));
        Assert.Equal(
            """{"id":"a1b2","name":null,"label":null,"epoch":1,"version":"0.1.0","partitions":2,"auto_partitions":false,"replicas":3,"wanted_replicas":3,"tolerated_failures":0,"partition_by":"key","max_value_bytes":0,"health":"degraded","problems":[{"code":"disk-full","since":"2026-03-04T03:06:07Z","what":"Full.","do":"Free space."}],"hints":[],"system":{"leader":1,"term":4,"voters":[0,1,2]},"leaders":{"mode":"auto","gathered_at":null}}""",
            answer.Text);
    }

    [Fact]
    public async Task A_cluster_that_is_not_formed_has_nulls_and_is_unavailable()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Id = null, System = new SystemView(null, 0, []) };

        Assert.Equal(
            """{"id":null,"name":null,"label":null,"epoch":1,"version":"0.1.0","partitions":0,"auto_partitions":false,"replicas":3,"wanted_replicas":3,"tolerated_failures":0,"partition_by":"key","max_value_bytes":0,"health":"unavailable","problems":[],"hints":[],"system":{"leader":null,"term":0,"voters":[]},"leaders":{"mode":"auto","gathered_at":null}}""",
            (await Host.SendAsync("GET", "/v1/cluster")).Text);
    }

    [Fact]
    public async Task The_feature_level_is_told_with_the_nodes_that_hold_it_back()
    {
        Host.Cluster.Current = Host.Cluster.Current with { FeatureLevel = new FeatureLevelView(0, 1, [new LevelHoldView(2, 0, "runs an older version")]) };

        Assert.EndsWith(
            """
            ,"feature_level":{"active":0,"newest":1,"held_back_by":[{"node":2,"supports":0,"why":"runs an older version"}]}}
            """,
            (await Host.SendAsync("GET", "/v1/cluster")).Text,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 64 << 20, "--backups /backups --max-memory 64MiB --maxmemory-policy allkeys-lru")]
    [InlineData(false, 5_000_000, "--backups LOCATION --max-memory 5000000 --maxmemory-policy allkeys-lru")]
    public void A_new_node_gets_the_backup_location_and_the_memory_limit(bool showsLocation, long limit, string flags)
    {
        NodeView limited = Node(2) with { MaxMemoryBytes = limit, MaxmemoryPolicy = "allkeys-lru" };
        ClusterView view = Host.Cluster.Current with { Nodes = [Node(1), limited] };
        Assert.Equal(flags.Split(' '), JoiningFlags.Of(view, "/backups", showsLocation));
    }

    [Fact]
    public async Task What_a_new_node_needs_is_told_without_the_secret()
    {
        var needs = new JoiningNeeds(TlsMode.Require, Authority: true, "nodes.shop", ClusterSecret: true);
        await using RestHost host = await RestHost.StartAsync(new RestOptions { Joining = () => needs });

        Assert.EndsWith(
            """
            ,"joining":{"tls":"require","authority":true,"peer_certificate":"nodes.shop","cluster_secret":true}}
            """,
            (await host.SendAsync("GET", "/v1/cluster")).Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_nodes_have_the_shape_of_the_contract()
    {
        Host.Cluster.Current = Host.Cluster.Current with
        {
            Nodes =
            [
                Node(0) with { Version = "0.1.0", LastSeenMs = 12, Operations = 17.5 },
                Node(1) with { Zone = "b", Weight = 1.5, State = NodeState.Down, Disk = new DiskView(DiskState.Failed, 0, 0) },
            ],
        };

        Assert.Equal(
            """{"nodes":[{"id":0,"address":"localhost:8000","state":"up","zone":null,"weight":1,"version":"0.1.0","leaders":5,"replicas":16,"memory_bytes":4096,"disk":{"state":"ok","free_bytes":1000,"fsync_p99_us":250,"total_bytes":4000},"last_seen_ms":12,"operations":17.5},{"id":1,"address":"localhost:8000","state":"down","zone":"b","weight":1.5,"version":null,"leaders":5,"replicas":16,"memory_bytes":4096,"disk":{"state":"failed","free_bytes":0,"fsync_p99_us":0,"total_bytes":0},"last_seen_ms":null,"operations":null}]}""",
            (await Host.SendAsync("GET", "/v1/cluster/nodes")).Text);
    }

    [Fact]
    public async Task The_partitions_have_the_shape_of_the_contract()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Partitions = [Partition(0, PartitionState.NoLeader)] };

        Assert.Equal(
            """{"partitions":[{"id":0,"slots":[0,1023],"leader":null,"term":3,"commit":90,"keys":10,"bytes":999,"state":"no-leader","replicas":[{"node":1,"role":"leader","match":90,"applied":89,"lag":1,"state":"catching-up"}]}]}""",
            (await Host.SendAsync("GET", "/v1/cluster/partitions")).Text);
    }

    [Fact]
    public async Task A_partition_tells_of_transactions_and_of_who_waits_for_them_where_there_are_any()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Partitions = [Partition(0, PartitionState.Ok) with { Transactions = 1, Waiting = 12 }] };

        Assert.EndsWith("""],"transactions":1,"waiting":12}]}""", (await Host.SendAsync("GET", "/v1/cluster/partitions")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_is_live_while_it_answers_and_ready_once_it_waits_for_nothing()
    {
        Host.Cluster.Current = Host.Cluster.Current with { WaitingFor = "the system group" };
        Answer waiting = await Host.SendAsync("GET", "/health/ready");
        Assert.Equal(503, waiting.Status);
        Assert.Equal("1", waiting.Header("Retry-After"));
        Assert.Equal(
            """{"type":"urn:holdfast:starting","title":"Starting","status":503,"detail":"The node is waiting for the system group.","code":"starting","waiting_for":"the system group"}""",
            waiting.Text);
        Assert.Equal((200, """{"status":"live"}"""), await StatusAsync("/health/live"));

        Host.Cluster.Current = Host.Cluster.Current with { WaitingFor = null };
        Assert.Equal((200, """{"status":"ready"}"""), await StatusAsync("/health/ready"));
        Assert.Equal(200, (await Host.SendAsync("HEAD", "/health/ready")).Status);
    }

    [Fact]
    public async Task Only_the_partial_probe_accepts_a_node_with_lost_partitions()
    {
        Host.Cluster.Current = Host.Cluster.Current with { WaitingFor = "1 of 2 partitions to catch up with a leader" };
        Assert.Equal(503, (await Host.SendAsync("GET", "/health/ready?partial=true")).Status);

        Host.Cluster.Current = Host.Cluster.Current with { IsPartlyReady = true };
        Assert.Equal(200, (await Host.SendAsync("GET", "/health/ready?partial=true")).Status);
        Assert.Equal(503, (await Host.SendAsync("GET", "/health/ready")).Status);
        Assert.Equal(503, (await Host.SendAsync("GET", "/health/ready?writes=false")).Status);
    }

    [Fact]
    public async Task Without_room_for_values_a_node_is_ready_only_for_what_needs_none()
    {
        var full = new ProblemView("memory-full", DateTimeOffset.UnixEpoch, "No memory", "delete keys");
        ProblemView[] elsewhere = [full, full with { Node = 1, RefusesWrites = true }];
        Host.Cluster.Current = Host.Cluster.Current with { Self = 0, Problems = elsewhere };
        Assert.Equal((200, """{"status":"ready"}"""), await StatusAsync("/health/ready"));

        Host.Cluster.Current = Host.Cluster.Current with { Problems = [.. elsewhere, full with { Node = 0, RefusesWrites = true }] };
        Assert.Equal((200, """{"status":"ready"}"""), await StatusAsync("/health/ready?writes=false"));
        Assert.Equal(
            (503, """{"type":"urn:holdfast:memory-full","title":"Memory full","status":503,"detail":"Writes are refused: No memory; delete keys.","code":"memory-full"}"""),
            await StatusAsync("/health/ready"));
    }

    [Fact]
    public async Task A_node_tells_the_bound_on_its_memory_when_it_has_one()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Nodes = [Node(0) with { MaxMemoryBytes = 8192 }] };

        Assert.Contains("\"memory_bytes\":4096,\"max_memory_bytes\":8192,", (await Host.SendAsync("GET", "/v1/cluster/nodes")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_evicts_tells_its_policy_and_how_many_keys_it_has_evicted()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Nodes = [Node(0) with { MaxmemoryPolicy = "allkeys-lru", EvictedKeys = 7, MakesRoom = true }] };

        Assert.Contains(
            "\"maxmemory_policy\":\"allkeys-lru\",\"evicted_keys\":7,\"makes_room\":true,", (await Host.SendAsync("GET", "/v1/cluster/nodes")).Text, StringComparison.Ordinal);
    }

    private async Task<(int Status, string Text)> StatusAsync(string target)
    {
        Answer answer = await Host.SendAsync("GET", target);
        return (answer.Status, answer.Text);
    }

    private static NodeView Node(uint id) => new()
    {
        Id = id,
        Address = "localhost:8000",
        State = NodeState.Up,
        Weight = 1,
        Leaders = 5,
        Replicas = 16,
        MemoryBytes = 4096,
        Disk = new DiskView(DiskState.Ok, 1000, 250) { TotalBytes = 4000 },
    };

    private static PartitionView Partition(uint id, PartitionState state) => new()
    {
        Id = id,
        FirstSlot = 0,
        LastSlot = 1023,
        Leader = state == PartitionState.NoLeader ? null : 1,
        Term = 3,
        Commit = 90,
        Keys = 10,
        Bytes = 999,
        State = state,
        Replicas = [new ReplicaView(1, ReplicaRole.Leader, 90, 89, 1, ReplicaState.CatchingUp)],
    };
}
