using Holdfast.Keyspace;

namespace Holdfast.Runtime.Programs;

/// <content>Programs that were disturbed take turns by age.</content>
internal sealed partial class ProgramRunner
{
    // The keys of those that were disturbed: who comes later waits for them, so that each has its turn.
    private readonly NameLocks _turns = new();

    private void TakeTurn(ProgramGroup group, IEnumerable<byte[]> keys)
    {
        foreach (byte[] key in keys)
        {
            _turns.Hold(group.Ticket, group.Age, key, isWritten: true);
        }

        group.IsWaiting = IsInTheWay(group, keys);
    }

    /// <summary>Whether an older one that was disturbed needs one of some keys.</summary>
    private bool IsInTheWay(ProgramGroup group, IEnumerable<byte[]> keys) => keys.Any(key => _turns.OldestInTheWay(key, writes: true, group.Ticket) < group.Age);

    private void LeaveTurn(ProgramGroup group)
    {
        if (!_turns.IsHolder(group.Ticket))
        {
            return;
        }

        _turns.Release(group.Ticket);
        foreach (ProgramGroup next in _groups.Where(next => next.IsWaiting).ToArray())
        {
            if (!IsInTheWay(next, next.Keys))
            {
                next.IsWaiting = false;
                Read(next);
            }
        }
    }
}
