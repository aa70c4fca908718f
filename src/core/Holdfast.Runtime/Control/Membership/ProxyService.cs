using Holdfast.Runtime.Control.Events;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>Registers the proxies that contact this node, and keeps them up to date with the cluster's metadata.</summary>
internal sealed class ProxyService(
    LocalNode node,
    ProxyTable proxies,
    PeerSessions sessions,
    SystemRecords records,
    MapAnnouncer announcer,
    NodeReporter reporter,
    EventRecorder events,
    MessageHub messages)
{
    private (ulong Map, uint Level, ulong Users, ulong Libraries, ulong Settings) _announced;

    /// <summary>A proxy says hello once a second, and requests a welcome until it has got one.</summary>
    /// <remarks>The welcome names the cluster's level, which makes a proxy that lacks it stop and demand an upgrade.</remarks>
    public void ReceiveHello(in PeerFrame header, ReadOnlySpan<byte> body)
    {
        if (node.Map is null
            || !node.IsOpen
            || (header.ClusterTag != 0 && header.ClusterTag != node.ClusterTag)
            || ControlFrames.TryDecode(ProxyHello.Parser, body) is not { } hello
            || Register(header, hello) is not { } proxy)
        {
            return;
        }

        if (hello.Asks)
        {
            Welcome(proxy);
        }

        if (hello.HasEvents)
        {
            events.SendNewer(proxy, hello.Events);
        }
    }

    public void Welcome(Peer proxy)
    {
        announcer.Send(proxy);
        reporter.Send([proxy], isFull: true);
    }

    /// <summary>Sends the metadata to all proxies if it has changed.</summary>
    public void AnnounceChanges()
    {
        (ulong, uint, ulong, ulong, ulong) versions =
            (node.Map?.Version ?? 0, node.FeatureLevel, records.Users.Version, records.Libraries.Version, records.Settings.Version);
        if (versions == _announced)
        {
            return;
        }

        // A resize changes the map several times a second, and the rest can be large.
        if (node.Map is { Resize: not null } map && (_announced with { Map = map.Version }) == versions)
        {
            announcer.SendMap(map, proxies.All);
        }
        else
        {
            foreach (Peer proxy in proxies.All)
            {
                Welcome(proxy);
            }
        }

        _announced = versions;
    }

    public void RemoveSilent() => proxies.ForgetSilent(proxy =>
    {
        sessions.Close(proxy);
        messages.Service?.OnProxyGone();
    });

    /// <summary>Returns null if there are too many proxies, or if the address is malformed.</summary>
    private Peer? Register(in PeerFrame header, ProxyHello hello)
    {
        try
        {
            return proxies.Hear(header, hello, node.Header);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
