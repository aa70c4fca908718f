using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Applies one operation on a key, whether it is a command of its own or a part of a batch.</summary>
internal sealed class OperationRunner(
    RecordStore store, RecordEditor editor, CollectionWriter collections, CallRunner calls, KeyUses uses, WorkMeter meter)
{
    private readonly KeyspaceClock _clock = store.Clock;

    /// <summary>Whether a prepared transaction runs again. Its trial has passed all checks, so it must not fail them now.</summary>
    public bool IsPrepared { get; set; }

    /// <inheritdoc cref="KeyspaceState.TakesReservedKeys"/>
    public bool TakesReservedKeys { get; set; }

    // A sequential batch commits even if its trial had a write refused. Logs of earlier levels have applied that write.
    private bool SkipsSpaceGuard => TakesReservedKeys || (IsPrepared && !store.Rules.GuardsCommits);

    /// <summary>Applies an operation. A caller that has just looked up its key passes that as <paramref name="located"/>.</summary>
    public void Apply(in Command command, ref ApplyResult result, scoped in KeyTarget located = default)
    {
        if (!store.IsValidKey(command.Key))
        {
            result.Status = ApplyStatus.InvalidKey;
            return;
        }

        if (SpaceGuard.Refuses(store, command) && !SkipsSpaceGuard)
        {
            result.Status = ApplyStatus.InvalidArgument;
            result.Payload = StoredErrors.ReservedKey;
            return;
        }

        store.LastUses.Note(command);
        bool hasSeveralKeys = command.Kind == CommandKind.Call && CallBody.KeyCountOf(command.Value) > 1;
        ReadOnlySpan<Record> found = hasSeveralKeys ? uses.FindKeys(command.Value, command.Slots) : default;
        KeyTarget target = located.Key.IsEmpty ? store.LocateVisible(command.Slot, command.Key) : located;
        if (IsUse(command))
        {
            // A check counts too: it is all that the leader sees of a key that a script has read at another replica.
            uses.Note(target.Stored);
        }

        result.Found = !target.Record.IsNone;
        if (result.Found)
        {
            result.Revision = target.Record.Revision;
            result.DeadlineMs = target.Record.DeadlineMs;
            if (!target.Record.IsPlain(KeyType.String) && NeedsString(command))
            {
                result.Status = ApplyStatus.WrongType;
                return;
            }

            result.Payload = command.ReturnsOldValue ? target.Record.Value : default;
            if (result.Payload.Length > command.ResultLimit && command.ResultLimit > 0)
            {
                result.Status = ApplyStatus.InvalidArgument;
                result.Payload = StoredErrors.ResultOverBudget(command.ResultLimit);
                return;
            }
        }

        Revision before = _clock.Revision;
        store.History.Causes.BeginOperation(command);
        result.Status = !command.Condition.IsMetBy(result.Revision)
            ? ApplyStatus.ConditionFailed
            : command.Kind switch
            {
                CommandKind.Put => Put(target, command, ref result),
                CommandKind.Append => Append(target, command.Value, ref result),
                CommandKind.Increment => Increment(target, command.By, ref result),
                CommandKind.Delete => Delete(target, command, ref result),
                CommandKind.Call => Call(command, found, ref result),
                _ => ApplyRarely(target, command, ref result),
            };
        result.Revision = _clock.Revision != before ? _clock.Revision : result.Revision;
        if (store.History.Causes.EndOperation(command))
        {
            store.History.Causes.AddListedAlone(_clock.NextRevision(), store.Rules, _clock.TimeMs);
        }
    }

    // The keys of a call that has several are noted together.
    private static bool IsUse(in Command command) => command.Kind switch
    {
        CommandKind.Call => CallBody.KeyCountOf(command.Value) == 1 && KeyUses.IsUse(CallBody.FunctionOf(command.Value)),
        CommandKind.Measure => (command.Flags & CommandFlags.Use) != CommandFlags.None,
        CommandKind.Check => (command.Flags & CommandFlags.NoUse) == CommandFlags.None,
        _ => true,
    };

    private static bool NeedsString(in Command command) =>
        command.ReturnsOldValue || command.Kind is CommandKind.Append or CommandKind.Increment;

    // Not inlined, to keep the common path small.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private ApplyStatus ApplyRarely(scoped in KeyTarget target, in Command command, ref ApplyResult result) => command.Kind switch
    {
        CommandKind.Expire => Expire(target, command, ref result),
        CommandKind.Get or CommandKind.Measure => Measure(target, command, ref result),
        CommandKind.Check =>
            IsPrepared || store.Marks.Meets(target.Place, command.Condition) ? ApplyStatus.Applied : ApplyStatus.ConditionFailed,
        CommandKind.Copy or CommandKind.Rename => Copy(target, command, ref result),
        _ => throw Invariant.Unreachable("a command is of a known kind"),
    };

    private ApplyStatus Put(scoped in KeyTarget target, in Command command, ref ApplyResult result)
    {
        if (command.Value.Length > store.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        if (command.Lifetime.IsPast(_clock.ActingMs))
        {
            if (result.Found)
            {
                Remove(target, command.ReturnsOldValue, ref result);
            }

            // As in Redis, WATCH doesn't notice such a put, unless a script has seen the key before it expired.
            if ((command.Flags & CommandFlags.Transient) != CommandFlags.None)
            {
                store.Marks.NoteCreated(target.Place);
                store.Expired.Recent.Add(target.Key, command.Lifetime.DeadlineAt(_clock.ActingMs, present: 0));
            }

            return ApplyStatus.Applied;
        }

        ulong deadline = command.Lifetime.DeadlineAt(_clock.ActingMs, result.DeadlineMs);
        Store(target, command.Value, deadline, command.ReturnsOldValue, ref result);
        return ApplyStatus.Applied;
    }

    private ApplyStatus Append(scoped in KeyTarget target, ReadOnlySpan<byte> addition, ref ApplyResult result)
    {
        int before = target.Record.IsNone ? 0 : target.Record.ValueLength;
        if (addition.Length > store.MaxValueBytes - before)
        {
            return ApplyStatus.ValueTooLarge;
        }

        if (target.Record.IsNone)
        {
            Store(target, addition, deadlineMs: 0, showOld: false, ref result);
            return ApplyStatus.Applied;
        }

        editor.Append(target.Place, target.Record, addition);
        result.Length = before + addition.Length;
        return ApplyStatus.Applied;
    }

    private ApplyStatus Increment(scoped in KeyTarget target, long by, ref ApplyResult result)
    {
        long number = 0;
        if (!target.Record.IsNone && !DecimalInteger.TryParse(target.Record.Value, out number))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (by > 0 ? number > long.MaxValue - by : number < long.MinValue - by)
        {
            return ApplyStatus.Overflow;
        }

        result.Number = number + by;
        Span<byte> text = stackalloc byte[DecimalInteger.MaxLength];
        int length = DecimalInteger.Format(result.Number, text);
        Store(target, text[..length], result.DeadlineMs, showOld: false, ref result);
        return ApplyStatus.Applied;
    }

    private ApplyStatus Delete(scoped in KeyTarget target, in Command command, ref ApplyResult result)
    {
        if (target.Record.IsNone)
        {
            if ((command.Flags & CommandFlags.Transient) != CommandFlags.None)
            {
                store.Marks.NoteCreated(target.Place);
            }

            return ApplyStatus.NotFound;
        }

        Remove(target, command.ReturnsOldValue, ref result);
        return ApplyStatus.Applied;
    }

    private ApplyStatus Expire(scoped in KeyTarget target, in Command command, ref ApplyResult result)
    {
        if (target.Record.IsNone)
        {
            return ApplyStatus.NotFound;
        }

        ulong present = target.Record.DeadlineMs;
        ulong next = command.Lifetime.DeadlineAt(_clock.ActingMs, present);
        if (!command.DeadlineCondition.IsMetBy(present, next))
        {
            return ApplyStatus.ConditionFailed;
        }

        if (command.Lifetime.IsPast(_clock.ActingMs))
        {
            Remove(target, command.ReturnsOldValue, ref result);
        }
        else if (next != 0 || present != 0)
        {
            editor.SetDeadline(target.Place, target.Record, next);
            result.DeadlineMs = next;
        }

        return ApplyStatus.Applied;
    }

    private ApplyStatus Measure(scoped in KeyTarget target, in Command command, ref ApplyResult result)
    {
        if (target.Record.IsNone)
        {
            return ApplyStatus.NotFound;
        }

        ValueView view = target.Record.ViewAt(_clock.ActingMs);
        result.Length = (int)Math.Min(view.Value.Length + view.Elements, int.MaxValue);
        if (command.Kind == CommandKind.Measure)
        {
            result.Payload = TypeTag.Of(view.Type);
        }

        return ApplyStatus.Applied;
    }

    // Copies a key with its deadline, and removes the source when it is renamed.
    private ApplyStatus Copy(scoped in KeyTarget source, in Command command, ref ApplyResult result)
    {
        if (!store.IsValidKey(command.End))
        {
            return ApplyStatus.InvalidKey;
        }

        if (source.Record.IsNone)
        {
            return ApplyStatus.NotFound;
        }

        KeyTarget destination = store.Locate(command.EndSlot, command.End);
        bool onlyIfAbsent = (command.Flags & CommandFlags.IfDestinationAbsent) != CommandFlags.None;
        if (onlyIfAbsent && !destination.Record.IsNone)
        {
            return ApplyStatus.ConditionFailed;
        }

        if (destination.Record.Equals(source.Record))
        {
            result.Length = source.Record.ValueLength;
            return ApplyStatus.Applied;
        }

        if (source.Record.Type == KeyType.String)
        {
            Store(destination, source.Record.Value, source.Record.DeadlineMs, showOld: false, ref result);
        }
        else
        {
            collections.Copy(source, destination, isBrief: (command.Flags & CommandFlags.Brief) != CommandFlags.None, meter);
            (result.Created, result.DeadlineMs) = (destination.Record.IsNone, source.Record.DeadlineMs);
        }

        if (command.Kind == CommandKind.Rename)
        {
            store.Delete(source);
            result.Deleted = 1;
        }

        return ApplyStatus.Applied;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private ApplyStatus Call(in Command command, ReadOnlySpan<Record> found, ref ApplyResult result)
    {
        ApplyStatus status = calls.Apply(command, found, ref result);
        if (status == ApplyStatus.Applied && CallBody.FunctionOf(command.Value) == Function.Restore)
        {
            uses.Restore(command);
        }

        return status;
    }

    private void Store(scoped in KeyTarget target, scoped ReadOnlySpan<byte> value, ulong deadlineMs, bool showOld, ref ApplyResult result)
    {
        if (store.LastUses.IsLast)
        {
            store.Omit(target);
        }
        else
        {
            store.Put(target, value, deadlineMs, showOld);
        }

        (result.Created, result.DeadlineMs, result.Length) = (target.Record.IsNone, deadlineMs, value.Length);
    }

    private void Remove(scoped in KeyTarget target, bool showOld, ref ApplyResult result)
    {
        if (store.LastUses.IsLast)
        {
            store.Omit(target);
        }
        else
        {
            store.Delete(target, showOld);
        }

        (result.Deleted, result.DeadlineMs) = (1, 0);
    }
}
