using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// The nodes that an operator listed, sorted out: which address is whose, and what each said last. One may be this node's own, and two may be one
/// node's; by text that shows only in part, so who answers decides.
/// </summary>
internal sealed class PeerList
{
    /// <summary>How long an address that nobody answered at may still turn out to be no other node's: looking up its name may take seconds.</summary>
    private const long SortingMicros = 5_000_000;

    private readonly Member _self;
    private readonly List<string> _addresses;
    private readonly Dictionary<string, Hello> _heard = [];
    private long _sortedMicros = long.MaxValue;
    private long _nowMicros;

    public PeerList(Member self, IEnumerable<string> peers)
    {
        _self = self;
        NodeAddress own = NodeAddress.Of(self.Address);
        _addresses = [.. peers.DistinctBy(NodeAddress.Of).Where(peer => NodeAddress.Of(peer) != own).Select(peer => peer.Trim().ToLowerInvariant())];
    }

    /// <summary>The addresses that are not known to be this node's own.</summary>
    public IReadOnlyList<string> Addresses => _addresses;

    /// <summary>The addresses at which nobody answered yet.</summary>
    public IReadOnlyList<string> Missing => [.. _addresses.Where(address => !_heard.ContainsKey(address))];

    /// <summary>What the others answered last.</summary>
    public IReadOnlyCollection<Hello> Heard => _heard.Values;

    /// <summary>How many other nodes there are, as far as is known.</summary>
    public int Count => Others.Count() + Missing.Count;

    /// <summary>Whether <see cref="Count"/> may yet become less.</summary>
    public bool IsSorting => Missing.Count > 0 && _nowMicros < _sortedMicros;

    /// <summary>This node and those that answered, by id.</summary>
    public Member[] Members => [.. Others.Append(_self).OrderBy(member => member.Id)];

    private IEnumerable<Member> Others => _heard.Values.Select(hello => hello.Sender).DistinctBy(KeyOf);

    /// <summary>Tells the time.</summary>
    public void SetTime(long nowMicros)
    {
        _nowMicros = nowMicros;
        _sortedMicros = Math.Min(_sortedMicros, nowMicros + SortingMicros);
    }

    /// <summary>This node heard itself at an address.</summary>
    public void IsSelf(string address) => _addresses.Remove(address);

    /// <summary>A node answered at an address.</summary>
    public void Hear(string address, Hello answer) => _heard[address] = answer;

    /// <summary>Whether a node says more than, or other than, what it answered last.</summary>
    public bool IsNews(Hello hello) => !_heard.Values.Any(last =>
        last.Sender.Equals(hello.Sender)
        && last.Proposed == hello.Proposed
        && last.Known.Count == hello.Known.Count
        && last.Formation is null == hello.Formation is null);

    /// <summary>Whether a node knows the same members and incarnations as this one, so that it has heard of each lost disk.</summary>
    public bool KnowsAll(Hello hello) =>
        !hello.IsSorting && hello.PeerCount == Count && hello.Known.Select(KeyOf).ToHashSet().SetEquals(Members.Select(KeyOf));

    /// <summary>Whether no listed node is known to have another incarnation than in a formation: its disk would be lost.</summary>
    public bool Confirms(Formation formation) => !_heard.Values.Any(hello => HasLost(hello.Sender, formation));

    /// <summary>The members of a cluster that have not said yet that they belong to it, and are not known to have lost the disk with which they would.</summary>
    public IEnumerable<Member> FindOutside(Formation formation) => formation.Members.Where(member =>
        member.Id != _self.Id
        && !_heard.Values.Any(hello => hello.Sender.Id == member.Id
            && (hello.Formation?.ClusterId == formation.ClusterId || HasLost(hello.Sender, formation))));

    /// <summary>A member that some node knows and this one does not, though it heard from all that it was given.</summary>
    public (Member Teller, Member Stranger)? FindStranger()
    {
        HashSet<uint> members = [.. Members.Select(member => member.Id)];
        foreach (Hello hello in _heard.Values)
        {
            if (hello.Known.FirstOrDefault(known => !members.Contains(known.Id)) is { } stranger)
            {
                return (hello.Sender, stranger);
            }
        }

        return null;
    }

    private static bool HasLost(Member now, Formation formation) =>
        formation.Members.Any(member => member.Id == now.Id && member.Incarnation != now.Incarnation);

    private static (uint Id, ulong Incarnation) KeyOf(Member member) => (member.Id, member.Incarnation);
}
