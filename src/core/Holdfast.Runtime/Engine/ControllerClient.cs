using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime;

/// <summary>
/// The role of every engine but the first. It mirrors the state that the <see cref="Control.NodeController"/> publishes, and passes on
/// to it whatever concerns the whole node.
/// </summary>
internal sealed class ControllerClient(EngineParts parts) : INodeRole
{
    private const int Controller = 0;

    private readonly LocalNode _node = parts.Node;
    private readonly EngineOutbox _outbox = parts.OtherEngines.Outbox!;
    private readonly bool _hasMark = parts.Recovered is { IsCounted: true, Manifest.Mark: not null };
    private NodeProblem[] _problems = [];
    private bool _isOlderCopy;

    /// <summary>Never refreshed: front ends read the view of the first engine.</summary>
    public ClusterViewSource View { get; } = new(static () => throw Invariant.Unreachable("only the first engine builds a view"));

    /// <inheritdoc/>
    public void Start() => FollowManifest();

    /// <summary>Ignores the wall clock: the node has one time, which comes with the controller's status.</summary>
    public void SetWallClock(long unixMs) => parts.WallClock.Advance(parts.Clock.Micros);

    /// <inheritdoc/>
    public PeerHandle? Receive(ReadOnlySpan<byte> frame, in PeerFrame header, ReadOnlySpan<byte> body, bool isRelayed)
    {
        // The controller may learn of a node a moment earlier than this engine. Its frames must not bounce between the two meanwhile.
        if (!isRelayed)
        {
            parts.Relay!.Send(Controller, frame);
        }

        return null;
    }

    /// <inheritdoc/>
    public void Receive(EngineMessage message)
    {
        switch (message)
        {
            case NodeStatus status:
                Adopt(status);
                break;
            case PeerReported reported when parts.Peers.Find(new NodeId(reported.Node.Id)) is { } peer && peer.Member.Equals(reported.Node):
                peer.IsOutdated = UpgradeStep.IsNeeded(reported.Report.Level);
                if (!peer.IsOutdated)
                {
                    peer.LastHeardMicros = parts.Clock.Micros;
                    CheckConfirmed(peer, reported.Report);
                    parts.PeerTracker.Apply(peer, reported.Report);
                }

                break;
            case ManifestChanged changed:
                changed.Complete();
                break;
            default:
                break;
        }
    }

    /// <summary>The controller reports for all engines, once it has this one's status.</summary>
    public void ReportNow()
    {
        if (_node.ClusterTag != 0)
        {
            parts.OtherEngines.MarkStatusUrgent();
        }
    }

    /// <inheritdoc/>
    public void RememberConfirmed(Peer peer, GroupReport[] led) => _outbox.Send(Controller, new PeerConfirmed(peer.Id, led));

    /// <inheritdoc/>
    public GroupDetails DescribeGroups() =>
        new(parts.Groups.DescribeLed(), [.. parts.Guard.Describe(all: false)], [.. parts.Guard.Describe(all: true)], _problems);

    /// <inheritdoc/>
    public void EverySecond() => _problems = _node.Manifest.Formation is null ? [] : parts.GroupProblems.Find();

    private void Adopt(NodeStatus status)
    {
        NodeFacts facts = status.Facts;
        _node.Adopt(facts);
        _node.Participates &= !_isOlderCopy;
        parts.WallClock.Reading = status.Time;
        if (facts.Memory != parts.Memory.Settings)
        {
            parts.Memory.Settings = facts.Memory;
        }

        if (!ReferenceEquals(facts.Manifest, _node.Manifest))
        {
            parts.Manifest.Current = facts.Manifest;
            FollowManifest();
        }
    }

    /// <summary>Without a replica of group 0, the manifest is the only source for the cluster's nodes and map.</summary>
    private void FollowManifest()
    {
        Manifest manifest = _node.Manifest;
        if (manifest.Formation is not { } formation)
        {
            return;
        }

        _node.ClusterTag = ClusterMaps.TagOf(formation);
        if (manifest.Map is null)
        {
            AdoptNodes();
            return;
        }

        if (!parts.Replicas.HasStartedPartitions)
        {
            parts.Replicas.StartPartitions();
            parts.OtherEngines.MarkStatusDue();
        }

        ClusterMap map = ClusterMaps.NewestOf(manifest)!;
        if (_node.Map?.Version != map.Version)
        {
            _node.Map = map;
            AdoptNodes();
            parts.Replicas.Follow(map);
        }
    }

    private void AdoptNodes()
    {
        if (parts.PeerTracker.AdoptNodes(keepAsProxy: null).Length > 0)
        {
            ReportNow();
        }
    }

    private void CheckConfirmed(Peer peer, NodeReport report)
    {
        if (!_hasMark || LostEntries.Find(parts.Options, parts.Groups, peer.Id, report) is not { } evidence)
        {
            return;
        }

        _node.Participates = false;
        if (!_isOlderCopy)
        {
            _isOlderCopy = true;
            _outbox.Send(Controller, new OlderCopyDetected(evidence));
        }
    }
}
