using Holdfast.Api;

namespace Holdfast.Keyspace;

internal sealed class StoredSpace() : StoredType<SpaceEdit>(KeyType.Space)
{
    public override FunctionImplementation[] Functions =>
        [.. SpaceKeyFunctions.All, .. SpaceLeaseFunctions.All, SpaceAdvance.Implementation, .. SpaceAdminFunctions.All, .. SpaceAlarms.All];

    public override bool MayBeSmall => false;

    public override ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> value)
    {
        value = item[SpaceItems.NameSizeOf(item)..];
        return item[..^value.Length];
    }

    public override long? EndOfDerived(Record record, ReadOnlySpan<byte> name) =>
        SpaceItems.IsDerived(name) ? SpaceView.Of(record).AllOf(SpacePart.Version).Start
        : SpaceNotes.IsNote(name) ? SpaceView.Of(record).AllOf(SpacePart.Lease).Start
        : null;

    public override bool IsValid(in EditItem step, long count, in CallContext call) =>
        step.Step is EditStep.Add or EditStep.Put or EditStep.Take or EditStep.Trim && SpaceLog.IsValid(step);

    protected override void Replay(in EditItem step, SpaceEdit edit)
    {
        if (!step.Name.IsEmpty)
        {
            SpaceLog.Apply(step, edit);
        }
    }
}
