using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>Handles hellos from nodes that want to form the cluster, join it, or return to it with an empty directory.</summary>
internal sealed class JoinHandler(
    LocalNode node,
    GroupSet groups,
    PeerTable peers,
    FormationMachine formation,
    ClusterFounder founder,
    ClusterDescriber describer,
    SystemProposer proposer,
    RaftClock clock)
{
    public void ReceiveHello(ReadOnlySpan<byte> body)
    {
        if (ControlFrames.TryDecode(Hello.Parser, body) is not { Sender: not null, Settings: not null } hello)
        {
            return;
        }

        try
        {
            if (node.Map is not null && JoinPolicy.IsOne(hello, node.Manifest.Formation))
            {
                HandleJoin(hello);
            }
            else
            {
                formation.Receive(hello);
                founder.ProposeFirstMap();
            }
        }
        catch (FormatException)
        {
            // The sender's address is malformed, so it can't get a reply.
        }
    }

    /// <summary>A directory that is younger than the cluster wants to join. The leader of group 0 decides.</summary>
    private void HandleJoin(Hello hello)
    {
        if (UpgradeStep.IsNeeded(hello.Level))
        {
            Defer(hello, $"{UpgradeStep.Describe(hello.Sender)}; start it with the cluster's version");
        }
        else if (!node.IsOpen)
        {
            Defer(hello, "the cluster is starting");
        }
        else if (IsAdmitted(hello.Sender))
        {
            formation.Answer(hello, ClusterMaps.NewestOf(node.Manifest), node.FeatureLevel, notYet: "");
        }
        else if (groups.System is { IsLeader: true, IsCurrent: true } system)
        {
            Decide(hello, system);
        }
        else if (!hello.IsPassedOn && proposer.Leader is { } leader)
        {
            hello.IsPassedOn = true;
            leader.SendReport(node.Frame(FrameKind.Hello, hello));
        }
        else
        {
            Defer(hello, "the system group has no leader");
        }
    }

    private bool IsAdmitted(Member sender) => ClusterNodes.Of(node.Manifest).Any(
        known => known.Standing != NodeStanding.Left && (known.Member.Id, known.Member.Incarnation) == (sender.Id, sender.Incarnation));

    private void Decide(Hello hello, SystemReplica system)
    {
        if (ClusterNodes.Find(node.Manifest, node.Id)?.Member.Address != node.Manifest.Self.Address)
        {
            // The sender would look for this node at its old address.
            Defer(hello, $"the new address of node {node.Id} is not in the cluster's metadata yet");
            return;
        }

        // Silence counts only from when this node became leader.
        long lastHeardMicros = peers.Find(new NodeId(hello.Sender.Id))?.LastHeardMicros ?? 0;
        long silentMicros = clock.Micros - Math.Max(system.LeaderSinceMicros, lastHeardMicros);
        (ClusterMap? map, string waitsFor) = JoinPolicy.Judge(
            hello, ClusterMaps.NewestOf(system.State)!, node.Manifest.Formation, silentMicros, FindGroupThatNeeds);
        if (map is not null)
        {
            proposer.Propose(new SystemCommand { Map = map });
        }

        Defer(hello, waitsFor.Length > 0 ? waitsFor : "the node is not registered in the cluster's metadata yet");
    }

    private void Defer(Hello hello, string waitsFor) => formation.Answer(hello, map: null, node.FeatureLevel, waitsFor);

    /// <summary>Describes a group that lacks a leader or a majority without a node's replica; null if there is none.</summary>
    private string? FindGroupThatNeeds(NodeId member)
    {
        if (node.Options.Bugs.ReplacesNeededDisks)
        {
            return null;
        }

        if (!GroupReports.CanDoWithout(GroupReports.Of(groups.System!), member))
        {
            return "replacing the node would leave the system group (cluster metadata) without a quorum";
        }

        for (uint i = 0; i < node.Map!.Partitions.Count; i++)
        {
            var partition = new PartitionId(i);
            if (describer.FindReport(partition) is not { } report
                || (report.Replicas.Any(replica => new ReplicaId(replica.Replica).Node == member)
                    && !GroupReports.CanDoWithout(report, member)))
            {
                return $"replacing the node would leave partition {partition} without a leader or a quorum";
            }
        }

        return null;
    }
}
