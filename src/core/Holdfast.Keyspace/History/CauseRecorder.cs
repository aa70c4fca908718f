using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Works out the <see cref="ChangeCause"/> of each change while an operation runs (docs/adr/0062). Nothing in it outlasts a command.
/// </summary>
internal sealed class CauseRecorder(ChangeHistory history)
{
    private const int MaxKeptBytes = 64 << 10;

    private readonly ArrayBufferWriter<byte> _key = new();

    // The causes of the next change, where they are not the operation's. Without a change, they are recorded alone, for the key above.
    private ArrayBufferWriter<byte> _listed = new();
    private ChangeCause _declared;
    private PriorValue _prior;
    private bool _haveFieldsExpired;

    // The edit of a hash that the operation has both created and emptied, so that no change names its fields.
    private byte[]? _finalEdit;

    // The operations that have yet to end before the listed causes are recorded alone. Their own causes are ignored.
    private int _describedOperations;

    /// <summary>Whether causes are recorded. Otherwise all are zero, as in the logs of lower feature levels.</summary>
    public bool IsOn { get; set; }

    /// <summary>Whether the next change has listed causes, which <see cref="TakeListed"/> returns.</summary>
    public bool HasListed => _listed.WrittenCount > 0;

    /// <summary>Whether <see cref="Describe"/> has announced operations that have yet to end. Calls count even if they only read.</summary>
    public bool AwaitsOperations => _describedOperations > 0;

    /// <summary>Called before an operation changes anything.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void BeginOperation(in Command command) => _declared =
        command is { Kind: CommandKind.Put, Lifetime.Kind: LifetimeKind.None } ? new ChangeCause(KeyEvent.Set) : CauseOf(command);

    /// <summary>Called after an operation. True if events are left that no change has taken, for <see cref="AddListedAlone"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool EndOperation(in Command command)
    {
        _declared = default;

        // Reads don't count, because followers may skip them.
        return _describedOperations > 0 && command.Kind is not (CommandKind.Get or CommandKind.Measure or CommandKind.Check)
            && --_describedOperations == 0 && HasListed;
    }

    /// <summary>Adds the events that are left to the history, with a revision of their own.</summary>
    public void AddListedAlone(Revision revision, ReplayRules rules, ulong timeMs)
    {
        if (_finalEdit is not null && rules.ListsTransientHashes)
        {
            history.AddEvents(revision, _key.WrittenSpan, _finalEdit, timeMs);
        }

        history.AddEvents(revision, _key.WrittenSpan, _listed.WrittenSpan, timeMs);
        ClearListed();
    }

    /// <summary>Called at the end of a batch, which may have ended before the operations that <see cref="Describe"/> announced.</summary>
    public void EndBatch()
    {
        _describedOperations = 0;
        ClearListed();
    }

    /// <summary>Replaces the events of the running operation's further changes.</summary>
    public void Declare(ChangeCause cause) => _declared = cause;

    /// <summary>Notes the record that the next change replaces with a value of a type.</summary>
    /// <param name="stored">The record, even if it has expired.</param>
    /// <param name="prior">The record, unless it has expired.</param>
    /// <param name="type">The type of the new value.</param>
    public void NotePrior(Record stored, Record prior, KeyType type)
    {
        _prior = prior.IsNone ? PriorValue.Absent : prior.Type == type ? PriorValue.SameType : PriorValue.OtherType;
        if (prior.IsNone && !stored.IsNone)
        {
            _haveFieldsExpired = IsOn && stored.HasFieldDeadlines && stored.FieldTimes.LastMs - 1 < stored.DeadlineMs - 1;
        }
    }

    /// <summary>The cause of a key's expiry. It has one only if a write found a hash whose last field had expired.</summary>
    public ChangeCause TakeExpiry()
    {
        ChangeCause cause = _haveFieldsExpired ? new ChangeCause(KeyEvent.HExpired, KeyEvent.Del) : default;
        _haveFieldsExpired = false;
        return cause;
    }

    /// <summary>See <see cref="Function.Notify"/>.</summary>
    public void Describe(ReadOnlySpan<byte> key, KeyType? stored, ReadOnlySpan<byte> causes, int operations)
    {
        if (!IsOn)
        {
            return;
        }

        ClearListed();
        _listed.Write(causes);
        Await(key, operations + 1);

        // A script overwrites a key without reading it, so only the partition knows which type it had.
        if (ChangeCause.Read(causes) is var first && first.First.Overwrites())
        {
            SetFirstPrior(stored is null ? PriorValue.Absent : stored == first.First.Type() ? PriorValue.SameType : PriorValue.OtherType);
        }
    }

