using System.Globalization;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// Detects a data directory that is an older copy of itself, and so lacks votes and entries that the node promised to keep. The node
/// doesn't vote, acknowledge or campaign until enough peers have reported that they know no newer copy (docs/adr/0018).
/// </summary>
internal sealed class DirectoryGuard(
    LocalNode node,
    GroupSet groups,
    ManifestKeeper manifest,
    DirectoryMarks marks,
    PeerTable peers,
    NodeTotals totals,
    NodeReporter reporter,
    SeededRandom random,
    RaftClock clock)
{
    /// <summary>If all nodes were rolled back, the one that lost least has the longest logs. It gets this head start to lead.</summary>
    private const long CampaignDelayMicros = 1_000_000;

    /// <summary>How long to wait for a peer that is connected but silent: its process may be paused.</summary>
    private const long ReportTimeoutMicros = 3_000_000;

    private long _startedMicros;
    private bool _isRejected;
    private bool _isSavingStart;
    private bool _isSavingRollback;
    private bool _isSavingPeerMarks;

    public static string Describe(DirectoryMark mark) =>
        string.Create(CultureInfo.InvariantCulture, $"at startup number {mark.Starts}, log write {mark.Written}");

    /// <summary>Called once the node knows its cluster.</summary>
    public void Start()
    {
        _startedMicros = clock.Micros;
        Evaluate();
    }

    /// <summary>Requests reports from the peers until the directory is known to be the newest.</summary>
    public void Tick()
    {
        if (!node.Participates && node.ClusterTag != 0)
        {
            reporter.Send(peers.All, requestsReply: true);
            Evaluate();
        }
    }

    /// <summary>Checks the directory against what a peer remembers of it.</summary>
    public void Apply(Peer peer, NodeReport report)
    {
        if (report.Asks)
        {
            reporter.Send([peer]);
        }

        marks.Hear(peer.Id.Value, report.Mark, report.Known);
        if (marks.Own is not null && LostEntries.Find(node.Options, groups, peer.Id, report) is { } evidence)
        {
            Reject(evidence);
        }

        Evaluate();
    }

    /// <summary>Stops the node, once the manifest says that the directory must be replaced at the next start.</summary>
    public void Reject(string evidence)
    {
        node.Participates = false;
        if (_isRejected)
        {
            return;
        }

        _isRejected = true;
        string message = $"the data directory of node {node.Id} is an outdated copy: {evidence}. "
            + "The copy lacks votes and writes that the node acknowledged later. Restore the node's latest directory. "
            + "If you no longer have it, restart the node: "
            + "its data is then rebuilt from the other nodes, provided that they form a majority";
        manifest.TrySave(
            next => next.Damage = $"it is an outdated copy: {evidence}",
            _ => throw new NodeStoppedException(message) { IsOlderCopy = true });
    }

    /// <summary>Saves what is known of the peers' directories, if it has changed enough to be worth a write.</summary>
    public void SavePeerMarks(bool isStopping)
    {
        if (_isSavingPeerMarks
            || node.Manifest.Map is null
            || !marks.IsWorthWriting(clock.Micros, peer => !isStopping && peers.IsUp(new NodeId(peer))))
        {
            return;
        }

        _isSavingPeerMarks = true;
        DirectoryMark[] others = [.. marks.Others];
        manifest.TrySave(
            next =>
            {
                next.Others.Clear();
                next.Others.Add(others);
            },
            isSaved =>
            {
                _isSavingPeerMarks = false;
                if (isSaved)
                {
                    marks.Written(others, clock.Micros);
                }
            });
    }

    private void Evaluate()
    {
        if (_isRejected)
        {
            return;
        }

        uint[] members = [.. ClusterNodes.MembersOf(node.Manifest).Select(member => member.Id)];
        switch (node.Options.Bugs.TrustsOldCopies ? DirectoryAge.Newest : marks.Judge(members, CountRequiredReports()))
        {
            case DirectoryAge.Newest:
                Participate();
                break;
            case DirectoryAge.Doubtful:
                node.Participates = false;
                break;
            case DirectoryAge.Older:
                (uint peer, DirectoryMark newer) = marks.Better!.Value;
                Reject($"node {peer} last saw the directory {Describe(newer)}, but this copy is {Describe(marks.Own!)}");
                break;
            case DirectoryAge.OlderAsMost when !_isSavingRollback:
                AcceptRollback();
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// With a bare majority of a group's replicas up, each still gets reports from half the replica count. Every peer that is
    /// connected counts too, since it may be the only one that knows a newer copy.
    /// </summary>
    private int CountRequiredReports()
    {
        int connected = clock.Micros - _startedMicros < ReportTimeoutMicros
            ? peers.All.Count(peer => peer.Report is not null || peer.IsConnected)
            : 0;
        ClusterMap? map = ClusterMaps.NewestOf(manifest.Current);
        int possible = manifest.Current.Formation is { } formation ? ClusterNodes.PossibleReplicas(map, formation) : node.Options.Replicas;

        // A new node that holds no replica yet must not keep the others from starting.
        int replicas = Math.Min(possible, map?.Partitions.Max(partition => partition.Replicas.Count) ?? possible);
        return Math.Max(replicas / 2, connected);
    }

    /// <summary>The node may make promises once the manifest counts this start.</summary>
    private void Participate()
    {
        if (marks.Own is not { IsTrial: true } own)
        {
            node.Participates = true;
        }
        else if (!_isSavingStart)
        {
            _isSavingStart = true;
            DirectoryMark counted = own.Clone();
            counted.IsTrial = false;
            manifest.TrySave(next => next.Mark = counted, isSaved =>
            {
                _isSavingStart = false;
                own.IsTrial = false;
                if (!isSaved)
                {
                    // As in NodeRecovery: a node with a full disk must still start, so that keys can be deleted.
                    marks.Own = null;
                }

                Evaluate();
                reporter.Broadcast();
            });
        }
    }

    /// <summary>The whole cluster was rolled back. No node has what is missing, so it continues from what is left.</summary>
    private void AcceptRollback()
    {
        _isSavingRollback = true;
        DirectoryMark raised = marks.Raise(random.NextUInt64());
        manifest.Save(
            next =>
            {
                next.Mark = raised;
                next.Skipped = raised.Written - Math.Min(raised.Written, totals.WrittenBatches);
            },
            () =>
            {
                _isSavingRollback = false;
                marks.Own = raised;
                node.CampaignFromMicros = clock.Micros + CampaignDelayMicros + ReplicaDriver.ElectionMicros(clock.Timing);
                Evaluate();
                reporter.Broadcast();
            });
    }
}
