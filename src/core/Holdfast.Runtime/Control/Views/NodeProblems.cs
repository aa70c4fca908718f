using Holdfast.Consensus;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Users;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>Finds what is wrong with this node. Its reports carry these problems, so that every node can show them.</summary>
internal sealed class NodeProblems(
    LocalNode node,
    PeerTable peers,
    DirectoryMarks marks,
    GroupProblems groups,
    OtherEngines others,
    HostBindings host,
    SystemRecords records,
    string? directoryDamage,
    RaftClock clock)
{
    /// <summary>How long a damaged directory is shown after the start: as long as a replica that differed.</summary>
    private const long DamageShownMicros = 600_000_000;

    /// <summary>This node's problems as of the last <see cref="Update"/>.</summary>
    public IReadOnlyList<NodeProblem> Own { get; private set; } = [];

    public void Update() => Own = node.Manifest.Formation is { } formation ? [.. FindOwn(formation).OfType<NodeProblem>()] : [];

    /// <summary>This node's problems, those that peers report or that show in their reports, and those of the stored users.</summary>
    public IEnumerable<(uint? Node, NodeProblem Problem)> FindAll() => FindOfNodes().Concat(UserProblems.Find(records.Users));

    private IEnumerable<(uint? Node, NodeProblem Problem)> FindOfNodes()
    {
        foreach (NodeProblem problem in Own)
        {
            yield return (node.Id.Value, problem);
        }

        foreach (Peer peer in peers.All)
        {
            foreach (NodeProblem problem in peers.IsUp(peer) ? peer.Report?.Problems ?? [] : [])
            {
                yield return (peer.Id.Value, problem);
            }

            if (peer.IsOutdated)
            {
                yield return (peer.Id.Value, new NodeProblem
                {
                    Code = "older-version",
                    What = UpgradeStep.Describe(peer.Member),
                    Remedy = UpgradeStep.Remedy,
                });
            }

            if (!peers.IsUp(peer) && marks.IsOlder(peer.Id.Value))
            {
                yield return (peer.Id.Value, new NodeProblem
                {
                    Code = "older-copy",
                    What = $"node {peer.Id} was last started with an outdated copy of its data directory, "
                        + "so it is excluded from the cluster",
                    Remedy = "restart it with its latest data directory, or with an empty one",
                });
            }
        }
    }

    private NodeProblem?[] FindOwn(Formation formation)
    {
        (EngineOptions options, Member self) = (node.Options, node.Manifest.Self);
        return
        [
            peers.All.Count > 0 ? StartCheck.OtherAddress(options, self, isReached: peers.All.Any(peers.IsUp)) : null,
            .. StartCheck.IgnoredSettings(options, self, formation, ClusterNodes.Of(node.Manifest), ClusterMaps.NewestOf(node.Manifest)),
            .. groups.Find(),
            .. others.Statuses.SelectMany(static other => other.Groups.Problems),
            .. host.Problems.Select(problem => problem.About($"node {node.Id}")),
            FindDamage(),
            NodeReports.ProblemOf(host.Backup, node.Id),
            StandbyReports.ProblemOf(host.Standby),
            options.FailsOnPurpose is { } flag ? StartCheck.OnPurpose(options, flag) : null,
            node.FeatureLevel > options.MaxFeatureLevel ? StartCheck.LevelIsHigher(options, node.FeatureLevel) : null,
            FindOlderCopy(),
        ];
    }

    private NodeProblem? FindDamage() => directoryDamage is null || clock.Micros - node.StartedMicros >= DamageShownMicros ? null : new()
    {
        Code = "directory-damaged",
        What = $"node {node.Id} found damage in its data directory at startup ({directoryDamage}) and is copying its data from "
            + "the other nodes",
        Remedy = "no action is needed; if it happens again, replace the disk or test the memory of that machine",
    };

    private NodeProblem? FindOlderCopy() => node.Participates || marks.Better is not var (peer, newer) ? null : new()
    {
        Code = "older-copy",
        What = $"node {node.Id} is excluded because its data directory is an outdated copy: node {peer} last saw the directory "
            + $"{DirectoryGuard.Describe(newer)}, but this copy is {DirectoryGuard.Describe(marks.Own!)}",
        Remedy = "restore the node's latest data directory. If you restored every node from a copy, just start all nodes: "
            + "the cluster then resumes from those copies",
    };
}
