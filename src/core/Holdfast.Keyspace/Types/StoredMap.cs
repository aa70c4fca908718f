using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>A type that is a map from names to values, edited by <see cref="EditStep.Put"/> and <see cref="EditStep.Take"/>.</summary>
internal abstract class StoredMap<TEdit>(KeyType number) : StoredType<TEdit>(number)
    where TEdit : MapEdit, new()
{
    public override ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> value)
    {
        MapEdit.Split(item, out ReadOnlySpan<byte> name, out value);
        return name;
    }

    public override bool IsValid(in EditItem step, long count, in CallContext call) => step.Step is EditStep.Put or EditStep.Take;

    public override void Fill(ReadOnlySpan<byte> log, ref EditReader reader, CollectionEdit edit)
    {
        using TreeAppender appender = edit.AppendTo(edit.Items);
        for (EditReader ahead = reader; ahead.TryRead(out EditItem item) && item.Step == EditStep.Put; reader = ahead)
        {
            edit.Meter.Add(WorkMeter.TreeSteps);
            ((MapEdit)edit).PutInRun(item.Name, item.Value, appender);
        }
    }

    protected override void Replay(in EditItem step, TEdit edit) =>
        _ = step.Step == EditStep.Put ? edit.Put(step.Name, step.Value) : step.Step == EditStep.Take && edit.Remove(step.Name);
}
