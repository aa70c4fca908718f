using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Changing one key.</content>
public sealed partial class KeyspaceState
{
    /// <summary>
    /// Applies a stored command; one that has an origin and was applied before gives what it gave then. One that can't be decoded stops
    /// the node: to skip it would make replicas differ.
    /// </summary>
    /// <exception cref="UnreadableCommandException">A newer program wrote it.</exception>
    public void Apply(ReadOnlySpan<byte> command, ref ApplyResult result, IBufferWriter<byte>? batchResults = null)
    {
        if (!CommandCodec.TryDecode(command, out Command decodedCommand, out CommandError error))
        {
            Invariant.Require(error is not (CommandError.Truncated or CommandError.TrailingBytes), $"a stored command is whole; this one is {error}");
            throw new UnreadableCommandException($"a command that this version does not support ({error})");
        }

        Apply(decodedCommand, ref result, batchResults);
    }

    /// <summary>
    /// Applies a command, whose spans must not point into this keyspace's memory. What the operations of a batch gave is written to
    /// <paramref name="batchResults"/>, for <see cref="BatchResults"/> to read.
    /// </summary>
    public void Apply(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults = null)
    {
        FreeShown();
        result = default;
        MoveTime(command.StampMs);
        _frame.ResultLimit = command.ResultLimit;
        if (command.Kind == CommandKind.Decide)
        {
            ApplyDecision(command, ref result, batchResults);
        }
        else if (command.Origin.IsNone)
        {
            Execute(command, ref result, batchResults);
        }
        else
        {
            ApplyOnce(command, ref result, batchResults);
        }

        Effects.KeepReceipts();
        Marks.RemoveEnded();
        Lookahead.Clear();
        _history.Trim(TimeMs);
    }

    /// <summary>Drops the reusable buffers that are larger than this. The last result stays valid.</summary>
    public void ReleaseScratch(int keptBytes)
    {
        if (_frame.Result.Capacity + (long)_callScratch.Length + _step.Capacity + _keptBatchResults.Capacity > keptBytes)
        {
            (_frame.Result, _callScratch, _step, _keptBatchResults) = (new(), [], new(), new());
        }

        Batches.Results.ReleaseScratch(keptBytes);
    }

    private void Execute(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        Revision before = Revision;
        switch (command.Kind)
        {
            case CommandKind.Clear:
                Clear(command, ref result);
                break;
            case CommandKind.Flush:
                Flush(database: null, transaction: default, ref result);
                break;
            case CommandKind.FlushDatabase:
                Flush((int)command.Limit - 1, transaction: default, ref result);
                break;
            case CommandKind.Advance:
                _expiry.Advance(command.Limit, ref result);
                break;
            case CommandKind.Evict:
                Evict(command, ref result);
                break;
            case CommandKind.Batch:
                BeginTransaction();
                ApplyBatch(command, command.Origin.IsNone ? BatchUse.Plain : BatchUse.Kept, ref result, batchResults);
                _history.EndTransaction(isWhole: true);
                break;
            case CommandKind.Call:
                BeginTransaction();
                ApplyToKey(command, ref result);
                _history.EndTransaction(isWhole: true);
                break;
            case CommandKind.Prepare:
                Prepare(command, ref result, batchResults);
                break;
            case CommandKind.Decide:
                Decide(command, ref result, batchResults);
                break;
            case CommandKind.Finish:
                Finish(command, ref result, batchResults);
                break;
            case CommandKind.Resolve:
                Resolve(command, ref result);
                break;
            case CommandKind.MarkAbsent:
                Marks.Mark(command, ref result);
                break;
            case CommandKind.Touch:
            case CommandKind.Compare:
                result.Revision = Revision;
                break;
            case CommandKind.Level:
                Raise(command.Limit);
                result.Revision = Revision;
                break;
            case CommandKind.Skip:
                SkipTo(command.Bound);
                result.Revision = Revision;
                break;
            default:
                ApplyToKey(command, ref result);
                break;
        }

        result.Changed = Revision != before;
        Invariant.Require(_history.Last == Revision, "the history has a change for each revision");
    }

    private void Raise(uint level)
    {
        if (level > FeatureLevels.Newest)
        {
            throw new UnreadableCommandException(
                $"an upgrade to feature level {level} (this version supports only up to level {FeatureLevels.Newest})");
        }

        FeatureLevel = Math.Max(FeatureLevel, level);
    }

    private void SkipTo(Revision revision)
    {
        if (revision > Revision)
        {
            _history.SkipTo(revision);
            Revision = revision;
        }
    }

