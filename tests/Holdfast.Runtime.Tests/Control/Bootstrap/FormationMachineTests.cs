using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.Bootstrap;

public class FormationMachineTests
{
    [Fact]
    public void Nodes_agree_in_writing_before_they_form_the_cluster()
    {
        var cluster = new FormingNodes(3);
        Until(cluster, () => cluster[0].Manifest.Proposed is not null);
        Assert.All(cluster.Nodes, node => Assert.Null(node.Manifest.Formation));

        Until(cluster, () => cluster.Nodes.All(node => node.Machine.IsEverywhere));
        Assert.Single(cluster.Nodes.Select(node => node.Manifest.Formation).Distinct());
        Assert.All(cluster.Nodes, node => Assert.Null(node.Manifest.Proposed));
        Assert.All(cluster.Nodes, node => Assert.Null(node.Machine.WaitingFor));
    }

    [Theory]
    [MemberData(nameof(Steps))]
    public void A_disk_that_is_lost_at_any_step_leaves_one_cluster(int steps)
    {
        var cluster = new FormingNodes(3);
        cluster.Calm(steps);
        cluster[2].Wipe();
        cluster.Calm(100);

        Assert.Single(cluster.Nodes.Select(node => node.Manifest.Formation?.ClusterId).Where(id => id is not null).Distinct());
        Assert.True(cluster[0].Machine.IsEverywhere);
        Assert.True(cluster[1].Machine.IsEverywhere);
    }

    public static TheoryData<int> Steps => [.. Enumerable.Range(0, 15)];

    [Fact]
    public void What_a_node_said_before_its_disk_was_lost_is_not_heard_after_what_it_says_since()
    {
        var cluster = new FormingNodes(2);
        Tick(cluster, 0);
        FormingNodes.Sent late = AnswerOf(cluster, 1);
        cluster[1].Wipe();
        cluster.NowMicros += 100_000;
        Tick(cluster, 0);
        cluster.Deliver(AnswerOf(cluster, 1));
        cluster.Deliver(late);
        cluster.Calm(100);

        Assert.Equal(cluster[1].Manifest.Self, cluster[0].Manifest.Formation.Members[1]);
    }

