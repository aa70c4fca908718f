using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Snapshots;

/// <summary>A follower with about 600 KB in each partition returns after it has fallen behind in all of them.</summary>
public sealed class ReceptionBudgetTests : IDisposable
{
    private const int Partitions = 4;
    private const int Keys = 240;
    private const uint Follower = 2;

    private readonly TestCluster _cluster = TestCluster.Formed(
        nodes: 3, Partitions, static options => options with { Budget = new BufferBudget(2 << 20) }, 16 << 20);

    private Engine Engine => _cluster[Follower].Engine;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(2 << 20, false)]
    [InlineData(64 << 20, true)]
    public void Snapshots_are_received_together_only_while_the_old_ones_fit_the_budget(int budgetBytes, bool fit)
    {
        FallBehind(budgetBytes);

        int peak = 0;
        _cluster.Until(() =>
        {
            peak = Math.Max(peak, Engine.ReceivingGroups.Count());
            return CountCaughtUp() == Partitions;
        });
        Assert.InRange(peak, fit ? 2 : 1, fit ? Partitions : 1);
    }

    [Fact]
    public void A_snapshot_whose_leader_has_crashed_does_not_block_the_others()
    {
        FallBehind(2 << 20);
        _cluster.Until(() => Engine.ReceivingGroups.Any());
        GroupId group = Engine.ReceivingGroups.Single();
        _cluster.Crash(_cluster[0].Engine.Replicas.Single(replica => replica.Group == group).IsLeader ? 0u : 1u);

        _cluster.Until(() => CountCaughtUp() == Partitions);
    }

    [Fact]
    public void A_follower_that_has_caught_up_by_snapshots_alone_becomes_ready_without_further_entries()
    {
        FallBehind(2 << 20, downMs: 5_000);
        _cluster.Until(() => CountCaughtUp() == Partitions);

        _cluster.Steps(1_000);

        Assert.Null(Engine.BuildView().WaitingFor);
    }

    [Fact]
    public void A_waiting_snapshot_is_dropped_if_the_replica_has_stored_a_newer_one_meanwhile()
    {
        PutAll('a');
        _cluster.Until(() => CountCaughtUp() == Partitions);
        Replica[] followers = [.. Engine.Replicas.Where(static replica => !replica.Group.IsSystem && !replica.IsLeader).Take(2)];
        (Replica first, Replica waiting) = (followers[0], followers[1]);
        SendFirstChunk(first, first.Raft.LastIndex + 1_000);
        LogIndex offered = waiting.Raft.LastIndex.Next;
        SendFirstChunk(waiting, offered);
        PutAll('b', keys: 40, bytes: 1);
        _cluster.Until(() => waiting.StateIndex >= offered);
        Engine.ForceSnapshot(waiting);
        _cluster.Until(() => waiting.SnapshotIndex >= offered);
        Assert.Equal([first.Group], Engine.ReceivingGroups);

        // The first reception gets no further chunk, and loses its turn.
        _cluster.Steps(6_000);

        Assert.DoesNotContain(waiting.Group, Engine.ReceivingGroups);
    }

    private void SendFirstChunk(Replica replica, LogIndex index)
    {
        RaftNode raft = replica.Raft;
        var meta = new SnapshotMeta(new EntryId(raft.Term, index), raft.Configuration);
        raft.Step(Message.SnapshotChunk(raft.Leader!.Value, raft.Id, raft.Term, meta, offset: 0, data: default, last: false));
        _cluster.Steps(100);
    }

    private int CountCaughtUp() => Engine.Replicas.Count(replica => !replica.Group.IsSystem && _cluster.Nodes.All(
        node => node.Engine.Replicas.Single(other => other.Group == replica.Group).StateIndex <= replica.StateIndex));

    private void FallBehind(int budgetBytes, int downMs = 0)
    {
        PutAll('a');
        _cluster.Until(() => CountCaughtUp() == Partitions);
        _cluster.Crash(Follower);
        _cluster.Until(() => _cluster.HasLeaders(Partitions));
        PutAll('b');
        _cluster.DropLogs();
        _cluster.Steps(downMs);
        _cluster.Start(Follower, _cluster.Options(Follower, nodes: 3, Partitions) with { Budget = new BufferBudget(budgetBytes) }).Load();
    }

    private void PutAll(char letter, int keys = Keys, int bytes = 10_000)
    {
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[0].Engine.Open(sink);
        for (int i = 0; i < keys; i++)
        {
            session.Submit(Requests.Put((ulong)i, $"key{i}", new string(letter, bytes), timeoutMs: 60_000));
        }

        _cluster.Until(() => sink.Replies.Count == keys);
        Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone, $"{reply}"));
    }
}
