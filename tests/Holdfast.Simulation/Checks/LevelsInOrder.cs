using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Nothing that needs a feature level is written before group 0 has noted that level, and no program gets what it does not know (docs/adr/0020).
/// </summary>
public sealed class LevelsInOrder : IWorldInvariant
{
    private readonly Dictionary<(int Host, GroupId Group), (int Boot, Term Term, LogIndex Last)> _seen = [];
    private uint _noted;

    /// <inheritdoc/>
    public string? Check(World world, SimHost stepped, ReadOnlySpan<GroupFacts> groups)
    {
        if (_noted == FeatureLevels.Newest && stepped.MaxFeatureLevel == FeatureLevels.Newest)
        {
            return null;
        }

        foreach (GroupFacts facts in groups)
        {
            if (facts.FeatureLevel > stepped.MaxFeatureLevel)
            {
                return $"n{stepped.Index} has group {facts.Group} at feature level {facts.FeatureLevel}, and runs a program that knows {stepped.MaxFeatureLevel}";
            }

            _noted = facts.Group.IsSystem ? Math.Max(_noted, facts.FeatureLevel ?? 0) : _noted;
        }

        foreach (GroupFacts facts in groups)
        {
            if (CheckEntries(stepped, facts) is { } broken)
            {
                return broken;
            }
        }

        return null;
    }

    private string? CheckEntries(SimHost host, GroupFacts facts)
    {
        (int boot, Term term, LogIndex last) = _seen.GetValueOrDefault((host.Index, facts.Group));
        if (boot != host.Boot)
        {
            last = LogIndex.Zero;
        }
        else if (term != facts.Term)
        {
            // Another leader may have put others in the place of those that are not committed.
            last = LogIndex.Min(last, facts.Commit);
        }

        _seen[(host.Index, facts.Group)] = (host.Boot, facts.Term, facts.Last);
        for (LogIndex index = last.Next; index <= facts.Last; index = index.Next)
        {
            if (!host.Node!.TryReadEntry(facts.Group, index, out EntryFacts entry) || entry.FeatureLevel == 0)
            {
                continue;
            }

            if (entry.FeatureLevel > host.MaxFeatureLevel)
            {
                return $"n{host.Index} got entry {index} of group {facts.Group}, which needs feature level {entry.FeatureLevel}, and runs a program that knows {host.MaxFeatureLevel}";
            }

            if (entry.FeatureLevel > _noted && !facts.Group.IsSystem)
            {
                return $"entry {index} of group {facts.Group} on n{host.Index} needs feature level {entry.FeatureLevel}, and the cluster is at {_noted}";
            }
        }

        return null;
    }
}
