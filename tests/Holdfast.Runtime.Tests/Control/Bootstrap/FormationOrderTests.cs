using Google.Protobuf;
using Holdfast.Primitives;
using Holdfast.Wire.Control;
using FormingNode = Holdfast.Runtime.Tests.Control.Bootstrap.FormingNodes.FormingNode;

namespace Holdfast.Runtime.Tests.Control.Bootstrap;

/// <summary>Formations in thousands of orders: frames come late, twice or never, processes end, and disks are lost at any step.</summary>
public class FormationOrderTests
{
    private const int Seeds = 1_500;

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Whatever_is_lost_there_is_one_cluster_in_the_end_and_never_a_second(int nodes)
    {
        for (ulong seed = 1; seed <= (ulong)LongRun.Count(300, Seeds); seed++)
        {
            string? broken = Run(seed, nodes, PlantedBugs.None);
            Assert.True(broken is null, $"seed {seed}: {broken}");
        }
    }

    [Fact]
    public void Nodes_that_form_in_one_round_are_found_out() =>
        Assert.Contains(Enumerable.Range(1, Seeds), seed => Run((ulong)seed, 3, new PlantedBugs { FormsInOneRound = true }) is not null);

    private static string? Run(ulong seed, int count, PlantedBugs bugs)
    {
        var random = new SeededRandom(seed);
        var cluster = new FormingNodes(count, bugs);
        int steps = random.Next(20, 400);
        int wipes = random.Next(count + 1);
        for (int i = 0; i < steps; i++)
        {
            Step(cluster, random, ref wipes);
            if (FindSecondCluster(cluster) is { } second)
            {
                return second;
            }
        }

        cluster.Calm(100);
        return FindSecondCluster(cluster) ?? FindUnfinished(cluster);
    }

    private static void Step(FormingNodes cluster, SeededRandom random, ref int wipes)
    {
        FormingNode node = cluster[random.Next(cluster.Nodes.Count)];
        switch (random.Next(100))
        {
            case < 2 when wipes > 0:
                wipes--;
                node.Wipe();
                break;
            case < 4:
                node.Restart();
                break;
            case < 20:
                cluster.NowMicros += random.Next(100_000);
                node.Run(machine => machine.Tick(cluster.NowMicros));
                break;
            case < 40 when node.HasWrites:
                node.Write();
                break;
            case var chance when cluster.UnderWay.Count > 0:
                int at = random.Next(cluster.UnderWay.Count);
                FormingNodes.Sent sent = cluster.UnderWay[at];
                if (chance < 90)
                {
                    cluster.UnderWay.RemoveAt(at);
                }

                if (chance > 45)
                {
                    cluster.Deliver(sent);
                }

                break;
            default:
                break;
        }
    }

    private static string? FindSecondCluster(FormingNodes cluster)
    {
        ByteString[] clusters = [.. cluster.Nodes.Select(node => node.Manifest.Formation?.ClusterId).OfType<ByteString>().Distinct()];
        if (clusters.Length > 1)
        {
            return "the disks belong to two clusters";
        }

        FormingNode? ready = cluster.Nodes.FirstOrDefault(node => node.Machine.IsEverywhere);
        return ready is not null && SurvivorsOf(cluster, ready.Manifest.Formation).Any(node => node.Manifest.Formation is null)
            ? "a cluster may serve while the disk of a member can still found another"
            : null;
    }

    /// <summary>The cluster is there, and can have its map, unless too many of those that formed it lost their disks.</summary>
    private static string? FindUnfinished(FormingNodes cluster)
    {
        Formation? formation = cluster.Nodes.Select(node => node.Manifest.Formation).FirstOrDefault(formation => formation is not null);
        if (formation is null)
        {
            return $"no cluster is formed; node 0 waits for {cluster[0].Machine.WaitingFor}; it stopped: {cluster[0].Stopped}";
        }

        FormingNode? outside = SurvivorsOf(cluster, formation).FirstOrDefault(node => !node.Machine.IsEverywhere);
        return outside is null ? null : $"a member waits for {outside.Machine.WaitingFor}";
    }

    private static IEnumerable<FormingNode> SurvivorsOf(FormingNodes cluster, Formation formation) => cluster.Nodes.Where(node =>
        formation.Members.Any(member => member.Id == node.Manifest.Self.Id && member.Incarnation == node.Manifest.Self.Incarnation));
}
