namespace Holdfast.Keyspace;

/// <content>Group time, deadlines, and removing the keys whose deadlines have passed.</content>
public sealed partial class KeyspaceState
{
    /// <summary>
    /// An advance ends once the keys, values and kept results that it removed add up to this, since the sums are taken over all their
    /// bytes. Part of what the log means: never changes.
    /// </summary>
    internal const long MaxAdvanceBytes = 4 << 20;

    /// <summary>
    /// Group time, in ms since the Unix epoch: the highest stamp of the commands applied, so it never goes back. A key whose deadline
    /// is not after it is absent, whether it was removed yet or not.
    /// </summary>
    public ulong TimeMs { get; private set; }

    /// <summary>
    /// The earliest deadline of a stored key, hash field, session or idempotency token, in ms of group time; 0 when none has one. When it
    /// has come, an advance is due.
    /// </summary>
    public ulong NextDeadlineMs => _expiry.NextDeadlineMs;

    private readonly ExpirySweep _expiry;

    // What time it is for the command that is applied: of what a transaction has prepared, when it did.
    private ulong _actingMs;

    private bool IsPast(Record record) => record.IsPast(_actingMs);

    private void MoveTime(ulong stampMs)
    {
        if (stampMs > TimeMs)
        {
            TimeMs = _actingMs = stampMs;
        }
    }

    private ApplyStatus Expire(scoped in Target target, in Command command, ref ApplyResult result)
    {
        if (target.Record.IsNone)
        {
            return ApplyStatus.NotFound;
        }

        ulong present = target.Record.DeadlineMs;
        ulong next = command.Lifetime.DeadlineAt(_actingMs, present);
        if (!command.DeadlineCondition.IsMetBy(present, next))
        {
            return ApplyStatus.ConditionFailed;
        }

        if (command.Lifetime.IsPast(_actingMs))
        {
            RemoveTarget(target, command.ReturnsOldValue, ref result);
        }
        else if (next != 0 || present != 0)
        {
            Editor.SetDeadline(target.Place, target.Record, next);
            result.DeadlineMs = next;
        }

        return ApplyStatus.Applied;
    }
}
