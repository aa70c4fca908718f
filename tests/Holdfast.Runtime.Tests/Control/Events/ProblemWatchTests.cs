using Holdfast.Api;
using Holdfast.Runtime.Control.Events;

namespace Holdfast.Runtime.Tests.Control.Events;

public sealed class ProblemWatchTests
{
    private const uint Self = 0;

    private readonly ProblemWatch _watch = new(Self);
    private readonly HashSet<string> _open = [];
    private readonly List<string> _told = [];
    private ClusterView _view = new()
    {
        Epoch = 1,
        Version = "1",
        Replicas = 3,
        PartitionBy = "key",
        System = new SystemView(0, 1, []),
        Problems = [],
        Nodes = [Node(0), Node(1), Node(2)],
        Partitions = [],
    };

    private long _seconds;
    private bool _leads = true;

    [Fact]
    public void A_problem_is_told_when_it_lasts_and_when_it_is_over()
    {
        Set(Problem("disk-full", 1, "the disk of node 1 is nearly full"));
        Pass(2);
        Assert.Empty(_told);
        Pass(20);
        Assert.Equal(["The disk of node 1 is nearly full"], _told);
        Set();
        Pass(20);
        Assert.Equal("The disk of node 1 has free space again", _told[^1]);
        Assert.Equal(2, _told.Count);
    }

    [Fact]
    public void What_is_over_soon_is_no_news()
    {
        for (int i = 0; i < 20; i++)
        {
            Set(Problem("no-leader", null, $"{i} partitions have no leader"));
            Pass(2);
            Set();
            Pass(5);
        }

        Assert.Empty(_told);
    }

    [Fact]
    public void Of_a_node_that_is_down_nothing_else_is_over()
    {
        Set(Problem("disk-full", 1, "the disk of node 1 is nearly full"));
        Pass(5);
        _view = _view with { Nodes = [Node(0), Node(1) with { State = NodeState.Down }, Node(2)] };
        Set(Problem("node-down", 1, "node 1 was not heard from"));
        Pass(20);
        Assert.Equal(["The disk of node 1 is nearly full", "Node 1 became unreachable"], _told);

        // It comes back with room.
        _view = _view with { Nodes = [Node(0), Node(1), Node(2)] };
        Set();
        Pass(20);
        Assert.Equal(["The disk of node 1 has free space again", "Node 1 is reachable again"], _told[2..].Order(StringComparer.Ordinal).Reverse());
    }

    [Fact]
    public void A_node_that_left_does_not_answer_again()
    {
        Set(Problem("node-down", 2, ""));
        Pass(5);
        _view = _view with { Nodes = [Node(0), Node(1)] };
        Set();
        Pass(10);
        Assert.Equal(["Node 2 became unreachable", ""], _told);
        Assert.Empty(_open);
    }

    [Fact]
    public void What_comes_and_goes_all_day_is_told_a_few_times()
    {
        for (int i = 0; i < 8_640; i++)
        {
            Set(Problem("node-down", 1, ""));
            Pass(5);
            Set();
            Pass(5);
        }

        Assert.InRange(_told.Count, 5, 40);
    }

    [Fact]
    public void Who_leads_tells_what_all_see_and_each_node_that_it_hears_no_majority()
    {
        _leads = false;
        _view = _view with { Nodes = [Node(0), Node(1) with { State = NodeState.Down }, Node(2) with { State = NodeState.Down }] };
        Set(Problem("node-down", 1, ""), Problem("no-majority", null, ""));
        Pass(5);
        Assert.Equal(["Node 0 can reach 1 of 3 nodes, including itself, but a quorum needs 2"], _told);
        Assert.Equal(["no-majority/0"], _open);

        // Another node's is not for this one to end.
        _open.Add("no-majority/2");
        _view = _view with { Nodes = [Node(0), Node(1), Node(2)] };
        _leads = true;
        Set();
        Pass(5);
        Assert.Equal("Node 0 can reach a majority of the nodes again", _told[^1]);
        Assert.Equal(["no-majority/2"], _open);
    }

    private static ProblemView Problem(string code, uint? node, string what) => new(code, default, what, "do something") { Node = node };

    private static NodeView Node(uint id) => new()
    {
        Id = id,
        Address = "a:1",
        State = NodeState.Up,
        Weight = 1,
        Leaders = 0,
        Replicas = 0,
        MemoryBytes = 0,
        Disk = new DiskView(DiskState.Ok, 0, 0),
    };

    private void Set(params ProblemView[] problems) => _view = _view with { Problems = problems };

    private void Pass(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            foreach (Occurrence news in _watch.Look(_view, _open, _leads, ++_seconds * 1_000_000))
            {
                _told.Add(news.What);
                Assert.True(news.Turn == Turn.Began ? _open.Add(news.Matter) : _open.Remove(news.Matter));
            }
        }
    }
}
