using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Peers;

/// <summary>The sessions in which the requests that other nodes and proxies forward are executed: one per sender.</summary>
internal sealed class PeerSessions(IRequestRouter router, int maxWholeBytes)
{
    private readonly Dictionary<NodeId, (Peer Sender, EngineSession Session)> _sessions = [];

    /// <summary>Returns a sender's session, and opens it on first use. Only a proxy's requests count as this node's own.</summary>
    public EngineSession Of(Peer peer, bool isProxy)
    {
        if (!_sessions.TryGetValue(peer.Id, out (Peer Sender, EngineSession Session) known))
        {
            var sink = new PeerReplySink(peer, maxWholeBytes);
            known = (peer, new EngineSession(router, sink, isForwarder: true) { IsCounted = isProxy, QueuedBytes = sink.CountQueuedBytes });
            _sessions.Add(peer.Id, known);
        }

        return known.Session;
    }

    /// <summary>Marks the sessions of senders that are down, so that their blocked clients don't hold back others.</summary>
    public void NoteSilent(PeerTable peers, long nowMicros)
    {
        foreach ((Peer sender, EngineSession session) in _sessions.Values)
        {
            if (!peers.IsUp(sender))
            {
                session.NoteSilent(nowMicros);
            }
        }
    }

    public void Close(Peer peer)
    {
        if (_sessions.Remove(peer.Id, out (Peer Sender, EngineSession Session) known))
        {
            known.Session.Dispose();
        }
    }
}
