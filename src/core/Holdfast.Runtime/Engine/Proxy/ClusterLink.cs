using System.Globalization;
using Google.Protobuf;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Proxy;

/// <summary>A proxy's link to its cluster: it registers with the nodes, and picks those that pass on its commands and messages.</summary>
internal sealed class ClusterLink(EngineOptions options, Incarnation incarnation, ITransport transport, PeerTable peers) : ISystemGroup
{
    private readonly PeerHandle[] _seeds = [.. options.Peers.Select(peers.Open)];
    private readonly List<Peer> _messageRelay = [];
    private uint? _refusedLevel;
    private uint _drainedMove;

    /// <summary>Identifies the cluster in frames; zero until a node has sent a welcome.</summary>
    public ulong Tag { get; private set; }

    /// <inheritdoc/>
    public uint FeatureLevel { get; private set; } = FeatureLevels.Oldest;

    /// <summary>A proxy learns of a level only when it is active.</summary>
    public uint SupportedLevel => FeatureLevel;

    /// <summary>A live list with the one node, if any, that passes on published messages. A proxy doesn't know the other proxies.</summary>
    public IReadOnlyList<Peer> MessageRelay => _messageRelay;

    /// <summary>Completes the sentence "waiting for …"; null if the proxy is ready.</summary>
    public string? WaitingFor() =>
        Tag == 0 && _refusedLevel is { } level
            ? $"the cluster, which is at feature level {level}, to reach level {FeatureLevels.Oldest}; {UpgradeStep.Remedy}"
        : Tag == 0 ? $"a reply from any of these cluster nodes: {string.Join(", ", options.Peers)}"
        : peers.All.Any(peers.IsUp) ? null
        : "any cluster node to become reachable";

    /// <summary>Adopts a welcome's cluster and level. Returns false if it is from another cluster, or from one that is too old.</summary>
    /// <exception cref="NodeStoppedException">This version is too old for the cluster.</exception>
    public bool TryAccept(Welcome welcome)
    {
        ulong tag = ClusterMaps.TagOf(welcome.Formation);
        if (Tag != 0 && tag != Tag)
        {
            return false;
        }

        if (welcome.FeatureLevel > FeatureLevels.Newest)
        {
            throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the cluster is at feature level {welcome.FeatureLevel}, "
                    + $"but this version supports only up to level {FeatureLevels.Newest}; upgrade Holdfast"));
        }

        // A new cluster of the previous release is briefly below its level too, so the proxy waits instead of stopping.
        if (welcome.FeatureLevel < FeatureLevels.Oldest)
        {
            _refusedLevel = welcome.FeatureLevel;
            return false;
        }

        Tag = tag;
        FeatureLevel = Math.Max(FeatureLevel, welcome.FeatureLevel);
        return true;
    }

    /// <summary>Connects to the nodes of a new map. A new node gets requests only after it has sent a welcome.</summary>
    public void AdoptNodes(Member[] members)
    {
        Peer[] before = [.. peers.All];
        peers.Adopt(members, new Member { Id = options.Self.Value, Incarnation = incarnation.Value }, Tag);
        foreach (Peer added in peers.All.Except(before))
        {
            added.TakesRequests = false;
        }
    }

    /// <summary>
    /// Says hello to the nodes that have sent no welcome yet and, once a second, to all, since a node forgets a silent proxy. Once a
    /// second it also requests the events after <paramref name="eventsVersion"/> from one node.
    /// </summary>
    public void SendHellos(bool isSecond, ulong eventsVersion)
    {
        foreach (PeerHandle seed in Tag == 0 ? _seeds : [])
        {
            SendHello(seed);
        }

        Peer? eventSource = isSecond ? FindNode() : null;
        foreach (Peer peer in peers.All)
        {
            if (!peer.TakesRequests || isSecond)
            {
                SendHello(peer.Handle, peer == eventSource ? eventsVersion : null);
            }
        }
    }

    /// <summary>Reports a newly drained move to all nodes, since any of them may lead group 0.</summary>
    public void ReportDrained(uint move)
    {
        if (move > _drainedMove)
        {
            _drainedMove = move;
            foreach (Peer peer in peers.All)
            {
                SendHello(peer.Handle);
            }
        }
    }

    public void SendHello(PeerHandle node, ulong? eventsVersion = null)
    {
        bool needsWelcome = peers.Find(node) is not { TakesRequests: true };
        var hello = new ProxyHello
        {
            Address = options.Address,
            TakesMessages = true,
            TakesBroadcasts = true,
            Asks = needsWelcome,
            DrainedMove = _drainedMove,
        };
        if (eventsVersion is { } version)
        {
            hello.Events = version;
        }

        Send(node, FrameKind.ProxyHello, hello);
    }

    /// <inheritdoc/>
    public void Propose(SystemCommand command)
    {
        if (FindNode() is { } node)
        {
            Send(node.Handle, FrameKind.SystemCommand, command);
        }
    }

    /// <summary>Keeps the current relay for as long as possible, which keeps messages in order.</summary>
    public void ChooseMessageRelay()
    {
        if (_messageRelay is [var current] && IsLastingRelay(current) && peers.All.Contains(current))
        {
            return;
        }

        _messageRelay.Clear();
        if ((peers.All.FirstOrDefault(IsLastingRelay) ?? peers.All.FirstOrDefault(CanRelay)) is { } next)
        {
            _messageRelay.Add(next);
        }
    }

    private bool CanRelay(Peer node) => node.TakesMessages && node.TakesRequests && peers.IsUp(node);

    private bool IsLastingRelay(Peer node) => CanRelay(node) && node.Incoming.State == LinkState.Open;

    private Peer? FindNode() => peers.All.FirstOrDefault(peer => peer.TakesRequests && peers.IsUp(peer));

    private void Send(PeerHandle node, FrameKind kind, IMessage message) =>
        transport.Send(node, TransportLane.Liveness, ControlFrames.Encode(new PeerFrame(kind, options.Self, incarnation, Tag), message));
}
