using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.Bootstrap;

public class StartCheckTests
{
    private static readonly Member Self = new() { Id = 1, Address = "localhost:8001" };

    private static readonly Formation Formed = new()
    {
        Members = { new Member { Id = 0, Address = "localhost:8000" }, Self, new Member { Id = 2, Address = "localhost:8002" } },
        Settings = new ClusterSettings { Partitions = 16, Replicas = 3, MaxValueBytes = 1 << 24 },
    };

    [Theory]
    [InlineData("localhost:8000,localhost:8002")]
    [InlineData("127.0.0.1:8002,[::1]:8000")]
    [InlineData("LOCALHOST:8000,localhost:8001,localhost:8002")]
    [InlineData("node-a:8000,node-c:8002", "node-a.example.com:8000", "node-c.example.com:8002")]
    [InlineData("10.0.0.1:8000,10.0.0.3:8002", "node-a:8000", "node-c:8002")]
    [InlineData("")]
    public void A_list_that_may_be_the_clusters_is_no_problem(string peers, string first = "localhost:8000", string last = "localhost:8002") =>
        Assert.Empty(Check(peers, first, last));

    [Theory]
    [InlineData("localhost:8000")]
    [InlineData("localhost:8000,localhost:8005")]
    [InlineData("node-a:8000,node-b:8002", "node-a:8000", "node-c:8002")]
    [InlineData("localhost:8000,localhost:8002,localhost:8003")]
    public void A_list_that_is_not_the_clusters_is_told_with_what_counts(string peers, string first = "localhost:8000", string last = "localhost:8002")
    {
        NodeProblem problem = Assert.Single(Check(peers, first, last));

        Assert.Equal("setting-ignored", problem.Code);
        Assert.Contains($"--peers of node 1 is ignored: it is {peers}", problem.What, StringComparison.Ordinal);
        Assert.Contains($"{first},{last}", problem.What, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_that_were_given_and_do_not_count_are_told()
    {
        EngineOptions options = Options("") with { Partitions = 32, Replicas = 5, Given = ["partitions"] };

        NodeProblem problem = Assert.Single(StartCheck.IgnoredSettings(options, Self, Formed, ClusterNodes.Of(null, Formed)));
        Assert.Contains("--partitions of node 1 is ignored: it is 32, but the cluster was formed with 16", problem.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, 1 << 24, null)]
    [InlineData(5, 1 << 25, null)]
    [InlineData(1, 1 << 26, null)]
    [InlineData(7, 1 << 26, "remove the flag, or run holdfast cluster update --replicas 7")]
    [InlineData(1, 1 << 20, "remove the flag; to raise the limit, run holdfast cluster update --max-value-bytes")]
    public void A_flag_is_reported_only_if_the_cluster_never_had_its_value(int replicas, int maxValueBytes, string? remedy)
    {
        var map = new ClusterMap { Replicas = 1, FormerReplicas = { 3, 5 }, MaxValueBytes = 1 << 26 };
        EngineOptions options =
            Options("") with { Replicas = replicas, MaxValueBytes = maxValueBytes, Given = ["replicas", "max-value-bytes"] };

        IEnumerable<NodeProblem> problems = StartCheck.IgnoredSettings(options, Self, Formed, ClusterNodes.Of(map, Formed), map);
        Assert.Equal(remedy, problems.SingleOrDefault()?.Remedy);
    }

    [Theory]
    [InlineData("localhost:8000")]
    [InlineData("localhost:8000,localhost:8002")]
    public void The_peers_may_or_may_not_name_a_removed_node(string peers)
    {
        IReadOnlyList<NodeRecord> nodes = ClusterNodes.Of(null, Formed);
        nodes[2].Standing = NodeStanding.Left;

        Assert.Empty(StartCheck.IgnoredSettings(Options(peers), Self, Formed, nodes));
    }

    [Theory]
    [InlineData("localhost:8001", false, false)]
    [InlineData("127.0.0.1:8001", false, false)]
    [InlineData("0.0.0.0:8001", false, false)]
    [InlineData("node-b:8001", true, false)]
    [InlineData("node-b:8001", false, true)]
    [InlineData("localhost:8005", true, true)]
    public void A_node_at_another_address_is_a_problem_unless_it_is_reached(string address, bool isReached, bool isProblem)
    {
        NodeProblem? problem = StartCheck.OtherAddress(Options("") with { Address = address }, Self, isReached);

        Assert.Equal(isProblem, problem is not null);
    }

    [Fact]
    public void A_node_that_its_cluster_knows_at_any_address_of_the_machine_may_be_at_each()
    {
        Member self = Self.Clone();
        self.Address = "0.0.0.0:8001";

        Assert.Null(StartCheck.OtherAddress(Options("") with { Address = "10.0.0.5:8001" }, self, isReached: false));
    }

    private static NodeProblem[] Check(string peers, string first, string last)
    {
        Formation formation = Formed.Clone();
        formation.Members[0].Address = first;
        formation.Members[2].Address = last;
        return [.. StartCheck.IgnoredSettings(Options(peers), Self, formation, ClusterNodes.Of(null, formation))];
    }

    private static EngineOptions Options(string peers) => new()
    {
        Self = new NodeId(1),
        Address = "localhost:8001",
        Peers = peers.Split(',', StringSplitOptions.RemoveEmptyEntries),
    };
}
