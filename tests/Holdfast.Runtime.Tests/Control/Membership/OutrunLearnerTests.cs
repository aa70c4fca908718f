using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

/// <summary>A replica moves while each write is larger than the log that is kept for its copy, so that throttling can't help.</summary>
public sealed class OutrunLearnerTests : IDisposable
{
    private const int Nodes = 4;
    private const int LogBytes = 16 * 1024;
    private const int ValueBytes = LogBytes + 1024;
    private const uint TimeoutMs = 200;

    private readonly TestCluster _cluster = TestCluster.Formed(Nodes, partitions: 1, static options => options with
    {
        MaxLogBytes = LogBytes,
        SnapshotLogBytes = 64 * LogBytes,
        MaxHistoryBytes = LogBytes,
        Raft = options.Raft with { MaxLogBytes = LogBytes, MinLogBytes = 0, SnapshotChunkBytes = 512 },
    });

    private readonly RecordingSink _writes = new();
    private readonly uint _target;
    private IRequestSession? _writer;
    private ulong _sent;
    private bool _sendsTokens;

    public OutrunLearnerTests()
    {
        _target = Enumerable.Range(0, Nodes).Select(static id => (uint)id).First(id => ReplicaOn(id) is null);
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[0].Engine.Open(sink);
        for (ulong key = 1; key <= 10; key++)
        {
            session.Submit(Requests.Put(key, $"key{key}", new string('v', ValueBytes)));
            _cluster.Until(() => sink.Replies.Count == (int)key);
        }
    }

    private PartitionReplica Leader => _cluster.Nodes.SelectMany(static node => node.Engine.Replicas.OfType<PartitionReplica>())
        .First(static replica => replica.IsLeader);

    private bool HasMoved => ReplicaOn(_target)?.Raft is { Configuration.IsJoint: false } raft && raft.Configuration.IsVoter(raft.Id);

    public void Dispose()
    {
        _writer?.Dispose();
        _cluster.Dispose();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [Trait("Tier", "Extended")]
    public void The_move_finishes_and_the_log_stays_bounded(bool isForwarded, bool sendsTokens)
    {
        _sendsTokens = sendsTokens;
        StartMove(writerNode: isForwarded ? _target : Leader.Raft.Id.Node.Value);

        WriteUntil(() =>
        {
            Assert.InRange(Leader.Raft.LogBytes, 0, 4 * ValueBytes);
            return HasMoved;
        });

        Assert.Equal(ProgressState.Replicate, Leader.Raft.Progress.Single(follower => follower.Replica.Node.Value == _target).State);
        int before = _writes.Replies.Count;
        WriteUntil(() => _writes.Replies.Skip(before).Any(static reply => reply.IsDone));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Extended")]
    public void A_long_stop_refuses_writes_so_that_reads_do_not_wait_behind_them(bool isForwarded)
    {
        uint node = isForwarded ? _target : Leader.Raft.Id.Node.Value;
        StartMove(writerNode: node);
        WriteUntil(() => Leader.Pace.StopsWrites);
        _cluster[_target].StepsPerDiskWork = 20;

        var replies = new RecordingSink();
        using IRequestSession client = _cluster[node].Engine.Open(replies);
        client.Submit(Requests.Put(1, "key1", "new"));
        client.Submit(Requests.Get(2, "key1"));
        long startMs = _cluster.NowMs;
        WriteUntil(() => replies.Replies.Count == 2);

        Assert.InRange(_cluster.NowMs - startMs, 900, 1_500);
        Assert.Equal((FaultCode.Overloaded, Outcome.NotApplied), (replies.Replies[0].Fault, replies.Replies[0].Outcome));
        Assert.Equal(ValueBytes, replies.Replies[1].Payload.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Extended")]
    public void A_write_waits_for_a_copy_that_ends_before_its_deadline_and_other_clients_read_meanwhile(bool isForwarded)
    {
        uint node = isForwarded ? _target : Leader.Raft.Id.Node.Value;
        StartMove(writerNode: node);
        WriteUntil(() => Leader.Pace.StopsWrites);
        _cluster[_target].StepsPerDiskWork = 20;
        (RecordingSink write, RecordingSink read) = (new(), new());
        using IRequestSession writer = _cluster[node].Engine.Open(write);
        using IRequestSession reader = _cluster[node].Engine.Open(read);

        writer.Submit(Requests.Put(1, "key1", "new", timeoutMs: 60_000));
        reader.Submit(Requests.Get(1, "key2"));

        WriteUntil(() => read.Replies.Count == 1);
        Assert.True(read.Replies[0].IsDone && Leader.Pace.StopsWrites, $"{read.Replies[0]}");
        Assert.Empty(write.Replies);
        _cluster[_target].StepsPerDiskWork = 1;
        WriteUntil(() => write.Replies.Count == 1);
        Assert.True(write.Replies[0].IsDone, $"{write.Replies[0]}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Extended")]
    public void A_stop_holds_back_the_pieces_of_a_write_but_not_those_of_a_decision(bool isDecision)
    {
        StartMove(writerNode: Leader.Raft.Id.Node.Value);
        WriteUntil(() => Leader.Pace.StopsWrites);

        Leader.LongWork.Large.Add(default, default, ValueBytes, _cluster.Options(0, Nodes, 1), isInOrder: false, isPaced: !isDecision);

        Assert.Equal(isDecision, Leader.LongWork.Large.NeedsSlices);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Writes_resume_if_the_copy_stalls()
    {
        StartMove(writerNode: Leader.Raft.Id.Node.Value);
        WriteUntil(() => Leader.Pace.StopsWrites);

        _cluster[_target].DiskHangs = true;
        (int before, long startMs) = (_writes.Replies.Count, _cluster.NowMs);
        WriteUntil(() => _writes.Replies.Skip(before + 1).Any(static reply => reply.IsDone));
        Assert.InRange(_cluster.NowMs - startMs, 0, 4_000);

        _cluster[_target].DiskHangs = false;
        WriteUntil(() => HasMoved);
    }

    private void StartMove(uint writerNode)
    {
        _writer = _cluster[writerNode].Engine.Open(_writes);
        ReplicaId from = Leader.Raft.Configuration.Voters.First(voter => voter != Leader.Raft.Id);
        using IRequestSession session = _cluster[0].Engine.Open(new RecordingSink());
        session.Submit(Requests.Encode(
            new Request { Id = 1, Operation = Operation.Move, Revision = new Revision(from.Node.Value), Argument = _target }));
        WriteUntil(() => ReplicaOn(_target) is not null);
    }

    private void WriteUntil(Func<bool> condition) => _cluster.Until(() =>
    {
        if (_sent == (ulong)_writes.Replies.Count)
        {
            _sent++;
            _writer!.Submit(Requests.Encode(new Request
            {
                Id = _sent,
                Operation = Operation.Put,
                Key = "hot"u8,
                Value = new byte[ValueBytes],
                Token = _sendsTokens ? Encoding.UTF8.GetBytes($"token{_sent}") : [],
                TimeoutMs = TimeoutMs,
            }));
        }

        return condition();
    });

    private PartitionReplica? ReplicaOn(uint node) => (PartitionReplica?)_cluster[node].Engine.FindReplica(new PartitionId(0).Group);
}
