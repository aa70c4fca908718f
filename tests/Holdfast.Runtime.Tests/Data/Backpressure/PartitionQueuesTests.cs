using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

/// <summary>A client of each node appends to its own key, and the leader's log has room for only a few of those writes.</summary>
public sealed class PartitionQueuesTests : IDisposable
{
    private const int Writes = 60;
    private const int ValueBytes = 500;

    private readonly RecordingSink[] _sinks = [new(), new(), new()];
    private readonly List<IRequestSession> _sessions = [];
    private TestCluster _cluster = null!;

    private TestNode Leader => _cluster[_cluster.LeaderOf(0)!.Value];

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Waiting_writes_take_effect_once_and_in_order_when_the_leadership_moves(uint distance)
    {
        Form(BufferBudget.AmpleBytes);
        (TestNode former, TestNode next) = (Leader, _cluster[(_cluster.LeaderOf(0)!.Value + distance) % 3]);
        Append(0, Writes / 2);
        _cluster.Until(() => former.Engine.QueuedRequests > Writes);

        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));
        Append(Writes / 2, Writes);

        AssertAppendedInOrder();
        Assert.Same(next, Leader);
    }

    [Fact]
    public void A_small_leader_sends_back_the_forwarded_writes_that_it_has_no_memory_for()
    {
        const int BudgetBytes = 128 << 10;
        Form(BudgetBytes);
        SetDisks(hang: true);
        Append(0, Writes);
        _cluster.Steps(20);

        // Its own client's writes wait too.
        Assert.InRange(Leader.Engine.QueuedRequests, Writes - 3, Writes + (BudgetBytes / 32 / ValueBytes));
        SetDisks(hang: false);
        AssertAppendedInOrder();
    }

    private static Replica ReplicaOf(TestNode node) => node.Engine.FindReplica(new PartitionId(0).Group)!;

    private static string ValueOf(int number) => number.ToString(CultureInfo.InvariantCulture).PadRight(ValueBytes, '.');

    private void Form(long budgetBytes)
    {
        _cluster = TestCluster.Formed(nodes: 3, partitions: 1, options => options with
        {
            Raft = options.Raft with { MaxUncommittedBytes = 4 * ValueBytes },
            Budget = new BufferBudget(budgetBytes),
        });

        // The first forwarded write of a node opens its session, and all others wait for it.
        for (uint id = 0; id < 3; id++)
        {
            _sessions.Add(_cluster[id].Engine.Open(_sinks[id]));
            _sessions[^1].Submit(Put(Writes, $"key{id}", ""));
        }

        _cluster.Until(() => _sinks.All(static sink => sink.Replies.Count == 1));
        foreach (TestNode node in _cluster.Nodes)
        {
            node.TakesOneTurn = true;
        }
    }

    private void SetDisks(bool hang)
    {
        foreach (TestNode node in _cluster.Nodes)
        {
            node.DiskHangs = hang;
        }
    }

    private void Append(int from, int to)
    {
        for (int node = 0; node < 3; node++)
        {
            for (int i = from; i < to; i++)
            {
                _sessions[node].Submit(Encode(new Request
                {
                    Id = (ulong)i,
                    Operation = Operation.Append,
                    Key = Encoding.UTF8.GetBytes($"key{node}"),
                    Value = Encoding.UTF8.GetBytes(ValueOf(i)),
                    TimeoutMs = 60_000,
                }));
            }
        }
    }

    private void AssertAppendedInOrder()
    {
        _cluster.Until(() => _sinks.All(static sink => sink.Replies.Count == Writes + 1));
        Assert.All(_sinks.SelectMany(static sink => sink.Replies), static reply => Assert.True(reply.IsDone, reply.Payload));
        for (int node = 0; node < 3; node++)
        {
            _sessions[node].Submit(Get(Writes + 1, $"key{node}"));
        }

        _cluster.Until(() => _sinks.All(static sink => sink.Replies.Count == Writes + 2));
        string expected = string.Concat(Enumerable.Range(0, Writes).Select(ValueOf));
        Assert.All(_sinks, sink => Assert.Equal(expected, sink.Find(Writes + 1)!.Payload));
        Assert.All(_cluster.Nodes, static node => Assert.Equal(0, node.Engine.QueuedRequests));
    }
}
