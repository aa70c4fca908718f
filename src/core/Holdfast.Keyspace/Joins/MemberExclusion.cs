namespace Holdfast.Keyspace;

/// <summary>
/// The sources that a difference takes away from its first one. They are merged, so that the time is the sum of their sizes and not the
/// size of the first times their number. Only those far larger than the first are looked up.
/// </summary>
internal sealed class MemberExclusion
{
    private const int MaxMergedRatio = 16;

    private readonly MemberMerge? _merged;
    private readonly JoinSource[] _lookedUp;

    /// <summary>Excludes all sources but the first.</summary>
    public MemberExclusion(in CallContext call, JoinSource[] sources)
    {
        long maxMerged = sources[0].IsLarge ? sources[0].Count * MaxMergedRatio : 0;
        _lookedUp = [.. sources.Skip(1).Where(source => source.Count > maxMerged)];
        _merged = maxMerged > 0 ? new MemberMerge(call, sources.Skip(1).Where(source => source.Count <= maxMerged)) : null;
    }

    /// <summary>Whether any of them has the current member of the first source's <see cref="JoinSource.Walk"/>.</summary>
    public bool Has(MemberWalk walk)
    {
        bool isFound = _merged?.SkipTo(walk.Name) == true;
        for (int i = 0; !isFound && i < _lookedUp.Length; i++)
        {
            isFound = _lookedUp[i].Has(walk, out _);
        }

        return isFound;
    }
}
