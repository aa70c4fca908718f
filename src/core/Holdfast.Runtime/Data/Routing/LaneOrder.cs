using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// Numbers a lane's writes, and decides what each request has to follow (docs/adr/0009). Writes normally form one chain. A request that
/// travels in pieces starts a branch, which the later requests of its client join until all are answered. Other clients pass a branch.
/// </summary>
internal sealed class LaneOrder(ForwarderSession session)
{
    private readonly Dictionary<EngineSession, Branch> _branches = [];
    private ulong _lastInChain;

    /// <summary>Gives a write the next number of the session.</summary>
    public void Number(Forwarded write) =>
        (write.Session, write.Sequence) = (session.Id, session.Take(isPassable: write.InBranch is not null || JoinsBranch(write)));

    /// <summary>Called before each attempt, when a write has its number.</summary>
    public void BeforeSend(Forwarded request)
    {
        if (!JoinsBranch(request))
        {
            return;
        }

        EngineSession client = request.Request.Session;
        if (!_branches.TryGetValue(client, out Branch? branch))
        {
            branch = new Branch();

            // Many clients share the session of scripts and their commits.
            if (!client.IsOfCluster || !RequestCheck.IsScriptRequest(request.Request.Decode()))
            {
                _branches.Add(client, branch);
            }
        }

        request.InBranch = (branch, branch.Requests.AddLast(request));
    }

    /// <summary>A request has its final reply.</summary>
    public void Remove(Forwarded request)
    {
        if (request.InBranch is var (branch, node))
        {
            branch.Requests.Remove(node);
            request.InBranch = null;
            if (branch.Requests.Count == 0 && _branches.GetValueOrDefault(request.Request.Session) == branch)
            {
                _branches.Remove(request.Request.Session);
            }
        }
    }

    /// <summary>The <see cref="Api.Request.Follows"/> of a request that is being sent.</summary>
    public ulong? NumberToFollow(Forwarded request)
    {
        if (IsNumbered(request))
        {
            // A new leader never sees the writes that its predecessor has answered, so it must not wait for their numbers.
            bool isNext = request.InBranch is null && request.Sequence == _lastInChain + 1;
            _lastInChain = request.InBranch is null ? request.Sequence : 0;
            return isNext ? null : FindEarlierInBranch(request)?.Sequence ?? session.OpenBefore(request.Sequence);
        }

        if (request is not { Kind: ForwardKind.Plain, Line: not null })
        {
            return null;
        }

        // If the leader sends back the plain write before it, it must send back this one too.
        ulong inherited = request.EarlierWrite is { Kind: ForwardKind.Plain, IsInFlight: true } earlier ? earlier.Follows : 0;
        (ulong id, ulong sequence) = request.Predecessor;
        return request.Follows = id == session.Id && session.IsOpen(sequence) ? sequence : inherited;
    }

    /// <summary>Decides whether a request is sent in pieces. The rest of its branch uses the same queue until that is empty.</summary>
    public static bool SendsInPieces(Forwarded request, Peer to)
    {
        if (request.InBranch is not var (branch, _))
        {
            return false;
        }

        branch.PiecesTo = request.NeedsPieces ? to : branch.PiecesTo is { UnsentPieces: > 0 } ? branch.PiecesTo : null;
        return branch.PiecesTo == to;
    }

    // A retry keeps the place of its first attempt.
    private bool JoinsBranch(Forwarded request) =>
        request.Order == 0 && (request.NeedsPieces || (_branches.Count > 0 && _branches.ContainsKey(request.Request.Session)));

    private bool IsNumbered(Forwarded request) => request.Kind == ForwardKind.InSession && request.Session == session.Id;

    private Forwarded? FindEarlierInBranch(Forwarded write)
    {
        LinkedListNode<Forwarded>? node = write.InBranch?.Node.Previous;
        while (node is not null && !IsNumbered(node.Value))
        {
            node = node.Previous;
        }

        return node?.Value;
    }

    /// <summary>The unanswered requests of one client, from one that travels in pieces on.</summary>
    internal sealed class Branch
    {
        public LinkedList<Forwarded> Requests { get; } = [];

        /// <summary>The node whose queue of pieces may still hold some of them.</summary>
        public Peer? PiecesTo { get; set; }
    }
}
