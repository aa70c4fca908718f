using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>How a partition stores a collection type, and the type's functions (docs/internals/adding-a-type.md).</summary>
internal abstract class StoredType(KeyType number)
{
    public KeyType Number => number;

    public abstract FunctionImplementation[] Functions { get; }

    /// <summary>Whether a short value may lie in its record instead of a tree.</summary>
    public virtual bool MayBeSmall => true;

    /// <summary>The step that adds an item in a log that builds a value.</summary>
    public virtual EditStep BuildStep => EditStep.Put;

    /// <summary>Takes an edit for the type from a pool.</summary>
    public abstract CollectionEdit Take(EditPool edits);

    /// <summary>Opens a key's value, or an empty replacement. Null if the key has another type and is not to be replaced.</summary>
    public abstract CollectionEdit? Open(in CallContext call, in CallKey key, bool isNew);

    /// <summary>The name in a stored item, and its value.</summary>
    public abstract ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> value);

    /// <summary>The value of an item as a log has it, if <see cref="Split"/> doesn't return that. The buffer has eight bytes.</summary>
    public virtual ReadOnlySpan<byte> ValueInLog(ReadOnlySpan<byte> item, ReadOnlySpan<byte> value, Span<byte> buffer) => value;

    /// <summary>If an item belongs to an index that follows from the other items, the end of that index. Logs omit such items.</summary>
    public virtual long? EndOfDerived(Record record, ReadOnlySpan<byte> name) => null;

    /// <summary>The number of elements that clients see at a group time.</summary>
    public virtual long LengthOf(Record record, ulong timeMs) => CollectionItems.CountOf(record);

    /// <summary>The result of OBJECT ENCODING. The default is what Redis returns for the type of a module.</summary>
    public virtual ReadOnlySpan<byte> EncodingOf(Record record, ReplayRules rules) => "raw"u8;

    /// <summary>Whether a step from a client's log can be applied to a value of <paramref name="count"/> elements.</summary>
    public abstract bool IsValid(in EditItem step, long count, in CallContext call);

    /// <summary>The work of <see cref="IsValid"/>, if it reads a step's value.</summary>
    public virtual int StepsToCheck(in EditItem step) => 0;

    /// <summary>The size of what a sound log builds, if the limit for values applies to the type.</summary>
    public virtual long? ValueBytesOf(ReadOnlySpan<byte> log) => null;

    /// <summary>Applies a valid step, and ignores <see cref="EditStep.Clear"/>.</summary>
    public abstract void Apply(in EditItem step, CollectionEdit edit);

    /// <summary>May build a new value in bulk from the puts at the reader, and move the reader past them.</summary>
    public virtual void Fill(ReadOnlySpan<byte> log, ref EditReader reader, CollectionEdit edit)
    {
    }
}

/// <summary>A type whose values functions change through a <typeparamref name="TEdit"/>.</summary>
internal abstract class StoredType<TEdit>(KeyType number) : StoredType(number)
    where TEdit : CollectionEdit, new()
{
    public override CollectionEdit Take(EditPool edits) => edits.Take<TEdit>();

    public override CollectionEdit? Open(in CallContext call, in CallKey key, bool isNew) =>
        isNew ? call.Replace<TEdit>(key, Number) : call.TryOpen(key, Number, out TEdit edit) ? edit : null;

    public override void Apply(in EditItem step, CollectionEdit edit) => Replay(step, (TEdit)edit);

    /// <inheritdoc cref="StoredType.Apply"/>
    protected abstract void Replay(in EditItem step, TEdit edit);
}
