using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Once a partition was told how a transaction ended, no late step prepares it there (docs/adr/0033). One that did would lock keys for nobody, or be carried out a second time.
/// </summary>
public sealed class EndedTransactionsStayOver : IWorldInvariant
{
    private readonly Dictionary<GroupId, LogIndex> _read = [];
    private readonly Dictionary<(GroupId Group, TransactionId Id), LogIndex> _ended = [];

    /// <inheritdoc/>
    public string? Check(World world, SimHost stepped, ReadOnlySpan<GroupFacts> groups)
    {
        // Where most clocks were wrong at once, the end of a transaction is not the same time for all who name it.
        if (world.ClocksLostAt != long.MaxValue)
        {
            return null;
        }

        foreach (GroupFacts facts in groups)
        {
            // Replicas that apply the same later have the same state, which another rule sees to.
            if (facts.StateHash is not null && facts.Applied > _read.GetValueOrDefault(facts.Group) && CheckGroup(stepped, facts) is { } broken)
            {
                return broken;
            }
        }

        return null;
    }

    private string? CheckGroup(SimHost host, GroupFacts facts)
    {
        for (LogIndex index = _read.GetValueOrDefault(facts.Group).Next; index <= facts.Applied; index = index.Next)
        {
            if (host.Node!.TryReadEntry(facts.Group, index, out EntryFacts entry) && !entry.Finishes.IsNone)
            {
                _ended.TryAdd((facts.Group, entry.Finishes), index);
            }
        }

        _read[facts.Group] = facts.Applied;
        foreach (TransactionId id in facts.Prepared ?? [])
        {
            if (_ended.TryGetValue((facts.Group, id), out LogIndex end))
            {
                return $"transaction {id} ended in group {facts.Group} at {end}, and n{host.Index} has it prepared at {facts.Applied}";
            }
        }

        return null;
    }
}
