using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Tests.Data.Drafts;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>Forwarded writes whose replies are lost, and whose retries find the memory or the disk full.</summary>
[Trait("Tier", "Extended")]
public sealed class RefusedRetryTests : IDisposable
{
    private const int MaxBytes = 1 << 20;

    private readonly TestCluster _cluster =
        TestCluster.Formed(nodes: 3, partitions: 1, static options => options with { MaxMemoryBytes = MaxBytes });

    private readonly RecordingSink _sink = new();
    private readonly BatchClient _client;
    private readonly IRequestSession _session;
    private readonly uint _leader;
    private readonly uint _follower;
    private ulong _id;

    public RefusedRetryTests()
    {
        _client = new BatchClient(_cluster);
        _leader = _cluster.LeaderOf(0)!.Value;
        _follower = (_leader + 1) % 3;
        _session = _cluster[_follower].Engine.Open(_sink);
        _client.Put("small", "v", _follower);
        _client.Put("half", new string('x', MaxBytes / 2), _leader);
    }

    public void Dispose()
    {
        _session.Dispose();
        _cluster.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_pipeline_that_meets_a_leader_change_gets_the_refusals_of_its_writes_and_the_results_of_its_reads(uint successor)
    {
        Fill();
        LoseReplies();
        for (int i = 0; i < 3; i++)
        {
            _session.Submit(Fakes.Requests.Get(++_id, "small"));
            _session.Submit(Fakes.Requests.Put(++_id, "small", "refused"));
        }

        _cluster.Steps(20);
        Transfer((_leader + successor) % 3);
        UntilAnswered();

        Assert.All(_sink.Replies.Where(static reply => reply.Id % 2 == 0), AssertRefused);
        Assert.All(_sink.Replies.Where(static reply => reply.Id % 2 == 1), static reply => Assert.Equal("v", reply.Payload));
    }

    [Fact]
    public void A_read_before_a_refused_write_does_not_see_the_write_after_that()
    {
        Fill();
        LoseReplies();
        _session.Submit(Fakes.Requests.Get(++_id, "small"));
        _session.Submit(Fakes.Requests.Put(++_id, "other", "refused"));
        _session.Submit(Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Delete, Key = "small"u8 }));
        _cluster.Steps(20);
        Reconnect();
        UntilAnswered();

