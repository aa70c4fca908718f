using Holdfast.Api;

namespace Holdfast.Keyspace;

internal sealed class StoredStream() : StoredType<StreamEdit>(KeyType.Stream)
{
    public override FunctionImplementation[] Functions =>
    [
        .. ClaimFunctions.All, .. DeletionFunctions.All, .. EntryFunctions.All, .. GroupFunctions.All, .. IdempotencyFunctions.All,
        .. InfoFunctions.All, .. PendingFunctions.All, .. ReadFunctions.All, .. ReleaseFunction.All,
    ];

    public override EditStep BuildStep => EditStep.Add;

    public override ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> value)
    {
        _ = StreamItem.TryRead(item, out _, out int length);
        value = item[length..];
        return item[..length];
    }

    public override long? EndOfDerived(Record record, ReadOnlySpan<byte> name) => (StreamPart)name[0] switch
    {
        StreamPart.Owned => StreamView.Of(record).AllOf(StreamPart.Owned).End,
        StreamPart.ProducedByAge => CollectionItems.CountOf(record),
        _ => null,
    };

    public override long LengthOf(Record record, ulong timeMs) => StreamView.Of(record).Length;

    public override ReadOnlySpan<byte> EncodingOf(Record record, ReplayRules rules) => "stream"u8;

    public override bool IsValid(in EditItem step, long count, in CallContext call) =>
        step.Step is EditStep.Add or EditStep.Put or EditStep.Take or EditStep.Trim
        && StreamItem.TryRead(step, out StreamItem item) && (call.Rules.HasFieldExpiry || !item.NeedsNewerRedis);

    protected override void Replay(in EditItem step, StreamEdit edit)
    {
        if (!StreamItem.TryRead(step, out StreamItem item))
        {
            return;
        }

        if (step.Step == EditStep.Trim)
        {
            edit.Trim(edit.View.Entries(StreamId.Zero, item.Id).Count);
        }
        else
        {
            _ = step.Step == EditStep.Take ? edit.Take(item) : edit.Put(item);
        }
    }
}
