using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// A set or sorted set that is joined with others; the members of a set have the score 1. Large ones of both types have their members in
/// the order of their <em>names</em> (hash, length and member), so they are joined in one pass.
/// </summary>
internal sealed class JoinSource
{
    private readonly MapEdit? _set;
    private readonly SortedSetEdit? _sortedSet;
    private readonly CollectionEdit _edit;

    // Where the last seek ended.
    private Block _leaf;
    private int _at;
    private bool _isExhausted;

    public JoinSource(MapEdit set) => _edit = _set = set;

    public JoinSource(SortedSetEdit set) => _edit = _sortedSet = set;

    /// <summary>What its scores are multiplied by.</summary>
    public double Weight { get; set; } = 1;

    public long Count => _edit.Count;

    /// <summary>More than <see cref="Count"/> if a draft has fetched only the members that the call needs.</summary>
    public long WholeCount { get; private set; }

    /// <summary>The set; null for a sorted set.</summary>
    public MapEdit? Set => _set;

    /// <summary>Whether it has its members in the order of names.</summary>
    public bool IsLarge => _edit.IsLarge;

    /// <summary>Opens all remaining keys of a call; false if one holds another type.</summary>
    public static bool TryOpenAll(ref CallContext call, bool takesSortedSets, out JoinSource[] sources)
    {
        sources = new JoinSource[call.KeysLeft];
        for (int i = 0; i < sources.Length; i++)
        {
            CallKey key = call.NextKey();
            JoinSource? source = takesSortedSets && call.TypeOf(key) != KeyType.Set
                ? call.TryOpenSortedSet(key, out SortedSetEdit sortedSet) ? new JoinSource(sortedSet) : null
                : call.TryOpenSet(key, out MapEdit set) ? new JoinSource(set) : null;
            if (source is null)
            {
                return false;
            }

            source.WholeCount = call.WholeCountOf(key) ?? source.Count;
            sources[i] = source;
        }

        return true;
    }

    /// <summary>Goes through the members: in the order of names if it is large, else as clients see them.</summary>
    public MemberWalk Walk() =>
        _sortedSet is { IsLarge: true } ? new(_sortedSet.Members, MemberWalk.Layout.NameAndScore, isAscending: true) : WalkAsShown();

    /// <summary>Goes through the members as clients see them.</summary>
    public MemberWalk WalkAsShown() =>
        new(_edit.Items, _set is null ? MemberWalk.Layout.ScoreAndMember : MemberWalk.Layout.Name, isAscending: _set is { IsLarge: true });

    /// <summary>Itself if it is large, else a large copy that goes when the call ends.</summary>
    public JoinSource Enlarged(in CallContext call)
    {
        if (IsLarge)
        {
            return this;
        }

        SortedSetEdit copy = call.NewUnkept<SortedSetEdit>(KeyType.SortedSet);
        for (MemberWalk walk = Walk(); walk.MoveNext();)
        {
            copy.Put(walk.Member, walk.Score);
        }

        copy.Enlarge();
        return new JoinSource(copy) { Weight = Weight };
    }

    /// <summary>Looks up the current member of a walk. All lookups in one source must come from the same walk.</summary>
    public bool Has(MemberWalk walk, out double score)
    {
        score = 1;
        return walk.IsAscending && IsLarge ? Seek(walk.Name, ref score) : Has(walk.Member, out score);
    }

    /// <summary>Looks up any member.</summary>
    public bool Has(ReadOnlySpan<byte> member, out double score)
    {
        score = 1;
        return _set?.Contains(member) ?? _sortedSet!.TryGetScore(member, out score);
    }

    private bool Seek(ReadOnlySpan<byte> name, ref double score)
    {
        if (!_isExhausted && (_leaf.IsNone || name.SequenceCompareTo(_leaf[_leaf.Count - 1]) > 0))
        {
            BlockTree tree = _set?.Items ?? _sortedSet!.Members;
            long index = tree.Find(name, isBeginning: true, out _);
            _isExhausted = index == tree.Count;
            _leaf = _isExhausted ? Block.None : BlockTree.LeafOf(tree.Root, index, out _at);
            _edit.Meter.Add(WorkMeter.TreeSteps);
        }

        int from = _at;
        while (!_isExhausted && name.SequenceCompareTo(_leaf[_at]) > 0)
        {
            _at++;
        }

        _edit.Meter.Add(1 + _at - from);
        bool found = !_isExhausted && _leaf[_at].StartsWith(name);
        if (found && _set is null)
        {
            SortedSetEdit.Split(_leaf[_at][name.Length..], out score);
        }

        return found;
    }
}
