using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// Chooses the followers that a leader sends to immediately: as many as it needs for a quorum (docs/adr/0008). The others get one message
/// per tick. A chosen follower is replaced when another overtakes it, or its connection breaks.
/// </summary>
internal sealed class PromptPeers
{
    private readonly ReplicaId _self;
    private readonly FollowerRanks _ranks;
    private readonly RaftClock _clock;
    private readonly List<PeerProgress> _voters = [];
    private readonly Comparison<PeerProgress> _compare;

    /// <summary>The choice of <paramref name="self"/>, which leads.</summary>
    public PromptPeers(ReplicaId self, FollowerRanks ranks, RaftClock clock) =>
        (_self, _ranks, _clock, _compare) = (self, ranks, clock, Compare);

    /// <summary>The last entry that was not held back for the next tick.</summary>
    public LogIndex SentToAll { get; set; }

    /// <summary>The last round of reads that all voters were sent.</summary>
    public ulong RoundSentToAll { get; set; }

    /// <summary>Marks the followers. A joint configuration needs two quorums, so all its voters are chosen.</summary>
    public void Choose(ProgressTable peers, Configuration configuration)
    {
        _voters.Clear();
        foreach (PeerProgress peer in peers.All)
        {
            if (peer.Id != _self && configuration.IsVoter(peer.Id))
            {
                _voters.Add(peer);
                SentToAll = peer.IsPrompt ? SentToAll : LogIndex.Max(SentToAll, new LogIndex(peer.Next.Value - 1));
            }
            else
            {
                peer.IsPrompt = false;
            }
        }

        int needed = (configuration.VoterSpan.Length / 2) + (configuration.IsVoter(_self) ? 0 : 1);
        _voters.Sort(_compare);
        for (int i = 0; i < _voters.Count; i++)
        {
            PeerProgress voter = _voters[i];
            bool isChosen = configuration.IsJoint || i < needed;
            if (voter.IsPrompt && !isChosen && ProgressOf(voter) != ProgressOf(_voters[needed - 1]))
            {
                _ranks.Demote(voter.Id.Node);
            }

            voter.IsPrompt = isChosen;
        }
    }

    /// <summary>Only what all followers were sent counts. Otherwise the chosen ones would always be ahead.</summary>
    private (bool IsReplicating, ulong Index, ulong Round) ProgressOf(PeerProgress peer) => (
        peer.State == ProgressState.Replicate, Math.Min(peer.Match.Value, SentToAll.Value), Math.Min(peer.AnsweredRound, RoundSentToAll));

    /// <summary>At the start, the next higher IDs come first, so that different nodes prefer different followers.</summary>
    private int Compare(PeerProgress left, PeerProgress right)
    {
        int order = ProgressOf(right).CompareTo(ProgressOf(left));

        // On a slow network, a replaced follower's replies are still in flight, and would make its successor seem to fall behind.
        order = order != 0 || !_clock.Timing.IsSlow ? order : right.IsPrompt.CompareTo(left.IsPrompt);
        order = order != 0 ? order : _ranks.Of(right.Id.Node).CompareTo(_ranks.Of(left.Id.Node));
        order = order != 0 ? order : (right.Id > _self).CompareTo(left.Id > _self);
        return order != 0 ? order : left.Id.CompareTo(right.Id);
    }
}
