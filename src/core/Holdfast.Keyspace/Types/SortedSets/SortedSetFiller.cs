namespace Holdfast.Keyspace;

/// <summary>Fills an empty sorted set with members that come in any order. Of a member that comes twice the last score counts.</summary>
internal sealed class SortedSetFiller(SortedSetEdit set) : IDisposable
{
    private readonly ItemSort _members = new(set.Meter);
    private readonly List<(uint Hash, double Score)> _added = [];

    /// <summary>Adds a member, whose bytes must not move until <see cref="Complete"/>.</summary>
    public void Add(ReadOnlySpan<byte> member, double score)
    {
        ulong order = set.HashOrderOf(member);
        _members.Add(order, member, (uint)_added.Count);
        _added.Add(((uint)(order >> 32), score));
    }

    /// <summary>Puts all members into the set.</summary>
    public void Complete()
    {
        _members.Sort();
        using (TreeAppender appender = set.AppendTo(set.Members))
        {
            for (long i = 0; i < _members.Count; i++)
            {
                ReadOnlySpan<byte> member = _members.BytesAt(i);
                if (i + 1 == _members.Count || !member.SequenceEqual(_members.BytesAt(i + 1)))
                {
                    (uint hash, double score) = _added[(int)_members.TagAt(i)];
                    set.AppendByHash(hash, member, score, appender);
                    set.Meter.Add(4);
                }
            }
        }

        _members.Dispose();
        set.IndexByScore();
    }

    public void Dispose() => _members.Dispose();
}
