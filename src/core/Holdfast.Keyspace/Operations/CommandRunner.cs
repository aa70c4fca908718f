using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Passes a command to the part of the keyspace that applies its kind.</summary>
internal sealed class CommandRunner(
    RecordStore store,
    SessionTable sessions,
    OperationRunner operations,
    EffectsRunner effects,
    BatchRunner batches,
    TransactionParticipant transactions,
    BulkDeleter deleter,
    ExpirySweep expiry,
    KeyEvictor evictor,
    HandOverRunner handOvers)
{
    public void Execute(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        KeyspaceClock clock = store.Clock;
        Revision before = clock.Revision;
        if (command.Writer != store.Site.Current.Writer && SiteGuard.Check(store, command) is not ApplyStatus.Applied and var refusal)
        {
            (result.Status, result.FailedAt) = (refusal, -1);
        }
        else if (command.Kind is CommandKind.Put or CommandKind.Append or CommandKind.Delete or CommandKind.Increment)
        {
            operations.Apply(command, ref result);
        }
        else
        {
            ExecuteOther(command, ref result, batchResults);
        }

        result.Changed = clock.Revision != before;
        Invariant.Require(store.History.Last == clock.Revision, "the history has a change for each revision");
    }

    // A method of its own, because the locals of all its cases are cleared on each call.
    private void ExecuteOther(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        KeyspaceClock clock = store.Clock;
        Revision before = clock.Revision;
        switch (command.Kind)
        {
            case CommandKind.Clear:
                deleter.Clear(command, ref result);
                break;
            case CommandKind.Flush:
                deleter.FlushAlone(DatabaseSet.All, ref result);
                break;
            case CommandKind.FlushDatabase:
                deleter.FlushAlone(DatabaseSet.Of((int)command.Limit - 1), ref result);
                break;
            case CommandKind.Advance:
                expiry.Advance(command.Limit, ref result);
                deleter.Continue(command.Limit);
                break;
            case CommandKind.Evict:
                evictor.Evict(command, ref result);
                break;
            case CommandKind.Batch:
                store.BeginTransaction();
                batches.Apply(command, command.Origin.IsNone ? BatchUse.Plain : BatchUse.Kept, ref result, batchResults);
                store.History.EndTransaction(isWhole: true);
                break;
            case CommandKind.Call:
                store.BeginTransaction();
                operations.Apply(command, ref result);
                store.History.EndTransaction(isWhole: true);
                break;
            case CommandKind.Effects:
                result.Status = effects.Apply(command.Value);
                break;
            case CommandKind.Prepare:
                transactions.Prepare(command, ref result, batchResults);
                break;
            case CommandKind.Decide:
                transactions.Decide(command, ref result, batchResults);
                break;
            case CommandKind.Finish:
                transactions.Finish(command, ref result, batchResults);
                break;
            case CommandKind.Resolve:
                transactions.Resolve(command, ref result);
                break;
            case CommandKind.MarkAbsent:
                Record present = store.LocateVisible(command.Slot, command.Key).Record;
                store.Marks.Mark(command.Slot, command.Key, present, clock.TimeMs, ref result);
                break;
            case CommandKind.Touch:
            case CommandKind.Compare:
                result.Revision = before;
                break;
            case CommandKind.ReleaseResults:
                ReleasedResults.Apply(sessions, command.Value, clock.TimeMs);
                result.Revision = before;
                break;
            case CommandKind.Level:
                RaiseLevel(command.Limit);
                result.Revision = before;
                break;
            case CommandKind.ValueLimit:
                store.MaxValueBytes = sessions.ValueLimit = Math.Max(store.MaxValueBytes, (int)command.Limit);
                result.Revision = before;
                break;
            case CommandKind.GiveSlots:
                handOvers.Give(command, ref result);
                break;
            case CommandKind.TakeSlots:
                RaiseLevel(handOvers.Take(command, ref result));
                break;
            case CommandKind.DropParcel:
                handOvers.Drop(command.Limit);
                result.Revision = before;
                break;
            case CommandKind.ResetSlots:
                RaiseLevel(FeatureLevels.Resizing);
                handOvers.Reset(command);
                result.Revision = before;
                break;
            case CommandKind.Skip:
                SkipTo(command.Bound);
                result.Revision = clock.Revision;
                break;
            default:
                operations.Apply(command, ref result);
                break;
        }
    }

    private void RaiseLevel(uint level)
    {
        if (level > FeatureLevels.Newest)
        {
            throw new UnreadableCommandException(
                $"an upgrade to feature level {level} (this version supports only up to level {FeatureLevels.Newest})");
        }

        store.FeatureLevel = Math.Max(store.FeatureLevel, level);
        sessions.Rules = store.Rules;
    }

    private void SkipTo(Revision revision)
    {
        if (revision > store.Clock.Revision)
        {
            store.History.SkipTo(revision);
            store.Clock.Revision = revision;
        }
    }
}
