using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>
/// Raises the cluster's feature level (docs/adr/0020): first in this node's data directory, then in group 0. Each step follows from
/// durable state and is repeated until it has taken effect, so crashes and leader changes don't matter.
/// </summary>
internal sealed class LevelRaiser(
    LocalNode node, GroupSet groups, ManifestKeeper manifest, PeerTable peers, LevelTally tally, NodeReporter reporter, RaftClock clock)
{
    /// <summary>How long a cluster that serves nobody waits for all nodes, before it goes to the oldest level without some.</summary>
    private const long MaxClosedMicros = 3_000_000;

    private long? _currentSinceMicros;
    private bool _isPreparing;

    /// <summary>The active level; null until the node knows its cluster.</summary>
    public uint? Active => node.ClusterTag == 0 ? null : node.FeatureLevel;

    /// <summary>The level that this node's directory is prepared for.</summary>
    private uint PreparedLevel => node.Manifest.Format - NodeRecovery.FormatOfLevelZero;

    /// <summary>Called once the node knows its cluster.</summary>
    public void Start()
    {
        tally.Prepared(PreparedLevel);
        UpdateSupportedLevel();
    }

    /// <summary>The nodes in the manifest may have changed.</summary>
    public void AdoptNodes()
    {
        tally.Members = [.. ClusterNodes.MembersOf(node.Manifest).Select(member => member.Id)];
        Advance();
    }

    /// <summary>Applies what a peer reports about its own level and those of other nodes.</summary>
    public void Apply(uint peer, NodeReport report)
    {
        tally.Hear(peer, report.Level, report.OtherLevels);
        Advance();
    }

    /// <summary>Takes the next step. Besides the timer, each piece of news calls it, because the clients of a new cluster wait.</summary>
    public void Advance()
    {
        if (node.ClusterTag == 0)
        {
            return;
        }

        UpdateSupportedLevel();

        // The oldest level needs no consent: a node that returns without it is refused (see UpgradeStep).
        _currentSinceMicros ??= node.IsCurrent ? clock.Micros : null;
        uint floor = clock.Micros - _currentSinceMicros >= MaxClosedMicros ? FeatureLevels.Oldest : 0;
        PrepareDirectory(Math.Max(Math.Max(tally.Supported, floor), node.FeatureLevel));

        uint ready = Math.Max(tally.Ready, Math.Min(floor, PreparedLevel));
        if (ready > node.FeatureLevel && ready >= FeatureLevels.Oldest
            && node.Manifest.Map is not null && groups.System is { State.Map: not null } system)
        {
            system.LastRaise = groups.ProposeOnce(system, system.LastRaise, new SystemCommand { FeatureLevel = ready }.ToByteArray());
        }
    }

    /// <summary>Null until the node knows its cluster.</summary>
    public FeatureLevelView? Describe() => Active is not { } active ? null : new FeatureLevelView(
        active,
        FeatureLevels.Newest,
        node.FeatureLevel < FeatureLevels.Newest
            ? [.. ClusterNodes.MembersOf(node.Manifest).Select(FindHold).OfType<LevelHoldView>()]
            : []);

    private void UpdateSupportedLevel() => node.SupportedLevel = node.FeatureLevel >= FeatureLevels.Newest
        ? node.FeatureLevel
        : tally.Expect(node.IsCurrent ? node.FeatureLevel : null, member => !HasGoneDown(member));

    // In a new cluster, a node may be known only by its hello so far.
    private bool HasGoneDown(uint member) => peers.Find(new NodeId(member)) is { LastHeardMicros: >= 0 } peer && !peers.IsUp(peer);

    /// <summary>Marks the directory, so that no version that doesn't know the level opens it again.</summary>
    private void PrepareDirectory(uint level)
    {
        uint active = node.FeatureLevel;
        if (_isPreparing || (level <= PreparedLevel && active <= node.Manifest.FeatureLevel))
        {
            return;
        }

        _isPreparing = true;
        manifest.TrySave(
            next =>
            {
                next.Format = Math.Max(next.Format, level + NodeRecovery.FormatOfLevelZero);
                next.FeatureLevel = Math.Max(next.FeatureLevel, active);
            },
            isSaved =>
            {
                _isPreparing = false;
                if (isSaved)
                {
                    tally.Prepared(level);
                    reporter.Broadcast();
                    Advance();
                }
            });
    }

    /// <summary>Explains why a node keeps the cluster from the newest level; null if it doesn't.</summary>
    private LevelHoldView? FindHold(Member member)
    {
        uint supported = tally.SupportedOf(member.Id);
        string? reason = supported < FeatureLevels.Newest
            ? tally.Find(member.Id) switch
            {
                null => "has been unreachable since this node started",
                { IsHeld: true } => $"was started with --max-feature-level {supported}",
                _ => "runs an older version",
            }
            : tally.Supported < FeatureLevels.Newest || tally.PreparedOf(member.Id) >= FeatureLevels.Newest ? null
            : peers.IsUp(new NodeId(member.Id)) ? "is preparing its data directory for the new feature level"
            : "is down; start it so that it can prepare its data directory for the new feature level";
        return reason is null ? null : new LevelHoldView(member.Id, supported, reason);
    }
}
