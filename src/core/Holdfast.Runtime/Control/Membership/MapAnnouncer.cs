using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>Sends the newest map to those that can't get it from group 0: proxies, and nodes that missed a membership change.</summary>
internal sealed class MapAnnouncer(LocalNode node, GroupSet groups, SeedConnections seeds, RaftClock clock)
{
    private const long MinReplyIntervalMicros = 100_000;

    private long _repliedMicros;

    /// <summary>Sends the map, the feature level, the users, the function libraries and the settings.</summary>
    public void Send(Peer to) => to.SendReport(WelcomeFrame());

    /// <summary>Sends a committed map without the rest, since a resize can't wait for followers and proxies to learn of it.</summary>
    public void SendMap(ClusterMap map, IEnumerable<Peer> recipients)
    {
        var welcome = new Welcome { Formation = node.Manifest.Formation, Map = map, FeatureLevel = node.FeatureLevel, IsMapOnly = true };
        ReadOnlySpan<byte> frame = node.Frame(FrameKind.Welcome, welcome);
        foreach (Peer recipient in recipients)
        {
            recipient.SendReport(frame);
        }
    }

    /// <summary>
    /// A frame came from a sender that is no current member. It has left or has another directory, or else this node's map is old.
    /// </summary>
    public void ReplyToUnknown(NodeId sender)
    {
        if (node.Map is null || clock.Micros - _repliedMicros < MinReplyIntervalMicros)
        {
            return;
        }

        _repliedMicros = clock.Micros;
        if (ClusterNodes.Find(node.Manifest, sender) is { } known)
        {
            seeds.Send(known.Member.Address, WelcomeFrame());
        }
    }

    /// <summary>A peer whose new report shows the same old map as its previous one may not know the leader of group 0.</summary>
    public void SendIfBehind(Peer peer, NodeReport report)
    {
        if (report.MapVersion < node.Map?.Version && report.MapVersion == peer.Report?.MapVersion)
        {
            Send(peer);
        }
    }

    private ReadOnlySpan<byte> WelcomeFrame() => node.Frame(
        FrameKind.Welcome,
        new Welcome
        {
            Formation = node.Manifest.Formation,
            Map = ClusterMaps.NewestOf(node.Manifest),
            FeatureLevel = node.FeatureLevel,
            Users = groups.System?.State.Users,
            Libraries = groups.System?.State.Libraries,
            Settings = groups.System?.State.Settings,
        });
}