        Assert.True(_sink.Find(1) is { Payload: "v" } or { Outcome: Outcome.NotApplied }, $"{_sink.Find(1)}");
        AssertRefused(_sink.Find(2)!);
        Assert.Equal(1, _sink.Find(3)!.Number);
    }

    [Fact]
    public void A_late_copy_of_a_refused_write_is_not_applied()
    {
        Fill();
        List<byte[]> late = [];
        _cluster.Network.Loses = (_, _, frame) =>
        {
            bool hasWrite = frame.AsSpan().IndexOf("late copy"u8) >= 0;
            late.AddRange(hasWrite ? [frame] : []);
            return hasWrite;
        };
        _session.Submit(Fakes.Requests.Put(++_id, "small", "late copy"));
        _cluster.Until(() => late.Count > 0);
        Reconnect();
        UntilAnswered();
        AssertRefused(_sink.Replies[0]);

        Assert.Equal(FaultCode.None, _client.Add(Operation.Delete, "half").Send(_leader, "half").Fault);
        _cluster.Until(() => Probe() == FaultCode.None);
        LogIndex before = ReplicaAt(_leader).Raft.Applied;
        _cluster[_leader].Receive(late[0], _cluster.NowMs * 1_000);
        _cluster.Until(() => ReplicaAt(_leader).Raft.Applied > before);

        Assert.Equal("v", _client.Get(_leader, "small"));
    }

    [Fact]
    public void A_write_that_fills_the_memory_and_is_retried_before_its_commit_gets_its_result()
    {
        HangDisks(true);
        AppendHalf();
        _cluster.Steps(20);
        LogIndex attempt = ReplicaAt(_leader).Raft.LastIndex;
        Reconnect();
        _cluster.Until(() => ReplicaAt(_leader).Raft.LastIndex > attempt || _sink.Replies.Count > 0);
        HangDisks(false);
        UntilAnswered();

        Assert.Equal((FaultCode.None, MaxBytes), (_sink.Replies[0].Fault, (int)_sink.Replies[0].Number));
    }

    [Fact]
    public void Writes_that_the_old_leader_has_logged_get_their_results_from_a_new_leader_with_full_memory()
    {
        LoseReplies();
        _session.Submit(Fakes.Requests.Put(++_id, "small", "applied"));
        AppendHalf();
        _session.Submit(Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Delete, Key = "small"u8 }));
        _cluster.Until(() => Probe() == FaultCode.MemoryFull);
        Transfer(_follower);
        UntilAnswered();

        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.Equal((MaxBytes, 1), ((int)_sink.Find(2)!.Number, (int)_sink.Find(3)!.Number));
    }

    [Fact]
    public void A_new_leader_with_a_full_disk_applies_the_entries_of_its_predecessor_before_it_judges_retries()
    {
        LogIndex before = ReplicaAt(_leader).Raft.LastIndex;
        _cluster.Network.LosesBetween = (_, to) => to == TestCluster.AddressOf(_leader) && ReplicaAt(_leader).Raft.LastIndex > before;
        _session.Submit(Fakes.Requests.Put(++_id, "small", "applied"));
        _session.Submit(Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Delete, Key = "small"u8 }));
        _cluster.Steps(20);
        _cluster.Network.LosesBetween = (_, _) => false;
        _cluster.Crash(_leader);
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Engine.ReportDisk(new DiskHealth(0, 0, 0, false));
            node.StepsPerDiskWork = 5;
        }

        UntilAnswered();

        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
    }

    [Fact]
    public void A_script_that_meets_a_leader_change_gets_its_refusal()
    {
        var loader = new CountingLoader();
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Engine.ScriptLoader = loader;
        }

        Fill();
        LoseReplies();
        CountingScript script = CountingScript.Parse(loader, ["!n +n"]);
        Assert.True(_session.TryRun(++_id, script, [.. script.Keys], timeoutMs: 0));
        _cluster.Until(() => loader.Runs > 0);
        Transfer((_leader + 2) % 3);
        UntilAnswered();

        AssertRefused(_sink.Replies[0]);
    }

    [Fact]
    public void The_fence_of_a_script_needs_the_lock_of_its_receipt()
    {
        var names = default(WrittenNames);
        RequestNames.Visit(WriteFence.For(Operation.Script, new SessionNumber(7, 2, 1), [1]), ref names);
        Assert.Equal(1, names.Count);
    }

    private static void AssertRefused(KeptReply reply) =>
        Assert.Equal((FaultCode.MemoryFull, Outcome.NotApplied), (reply.Fault, reply.Outcome));

    private PartitionReplica ReplicaAt(uint node) => _cluster[node].Engine.Replicas.OfType<PartitionReplica>().Single();

    private FaultCode Probe() => _client.Add(Operation.Put, "probe").Send(_leader, "probe").Fault;

    private void Fill()
    {
        _client.Put("other half", new string('x', MaxBytes / 2), _leader);
        _cluster.Until(() => Probe() == FaultCode.MemoryFull);
    }

    private void AppendHalf() => _session.Submit(
        Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Append, Key = "half"u8, Value = new byte[MaxBytes / 2] }));

    private void HangDisks(bool hang)
    {
        foreach (TestNode node in _cluster.Nodes)
        {
            node.DiskHangs = hang;
        }
    }

    private void LoseReplies() => _cluster.Network.Loses = (from, lane, _) => from == _cluster[_leader] && lane == TransportLane.Requests;

    private void Reconnect()
    {
        _cluster.Network.Loses = (_, _, _) => false;
        _cluster.Network.Break(TestCluster.AddressOf(_leader));
    }

    private void Transfer(uint to) => _cluster[_leader].Engine.TryTransfer(ReplicaAt(_leader), ReplicaAt(to).Raft.Id);

    private void UntilAnswered() => _cluster.Until(() => (ulong)_sink.Replies.Count == _id);

    private struct WrittenNames : INameVisitor
    {
        public int Count { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => Count += isWritten ? 1 : 0;

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
        }
    }
}
