using System.Buffers.Binary;

namespace Holdfast.Keyspace;

/// <summary>Goes through the members of several sources in the order of names. Equal members come in the order of their sources.</summary>
internal sealed class MemberMerge
{
    // A binary heap.
    private readonly Head[] _heads;
    private readonly WorkMeter _meter;
    private int _count;

    public MemberMerge(in CallContext call, IEnumerable<JoinSource> sources)
    {
        _meter = call.Meter;
        List<Head> heads = [];
        foreach (JoinSource source in sources.Where(static source => source.Count > 0))
        {
            heads.Add(new Head(source.Enlarged(call).Walk(), source.Weight, heads.Count));
            heads[^1].MoveNext();
        }

        _heads = [.. heads];
        _count = _heads.Length;
        for (int i = (_count / 2) - 1; i >= 0; i--)
        {
            Sink(i);
        }
    }

    public bool IsAtEnd => _count == 0;

    /// <summary>The walk that stands at the lowest member.</summary>
    public MemberWalk Current => _heads[0].Walk;

    /// <summary>The weight of its source.</summary>
    public double Weight => _heads[0].Weight;

    public void Advance()
    {
        _meter.Add(1 + int.Log2(_count));
        if (!_heads[0].MoveNext())
        {
            _heads[0] = _heads[--_count];
        }

        Sink(0);
    }

    /// <summary>Passes all members below a name; true if the name itself is next.</summary>
    public bool SkipTo(ReadOnlySpan<byte> name)
    {
        int order = 1;
        while (!IsAtEnd && (order = name.SequenceCompareTo(Current.Name)) > 0)
        {
            Advance();
        }

        return order == 0;
    }

    private void Sink(int at)
    {
        for (int child = (2 * at) + 1; child < _count; at = child, child = (2 * at) + 1)
        {
            child += child + 1 < _count && _heads[child + 1].IsBefore(_heads[child]) ? 1 : 0;
            if (!_heads[child].IsBefore(_heads[at]))
            {
                return;
            }

            (_heads[at], _heads[child]) = (_heads[child], _heads[at]);
        }
    }

    private sealed record Head(MemberWalk Walk, double Weight, int Rank)
    {
        private uint _hash;

        public bool MoveNext()
        {
            bool hasMember = Walk.MoveNext();
            _hash = hasMember ? BinaryPrimitives.ReadUInt32BigEndian(Walk.Name) : 0;
            return hasMember;
        }

        public bool IsBefore(Head other) =>
            _hash != other._hash ? _hash < other._hash
            : Walk.Name.SequenceCompareTo(other.Walk.Name) is var order and not 0 ? order < 0
            : Rank < other.Rank;
    }
}