    /// <summary>Called for each edit of a function that has succeeded, before the edit is stored.</summary>
    public void NoteEdit(CollectionEdit edit)
    {
        bool isEmptied = edit is { IsChanged: true, Count: 0 };
        bool hasChange = edit.IsChanged && !(isEmptied && edit.WasAbsent);
        if (!IsOn || _describedOperations > 0 || _declared.First == KeyEvent.Unknown || (isEmptied && edit.Replaces)
            || !(edit.IsChanged || edit.NotifiesUnchanged) || (hasChange && !isEmptied && edit.Events.Count == 0))
        {
            return;
        }

        // A field that the function found expired did so before the function ran.
        if (edit.Events.Remove(KeyEvent.HExpired))
        {
            AddListed(new ChangeCause(KeyEvent.HExpired));
        }

        ReadOnlySpan<KeyEvent> events = CollectionsMarshal.AsSpan(edit.Events);
        if (_declared.First != KeyEvent.None && !events.Contains(_declared.First))
        {
            events = AddPaired(_declared.First, events);
        }

        while (!events.IsEmpty)
        {
            events = AddPaired(events[0], events[1..]);
        }

        if (isEmptied && hasChange && _listed.WrittenCount == ChangeCause.Size)
        {
            SetFirstPrior(PriorValue.Emptied);
        }
        else if (isEmptied)
        {
            AddListed(new ChangeCause(KeyEvent.Del));
            SetFirstPrior(hasChange ? PriorValue.SameType : PriorValue.Absent);
        }

        if (!hasChange)
        {
            Await(edit.Key, operations: 1);
            _finalEdit = isEmptied ? history.FinalEditOf(edit) : null;
        }
    }

    /// <summary>The cause of the next change, which has no listed ones.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ChangeCause Take(bool isDeletion)
    {
        ChangeCause cause = !IsOn ? default
            : _describedOperations > 0 ? new ChangeCause(KeyEvent.None)
            : isDeletion ? new ChangeCause(DeletionOf(_declared.First))
            : _declared.After(_prior);
        _prior = PriorValue.SameType;
        return cause;
    }

    /// <summary>The last listed cause of the next change. Earlier ones are added to the history, at the change's revision.</summary>
    public ChangeCause TakeListed(Revision revision, ReadOnlySpan<byte> key, ulong timeMs)
    {
        if (_describedOperations == 0 && _prior != PriorValue.SameType)
        {
            SetFirstPrior(_prior);
        }

        ReadOnlySpan<byte> causes = _listed.WrittenSpan;
        ChangeCause last = ChangeCause.Read(causes[^ChangeCause.Size..]);
        if (causes.Length > ChangeCause.Size)
        {
            history.AddEvents(revision, key, causes[..^ChangeCause.Size], timeMs);
        }

        _prior = PriorValue.SameType;
        ClearListed();
        return last;
    }

    private static ChangeCause CauseOf(in Command command) => command.Kind switch
    {
        CommandKind.Put => new(KeyEvent.Set, command.Lifetime.Kind == LifetimeKind.Keep ? default : KeyEvent.Expire),
        CommandKind.Append => new(KeyEvent.Append),
        CommandKind.Increment => new(KeyEvent.IncrBy),
        CommandKind.Expire => new(command.Lifetime.Kind == LifetimeKind.None ? KeyEvent.Persist : KeyEvent.Expire),
        CommandKind.Copy => new(KeyEvent.CopyTo),
        CommandKind.Rename => new(KeyDatabase.Of(command.Key) == KeyDatabase.Of(command.End) ? KeyEvent.RenameTo : KeyEvent.MoveTo),
        CommandKind.Call =>
            new(CallBody.FunctionOf(command.Value).Event() is var declared and not KeyEvent.Varies ? declared : KeyEvent.None),
        _ => default,
    };

    private static KeyEvent DeletionOf(KeyEvent declared) => declared switch
    {
        KeyEvent.RenameTo => KeyEvent.RenameFrom,
        KeyEvent.MoveTo => KeyEvent.MoveFrom,
        _ => KeyEvent.Del,
    };

    private void Await(ReadOnlySpan<byte> key, int operations)
    {
        _key.ResetWrittenCount();
        _key.Write(key);
        _describedOperations = operations;
    }

    // Lists an event, together with the next one if both fit into a cause. Returns the events that remain.
    private ReadOnlySpan<KeyEvent> AddPaired(KeyEvent first, ReadOnlySpan<KeyEvent> next)
    {
        bool isPair = !next.IsEmpty && ChangeCause.CanPair(first, next[0]);
        AddListed(new ChangeCause(first, isPair ? next[0] : default));
        return isPair ? next[1..] : next;
    }

    private void AddListed(ChangeCause cause)
    {
        cause.Write(_listed.GetSpan(ChangeCause.Size));
        _listed.Advance(ChangeCause.Size);
    }

    private void SetFirstPrior(PriorValue prior) =>
        ChangeCause.Read(_listed.WrittenSpan).After(prior).Write(MemoryMarshal.AsMemory(_listed.WrittenMemory).Span);

    private void ClearListed()
    {
        _listed = _listed.Capacity > MaxKeptBytes ? new ArrayBufferWriter<byte>() : _listed;
        _listed.ResetWrittenCount();
        _finalEdit = null;
    }
}
