using Holdfast.Api;

namespace Holdfast.Keyspace;

internal sealed class StoredHash() : StoredMap<HashEdit>(KeyType.Hash)
{
    public override FunctionImplementation[] Functions => [.. HashFunctions.All, .. FieldExpiryFunctions.All];

    public override long LengthOf(Record record, ulong timeMs) =>
        CollectionItems.CountOf(record) - (record.HasDueFields(timeMs) ? FieldDeadlines.Of(record).CountDue(timeMs) : 0);

    public override ReadOnlySpan<byte> EncodingOf(Record record, ReplayRules rules) =>
        !CollectionItems.FitListpack(record, rules.HasLongerOrderedHashes ? 512 : 128) ? "hashtable"u8
        : record.HasFieldDeadlines ? "listpackex"u8 : "listpack"u8;

    public override bool IsValid(in EditItem step, long count, in CallContext call) => step.Step switch
    {
        EditStep.Deadline => call.Rules.HasFieldExpiry && step is { Index: > 0, Count: >= 0 and <= (long)DeadlineCause.Kept },
        EditStep.Persist or EditStep.Expire => call.Rules.HasFieldExpiry,
        _ => base.IsValid(step, count, call),
    };

    protected override void Replay(in EditItem step, HashEdit edit)
    {
        if (step.Step is EditStep.Take or EditStep.Deadline or EditStep.Persist or EditStep.Expire)
        {
            edit.Replay(step);
        }
        else
        {
            base.Replay(step, edit);
        }
    }
}
