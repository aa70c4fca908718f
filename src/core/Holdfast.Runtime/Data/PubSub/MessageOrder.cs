using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// Which messages of each node and proxy have come. One that connected anew, or found another way, may be overtaken by itself: what then comes late is dropped,
/// so that nobody gets a message twice or out of its order.
/// </summary>
internal sealed class MessageOrder
{
    /// <summary>Nothing is under way for so long.</summary>
    private const long SilentMicros = 60_000_000;

    private readonly Dictionary<ulong, (ulong Last, long HeardMicros)> _senders = [];
    private readonly Dictionary<PartitionId, (Term Term, long HeardMicros)> _terms = [];
    private long _nextLookMicros;

    /// <summary>Whether a message is newer than all that came from its sender.</summary>
    public bool IsNew(in SessionNumber number, long nowMicros)
    {
        ref (ulong Last, long HeardMicros) sender = ref CollectionsMarshal.GetValueRefOrAddDefault(_senders, number.Session, out _);
        if (number.Sequence <= sender.Last)
        {
            return false;
        }

        sender = (number.Sequence, nowMicros);
        return true;
    }

    /// <summary>Records a commit's message or notice. Returns whether a later leader of its partition has already sent one.</summary>
    public bool IsOvertaken(MessageOrigin origin, long nowMicros)
    {
        if (origin.IsNone)
        {
            return false;
        }

        // A term is forgotten, because a proxy can outlive the cluster that had it.
        ref (Term Term, long HeardMicros) last = ref CollectionsMarshal.GetValueRefOrAddDefault(_terms, origin.Partition, out _);
        if (origin.Term < last.Term && nowMicros - last.HeardMicros <= SilentMicros)
        {
            return true;
        }

        last = (origin.Term, nowMicros);
        return false;
    }

    /// <summary>Forgets who was silent for long.</summary>
    public void Tick(long nowMicros)
    {
        if (nowMicros < _nextLookMicros)
        {
            return;
        }

        _nextLookMicros = nowMicros + SilentMicros;
        foreach ((ulong sender, (_, long heardMicros)) in _senders.ToArray())
        {
            if (nowMicros - heardMicros > SilentMicros)
            {
                _senders.Remove(sender);
            }
        }
    }
}
