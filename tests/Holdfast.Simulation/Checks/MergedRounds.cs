using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Counts the merged rounds in the logs (docs/adr/0057), so that tests can tell whether a run has checked any.</summary>
internal sealed class MergedRounds : IWorldInvariant
{
    private readonly Dictionary<GroupId, LogIndex> _read = [];
    private long _merged;
    private long _packs;

    /// <summary>The transactions of a step, and how many of them are packs with operations in its partition.</summary>
    public static (int All, int Packs) CountMembers(in TransactionBody step)
    {
        (int all, int packs, bool continued) = (0, 0, false);
        for (ReadOnlySpan<byte> rest = step.Members; RoundMember.TryRead(ref rest, out RoundMember member); continued = member.Continues)
        {
            all += member.Continues ? 0 : 1;
            packs += member.Continues && !continued ? 1 : 0;
        }

        return (all, packs);
    }

    /// <inheritdoc/>
    public string? Check(World world, SimHost stepped, ReadOnlySpan<GroupFacts> groups)
    {
        foreach (GroupFacts facts in groups)
        {
            for (LogIndex index = _read.GetValueOrDefault(facts.Group).Next; index <= facts.Applied; index = index.Next)
            {
                _read[facts.Group] = index;
                if (stepped.Node!.TryReadEntry(facts.Group, index, out EntryFacts entry))
                {
                    _merged += entry.Members.All > 1 ? entry.Members.All : 0;
                    _packs += entry.Members.Packs;
                }
            }
        }

        return null;
    }

    public void Count(WorkCounts work)
    {
        work.Add(WorkKind.Merged, _merged);
        work.Add(WorkKind.Packed, _packs);
    }
}
