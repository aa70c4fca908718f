using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers;

/// <summary>The other nodes of the cluster, by id and by connection.</summary>
internal sealed class PeerTable(ITransport transport, NodeId self, RaftClock clock)
{
    /// <summary>A node that was not heard from for so long is taken to be down. A longer election timeout adds to it.</summary>
    private const long DownMicros = 1_500_000;

    private readonly List<Peer> _peers = [];
    private readonly Dictionary<string, PeerHandle> _handles = [];

    /// <summary>The engine that has these connections.</summary>
    public EngineIndex EngineIndex { get; init; }

    /// <summary>The other nodes, by id.</summary>
    public IReadOnlyList<Peer> All => _peers;

    /// <summary>Opens connections to an address, once.</summary>
    public PeerHandle Open(string address)
    {
        if (!_handles.TryGetValue(address, out PeerHandle handle))
        {
            handle = transport.Open(address);
            _handles.Add(address, handle);
        }

        return handle;
    }

    /// <summary>Takes over who is on record: connections to those who stay as they were go on. Returns those who are gone.</summary>
    /// <param name="members">Who is on record.</param>
    /// <param name="self">This node.</param>
    /// <param name="clusterTag">The cluster.</param>
    /// <param name="takeOver">Whether somebody else takes over the connections to one who is gone; else they are closed.</param>
    public IReadOnlyCollection<Peer> Adopt(IEnumerable<Member> members, Member self, ulong clusterTag, Predicate<Peer>? takeOver = null)
    {
        PeerFrame Header(FrameKind kind) => new(kind, new NodeId(self.Id), new Incarnation(self.Incarnation), clusterTag) { EngineIndex = EngineIndex };
        Dictionary<Member, Peer> before = _peers.ToDictionary(peer => peer.Member);
        _peers.Clear();
        foreach (Member member in members.Where(member => member.Id != self.Id).OrderBy(member => member.Id))
        {
            _peers.Add(before.Remove(member, out Peer? same) ? same : new Peer(transport, Open(member.Address), member, Header));
        }

        foreach (Peer gone in before.Values.Where(gone => _peers.TrueForAll(peer => peer.Address != gone.Address)))
        {
            if (_handles.Remove(gone.Address) && takeOver?.Invoke(gone) != true)
            {
                gone.Close();
            }
        }

        return before.Values;
    }

    /// <summary>The node of that id; null when it is none of the cluster's, or this one.</summary>
    public Peer? Find(NodeId id)
    {
        foreach (Peer peer in _peers)
        {
            if (peer.Id == id)
            {
                return peer;
            }
        }

        return null;
    }

    /// <summary>The node behind a connection, when it is known.</summary>
    public Peer? Find(PeerHandle handle) => _peers.Find(peer => peer.Handle == handle);

    /// <summary>Whether a node was heard from lately; this one is up.</summary>
    public bool IsUp(NodeId node) => node == self || IsUp(Find(node));

    /// <summary>Whether all other nodes that are up know a version of the libraries of functions.</summary>
    public bool AllKnow(ulong libraries) => _peers.TrueForAll(peer => !IsUp(peer) || peer.Report?.LibraryVersion >= libraries);

    /// <inheritdoc cref="IsUp(NodeId)"/>
    public bool IsUp(Peer? peer) =>
        peer is { LastHeardMicros: >= 0 } && clock.Micros - peer.LastHeardMicros < DownMicros + clock.Timing.ExtraElectionMicros;

    /// <summary>Whether a node says that the state of its replica differs from the others'.</summary>
    public bool IsQuarantined(GroupId group, ReplicaId replica) => FindState(group, replica) is { IsQuarantined: true };

    /// <summary>Whether a node says that it is still loading the state of its replica.</summary>
    public bool IsLoading(GroupId group, ReplicaId replica) => FindState(group, replica) is { IsLoading: true };

    /// <summary>Whether a node says that its replica is loading its state, or waits for one.</summary>
    public bool LacksState(GroupId group, ReplicaId replica) => FindState(group, replica) is { IsLoading: true } or { AwaitsFrom: > 0 };

    /// <summary>Whether a node says that it is loading any replica.</summary>
    public bool IsLoading(NodeId node) => Find(node)?.Report?.States.Any(static state => state.IsLoading) == true;

    /// <summary>Whether another node is up, and says neither of these of its replica.</summary>
    public bool CanServe(GroupId group, ReplicaId replica) =>
        Find(replica.Node) is { Report: not null } peer && IsUp(peer) && FindState(group, replica) is null or { IsQuarantined: false, IsLoading: false };

    /// <summary>Whether a node reports that its replica is building an index.</summary>
    public bool IsIndexing(GroupId group, ReplicaId replica) => FindState(group, replica) is { IsIndexing: true };

    /// <summary>Whether a node says that its disk is far slower than most.</summary>
    public bool IsDiskBehind(NodeId node) => Find(node)?.Report is { IsDiskBehind: true };

    /// <summary>All leaders here beat now.</summary>
    public void Beat()
    {
        foreach (Peer peer in _peers)
        {
            peer.Heartbeats.Beat();
        }
    }

    /// <summary>Renews the heartbeat replies that are kept as signs of life.</summary>
    public void RenewAnswers()
    {
        foreach (Peer peer in _peers)
        {
            peer.Answers.Beat();
        }
    }

    /// <summary>Sends the heartbeat replies that were held back.</summary>
    public void SendHeldAnswers()
    {
        foreach (Peer peer in _peers)
        {
            peer.Answers.SendHeld();
        }
    }

    /// <summary>Sends everything that is queued.</summary>
    public void Flush()
    {
        foreach (Peer peer in _peers)
        {
            peer.Flush();
        }
    }

    private StateReport? FindState(GroupId group, ReplicaId replica) =>
        Find(replica.Node)?.Report?.States.FirstOrDefault(state => state.Group == group.Value && state.Replica == replica.Value);
}