    [Fact]
    public void An_answer_to_what_was_not_asked_counts_for_nobody()
    {
        var cluster = new FormingNodes(2);
        Tick(cluster, 0);
        FormingNodes.Sent answer = AnswerOf(cluster, 1);
        ulong asked = answer.Hello.Echo;
        foreach (ulong echo in new ulong[] { 0, asked + 7, asked + (1 << 16), ulong.MaxValue })
        {
            answer.Hello.Echo = echo;
            cluster.Deliver(answer);
            Assert.Contains("unreachable: node1:1", cluster[0].Machine.WaitingFor, StringComparison.Ordinal);
        }

        answer.Hello.Echo = asked;
        cluster.Deliver(answer);
        Assert.DoesNotContain("unreachable", cluster[0].Machine.WaitingFor, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_agreed_goes_on_with_that_list_whatever_it_is_started_with()
    {
        var cluster = new FormingNodes(3);
        Until(cluster, () => cluster[0].Manifest.Proposed is not null);
        cluster[0].Restart(options => options with { Peers = [], Partitions = 5 });
        cluster.Calm(100);

        Assert.Equal(3, cluster[0].Manifest.Formation.Members.Count);
        Assert.Single(cluster.Nodes.Select(node => node.Manifest.Formation).Distinct());
    }

    [Fact]
    public void A_node_whose_disk_was_lost_waits_while_the_cluster_forms_without_it_and_stops_once_it_serves()
    {
        var cluster = new FormingNodes(3);
        Until(cluster, () => cluster.Nodes.All(node => node.Machine.IsEverywhere));
        cluster[2].Wipe();
        cluster.Calm(20);
        Assert.Null(cluster[2].Stopped);
        Assert.Equal(
            "node 0 (node0:1), node 1 (node1:1) to form the cluster without this node, because this node lost its data during setup",
            cluster[2].Machine.WaitingFor);

        cluster[0].Machine.IsOver = true;
        cluster.Calm(20);
        Assert.Contains("data of node 2 is gone", cluster[2].Stopped, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_waited_for_is_told_by_name()
    {
        var cluster = new FormingNodes(3);
        cluster[2].IsDown = true;
        cluster.Calm(20);
        Assert.Equal("all nodes in --peers, so that the cluster can form; unreachable: node2:1", cluster[0].Machine.WaitingFor);

        cluster[2].IsDown = false;
        cluster[2].DiskHangs = true;
        cluster.Calm(20);
        Assert.Equal("all nodes in --peers to save the list of members, so that the cluster can form; still waiting for: node 2 (node2:1)", cluster[0].Machine.WaitingFor);

        cluster[2].Write();
        cluster.Calm(20);
        Assert.Equal("all members of the new cluster to join it; missing: node 2 (node2:1)", cluster[0].Machine.WaitingFor);

        cluster[2].DiskHangs = false;
        cluster.Calm(20);
        Assert.All(cluster.Nodes, node => Assert.Null(node.Machine.WaitingFor));
    }

    [Fact]
    public void No_cluster_forms_with_a_node_below_the_oldest_level()
    {
        var cluster = new FormingNodes(2);
        cluster[1].Restart(options => options with { MaxFeatureLevel = FeatureLevels.Oldest - 1 });
        cluster.Calm(50);

        Assert.Contains("node 1 (node1:1) is refused", cluster[0].Stopped, StringComparison.Ordinal);
        Assert.All(cluster.Nodes, node => Assert.Null(node.Manifest.Formation));
    }

    [Theory]
    [InlineData("other-name:1,node1:1,node2:1", 0, 1, 2)]
    [InlineData("node1:1,other-name:1,node2:1", 1, 1, 2)]
    public void Each_node_counts_once_whatever_its_names_are(string peers, params int[] behind)
    {
        var manifest = new Manifest { Self = MemberOf(0) };
        var options = new EngineOptions { Self = new NodeId(0), Address = "node0:1", Peers = peers.Split(',') };
        var machine = new FormationMachine(options, manifest, new DeafTransport(), (change, then) =>
        {
            change(manifest);
            then();
        })
        { WhenFormed = _ => { } };
        machine.Tick(0);
        for (int i = 0; i < behind.Length; i++)
        {
            ulong token = (1UL << 16) + (ulong)i;
            var hello = new Hello { Sender = MemberOf((uint)behind[i]), Settings = SettingsOf(options), PeerCount = 2, Token = token, Echo = token };
            hello.Level = new NodeLevel { Supported = FeatureLevels.Newest };
            hello.Known.Add([MemberOf(0), MemberOf(1), MemberOf(2)]);
            hello.IsAnswer = behind[i] != 0;
            machine.Receive(hello);
        }

        Assert.Equal([0u, 1u, 2u], manifest.Proposed!.Members.Select(member => member.Id));
    }

    private static void Tick(FormingNodes cluster, int node) => cluster[node].Run(machine => machine.Tick(cluster.NowMicros));

    /// <summary>Lets the questions to a node arrive, and its answer to the last one not yet.</summary>
    private static FormingNodes.Sent AnswerOf(FormingNodes cluster, int node)
    {
        FormingNodes.Sent[] asked = [.. cluster.UnderWay.Where(sent => sent.To == cluster[node])];
        Array.ForEach(asked, cluster.Deliver);
        FormingNodes.Sent answer = cluster.UnderWay.Last(sent => sent.Hello.IsAnswer && sent.Hello.Sender.Equals(cluster[node].Manifest.Self));
        cluster.UnderWay.Clear();
        return answer;
    }

    private static void Until(FormingNodes cluster, Func<bool> condition)
    {
        for (int i = 0; !condition(); i++)
        {
            Assert.True(i < 1000, "what was waited for did not come about");
            cluster.Calm(1);
        }
    }

    private static Member MemberOf(uint id) => new() { Id = id, Address = $"node{id}:1", Incarnation = 100 + id };

    private static ClusterSettings SettingsOf(EngineOptions options) => new()
    {
        Partitions = (uint)options.Partitions,
        Replicas = (uint)options.Replicas,
        MaxValueBytes = Api.Limits.MaxSmallValueBytes,
    };

    /// <summary>Takes everything and brings it nowhere.</summary>
    private sealed class DeafTransport : ITransport
    {
        private int _opened;

        public PeerHandle Open(string address) => new(_opened++);

        public void Close(PeerHandle peer)
        {
        }

        public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame) => true;

        public long Unsent(PeerHandle peer, TransportLane lane) => 0;
    }
}
