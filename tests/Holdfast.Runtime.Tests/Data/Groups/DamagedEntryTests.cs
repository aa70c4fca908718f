using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>Log entries that don't decode: leaders propose none, and those that 0.4.0 committed stop no replica.</summary>
public sealed class DamagedEntryTests
{
    private const uint UncheckedLevel = FeatureLevels.CheckedCommands - 1;

    private static readonly byte[] Put = Encode(Command.Put(new Slot(1), "failed"u8, "value"u8));

    public static TheoryData<byte[]> Leftovers => [Put, Put[..^3], new byte[11], Call()];

    [Theory]
    [MemberData(nameof(Leftovers))]
    public void A_committed_entry_with_leftovers_is_skipped_live_and_after_a_restart(byte[] leftovers)
    {
        using TestCluster cluster = Form(UncheckedLevel);
        Assert.True(Send(cluster, Fakes.Requests.Put(1, "before", "1")).IsDone);
        Assert.Equal(ProposeResult.Accepted, LeaderOf(cluster).Raft.Propose([.. leftovers, .. Put], out _));
        Assert.True(Send(cluster, Fakes.Requests.Put(1, "after", "2")).IsDone);

        for (uint node = 0; node < 3; node++)
        {
            cluster.Crash(node);
        }

        for (uint node = 0; node < 3; node++)
        {
            cluster.Start(node, cluster.Options(node, nodes: 3, partitions: 1));
        }

        cluster.Until(() => ReplicasOf(cluster).Count(static one => one.Machine.State.FeatureLevel == FeatureLevels.Newest) == 3);
        Assert.Equal("1", Send(cluster, Fakes.Requests.Get(1, "before")).Payload);
        Assert.Equal("2", Send(cluster, Fakes.Requests.Get(1, "after")).Payload);
        Assert.All(ReplicasOf(cluster), static replica => Assert.Equal(2, replica.Machine.State.Count));
    }

    [Fact]
    public void A_skipped_entry_is_reported_once_live_and_once_at_each_start()
    {
        List<(PartitionId, LogIndex)> skipped = [];
        using var cluster = TestCluster.Formed(1, partitions: 1, options => options with
        {
            MaxFeatureLevel = UncheckedLevel,
            OnDamagedEntry = (partition, index) => skipped.Add((partition, index)),
        });
        Assert.Equal(ProposeResult.Accepted, LeaderOf(cluster).Raft.Propose([.. Put, .. Put], out EntryId damaged));
        Assert.True(Send(cluster, Fakes.Requests.Put(1, "after", "2")).IsDone);
        Assert.Equal([(new PartitionId(0), damaged.Index)], skipped);

        cluster.Crash(0);
        cluster.Restart(0);
        Assert.Equal("2", Send(cluster, Fakes.Requests.Get(1, "after")).Payload);
        Assert.Equal([skipped[0], skipped[0]], skipped);
    }

    [Theory]
    [MemberData(nameof(Leftovers))]
    public void A_finish_behind_leftovers_is_kept(byte[] leftovers)
    {
        var body = new ArrayBufferWriter<byte>();
        new TransactionBody { Id = new TransactionId(7, 8), EndMs = 9, Flags = TransactionFlags.Commits }.Write(body);
        Command step = Command.Step(CommandKind.Finish, body.WrittenSpan);
        step.StampMs = 5;
        byte[] finish = Encode(step);

        Assert.Equal(finish, DamagedCommands.Repair((byte[])[.. leftovers, .. finish], UncheckedLevel).ToArray());
    }

    [Fact]
    public void A_leader_does_not_propose_a_command_that_does_not_decode()
    {
        using TestCluster cluster = Form(FeatureLevels.Newest);
        PartitionReplica leader = LeaderOf(cluster);
        LogIndex last = leader.Raft.LastIndex;

        Assert.Throws<InvariantViolationException>(() => leader.Propose([.. Put, .. Put], out _));
        Assert.Equal(last, leader.Raft.LastIndex);
    }

    [Fact]
    public void A_write_that_fails_to_encode_fails_alone()
    {
        int failures = 0;
        using TestCluster cluster = Form(FeatureLevels.Newest, () => _ = failures-- == 1 ? throw new InsufficientMemoryException() : 0);
        Incidents incidents = cluster[cluster.LeaderOf(0)!.Value].Engine.Requests.Incidents;
        incidents.Log = new NoLog();

        failures = 1;
        KeptReply failed = Send(cluster, Fakes.Requests.Put(1, "failed", "1"));

        Assert.Equal((FaultCode.Overloaded, Outcome.NotApplied, 1), (failed.Fault, failed.Outcome, incidents.InternalErrors));
        Assert.True(Send(cluster, Fakes.Requests.Put(1, "next", "2")).IsDone);
        Assert.Equal(1, LeaderOf(cluster).Machine.State.Count);
    }

    [Fact]
    public void An_exception_after_the_proposal_stops_the_node()
    {
        int failures = 0;
        using TestCluster cluster = Form(FeatureLevels.Newest, () => _ = failures-- == 1 ? throw new InsufficientMemoryException() : 0);
        cluster[cluster.LeaderOf(0)!.Value].Engine.Requests.Incidents.Log = new NoLog();

        failures = 2;
        Assert.Throws<EngineFailedException>(() => Send(cluster, Fakes.Requests.Put(1, "failed", "1")));
    }

    private static TestCluster Form(uint level, Action? failurePoint = null)
    {
        PlantedBugs bugs = new() { FailurePoint = failurePoint };
        var cluster = TestCluster.Formed(3, partitions: 1, options => options with { MaxFeatureLevel = level, Bugs = bugs });
        cluster.Until(() => ReplicasOf(cluster).All(replica => replica.Machine.State.FeatureLevel == level));
        return cluster;
    }

    private static IEnumerable<PartitionReplica> ReplicasOf(TestCluster cluster) =>
        cluster.Nodes.SelectMany(static node => node.Engine.Replicas).OfType<PartitionReplica>();

    private static PartitionReplica LeaderOf(TestCluster cluster) => ReplicasOf(cluster).Single(static replica => replica.IsLeader);

    private static KeptReply Send(TestCluster cluster, byte[] request)
    {
        var sink = new RecordingSink();
        cluster.Until(() => cluster.HasLeaders(1));
        cluster[cluster.LeaderOf(0)!.Value].Engine.Open(sink).Submit(request);
        cluster.Until(() => sink.Replies.Count > 0);
        return sink.Replies[0];
    }

    private static byte[] Call()
    {
        Assert.Equal(OperationStatus.Done, Request.TryRead(Fakes.Requests.SetBit(1, "failed", 7), out Request request, out _));
        return Encode(Command.Call(request.Value, [1, 0]));
    }

    private static byte[] Encode(in Command command)
    {
        byte[] encoded = new byte[CommandCodec.SizeOf(command)];
        CommandCodec.Encode(command, encoded);
        return encoded;
    }

    private sealed class NoLog : IIncidentLog
    {
        public void InternalError(string subject, Exception failure)
        {
        }

        public void Disconnect(DisconnectReason reason, string client, string? detail)
        {
        }
    }
}
