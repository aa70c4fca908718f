using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers;

/// <summary>
/// The proxies that bring requests here. They are on no record: each tells each second where it is reached, and is forgotten when it no longer does.
/// </summary>
internal sealed class ProxyTable(ITransport transport, RaftClock clock)
{
    /// <summary>A node opens connections to whoever says that it is a proxy, so there is a bound on how many.</summary>
    private const int MostProxies = 1_000;

    private const long SilentMicros = 10_000_000;

    private readonly List<Peer> _proxies = [];

    /// <summary>The proxies that were heard of lately.</summary>
    public IReadOnlyList<Peer> All => _proxies;

    /// <summary>A proxy says where it is reached. Null when there are too many.</summary>
    public Peer? Hear(in PeerFrame header, ProxyHello hello, Func<FrameKind, PeerFrame> ownHeader)
    {
        var member = new Member { Id = header.From.Value, Incarnation = header.Incarnation.Value, Address = hello.Address };
        Peer? proxy = _proxies.Find(known => known.Member.Equals(member));
        if (proxy is null && _proxies.Count < MostProxies)
        {
            // Nobody must wait for a predecessor at this address.
            _proxies.FindAll(known => known.Address == member.Address).ForEach(static former => former.TakesMessages = false);
            proxy = new Peer(transport, transport.Open(member.Address), member, ownHeader);
            _proxies.Add(proxy);
        }

        proxy?.LastHeardMicros = clock.Micros;
        proxy?.TakesMessages = true;
        proxy?.DrainedMove = hello.DrainedMove;
        return proxy;
    }

    /// <summary>A node has left the cluster. Until its process ends it still brings the requests of its last clients, as a proxy does.</summary>
    public void Add(Peer left)
    {
        left.LastHeardMicros = clock.Micros;
        _proxies.Add(left);
    }

    /// <summary>The proxy that sent a frame; null when it is not known.</summary>
    public Peer? Find(in PeerFrame header)
    {
        foreach (Peer proxy in _proxies)
        {
            if (proxy.Id == header.From && proxy.Incarnation == header.Incarnation)
            {
                return proxy;
            }
        }

        return null;
    }

    /// <summary>The proxy behind a connection; null when it is none's.</summary>
    public Peer? Find(PeerHandle handle) => _proxies.Find(proxy => proxy.Handle == handle);

    /// <summary>Forgets those that were silent for long, and gives them to <paramref name="forgotten"/>.</summary>
    public void ForgetSilent(Action<Peer> forgotten)
    {
        foreach (Peer silent in _proxies.Where(proxy => clock.Micros - proxy.LastHeardMicros > SilentMicros).ToArray())
        {
            _proxies.Remove(silent);
            silent.Close();
            forgotten(silent);
        }
    }

    /// <summary>Sends everything that is queued.</summary>
    public void Flush()
    {
        foreach (Peer proxy in _proxies)
        {
            proxy.Flush();
        }
    }
}