    internal void ApplyToKey(in Command command, ref ApplyResult result)
    {
        if (!IsValidKey(command.Key))
        {
            // Effects have no key of their own.
            result.Status = command.Kind == CommandKind.Effects ? Effects.Apply(command.Value) : ApplyStatus.InvalidKey;
            return;
        }

        if (SpaceGuard.Refuses(this, command))
        {
            result.Status = ApplyStatus.InvalidArgument;
            result.Payload = StoredErrors.ReservedKey;
            return;
        }

        var target = new Target(this, command.Slot, command.Key, hidesSpace: true);
        if (command.Kind is not (CommandKind.Measure or CommandKind.Call))
        {
            // A check, too: it is all that the leader sees of a key that a script has read at another replica.
            NoteUse(target.Stored);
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
        }

        Revision before = Revision;
        Causes.BeginOperation(command);
        result.Status = !command.Condition.IsMetBy(result.Revision)
            ? ApplyStatus.ConditionFailed
            : command.Kind switch
            {
                CommandKind.Put => Put(target, command, ref result),
                CommandKind.Append => Append(target, command.Value, ref result),
                CommandKind.Increment => Increment(target, command.By, ref result),
                CommandKind.Delete => Delete(target, command, ref result),
                _ => ApplyRarely(target, command, ref result),
            };
        result.Revision = Revision != before ? Revision : result.Revision;
        Causes.EndOperation(command, this);
    }

    private static bool NeedsString(in Command command) => command.ReturnsOldValue || command.Kind is CommandKind.Append or CommandKind.Increment;

    // Apart, so that what is common stays small.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private ApplyStatus ApplyRarely(scoped in Target target, in Command command, ref ApplyResult result) => command.Kind switch
    {
        CommandKind.Expire => Expire(target, command, ref result),
        CommandKind.Get or CommandKind.Measure => Measure(target, command, ref result),
        CommandKind.Check => Marks.Meets(target.Place, command.Condition) ? ApplyStatus.Applied : ApplyStatus.ConditionFailed,
        CommandKind.Copy or CommandKind.Rename => Copy(target, command, ref result),
        CommandKind.Call => CallAsUse(command, ref result),
        _ => throw Invariant.Unreachable("a command is of a known kind"),
    };

    private ApplyStatus Put(scoped in Target target, in Command command, ref ApplyResult result)
    {
        if (command.Value.Length > _options.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        if (command.Lifetime.IsPast(_actingMs))
        {
            if (result.Found)
            {
                RemoveTarget(target, command.ReturnsOldValue, ref result);
            }

            // For WATCH, the key was created and has expired. A script that set a short TTL has even seen it.
            Marks.NoteCreated(target.Place);
            return ApplyStatus.Applied;
        }

        ulong deadline = command.Lifetime.DeadlineAt(_actingMs, result.DeadlineMs);
        Store(target, command.Value, deadline, command.ReturnsOldValue, ref result);
        return ApplyStatus.Applied;
    }

    private ApplyStatus Append(scoped in Target target, ReadOnlySpan<byte> addition, ref ApplyResult result)
    {
        int before = target.Record.IsNone ? 0 : target.Record.ValueLength;
        if (addition.Length > _options.MaxValueBytes - before)
        {
            return ApplyStatus.ValueTooLarge;
        }

        if (target.Record.IsNone)
        {
            Store(target, addition, deadlineMs: 0, showOld: false, ref result);
            return ApplyStatus.Applied;
        }

        Editor.Append(target.Place, target.Record, addition);
        result.Length = before + addition.Length;
        return ApplyStatus.Applied;
    }

    private ApplyStatus Increment(scoped in Target target, long by, ref ApplyResult result)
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

    private ApplyStatus Delete(scoped in Target target, in Command command, ref ApplyResult result)
    {
        if (target.Record.IsNone)
        {
            if ((command.Flags & CommandFlags.Transient) != CommandFlags.None)
            {
                Marks.NoteCreated(target.Place);
            }

            return ApplyStatus.NotFound;
        }

        RemoveTarget(target, command.ReturnsOldValue, ref result);
        return ApplyStatus.Applied;
    }

    private void RemoveTarget(scoped in Target target, bool show, ref ApplyResult result)
    {
        Remove(target.Place, target.Record, show);
        NoteRemoval(ChangeKind.Delete, NextRevision(), target.Key);
        result.Deleted = 1;
        result.DeadlineMs = 0;
    }

    internal void NoteRemoval(ChangeKind kind, Revision revision, ReadOnlySpan<byte> key)
    {
        _history.AddRemoval(kind, revision, key, TimeMs);
        KeyChanged?.Invoke(key);
    }

    internal bool IsValidKey(ReadOnlySpan<byte> key) => !key.IsEmpty && key.Length <= _options.MaxKeyBytes;

    internal Revision NextRevision() => Revision = Revision.Next;

    /// <summary>The key that a command is about: its place and its record, if there is one.</summary>
    private readonly ref struct Target
    {
        public Target(KeyspaceState keyspace, Slot slot, ReadOnlySpan<byte> key, bool hidesSpace = false)
        {
            Slot = slot;
            Key = key;
            Place = keyspace._state.PlaceOf(slot, key);
            Stored = keyspace._state.Find(Place, slot, key);
            Record = !Stored.IsNone && (keyspace.IsPast(Stored) || (hidesSpace && Stored.Type == KeyType.Space)) ? Record.None : Stored;
        }

        public Slot Slot { get; }

        public ReadOnlySpan<byte> Key { get; }

        public KeyPlace Place { get; }

        /// <summary>The record in the indexes, also when its deadline has passed. It then waits to be replaced or removed.</summary>
        public Record Stored { get; }

        /// <summary>The record as everyone is to see it: none once its deadline has passed.</summary>
        public Record Record { get; }
    }
}
