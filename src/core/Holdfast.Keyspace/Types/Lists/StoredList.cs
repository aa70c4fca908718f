using Holdfast.Api;

namespace Holdfast.Keyspace;

internal sealed class StoredList() : StoredType<ListEdit>(KeyType.List)
{
    public override FunctionImplementation[] Functions => [.. ListFunctions.All, .. ListSearch.All];

    public override EditStep BuildStep => EditStep.Insert;

    public override ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> value)
    {
        value = item;
        return default;
    }

    public override ReadOnlySpan<byte> EncodingOf(Record record, ReplayRules rules) => "quicklist"u8;

    public override bool IsValid(in EditItem step, long count, in CallContext call) => step.Index >= 0 && step.Step switch
    {
        EditStep.Insert or EditStep.Resume => step.Index <= count,
        EditStep.Set => step.Index < count,
        EditStep.Remove => step.Count >= 0 && step.Index + step.Count <= count,
        _ => false,
    };

    protected override void Replay(in EditItem step, ListEdit edit)
    {
        if (step.Step == EditStep.Insert)
        {
            edit.Insert(step.Index, step.Value);
        }
        else if (step.Step == EditStep.Set)
        {
            edit.Set(step.Index, step.Value);
        }
        else if (step.Step is EditStep.Remove or EditStep.Resume)
        {
            edit.RemoveRange(step.Index, step.Step == EditStep.Remove ? step.Count : edit.Count - step.Index);
        }
    }
}
