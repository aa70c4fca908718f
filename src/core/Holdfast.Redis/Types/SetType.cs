using Holdfast.Api;

namespace Holdfast.Redis;

internal sealed class SetType : ElementType
{
    public SetType()
        : base(KeyType.Set) => (LengthCommand, EventClass) = ("SCARD", 's');

    public override ReadOnlySpan<byte> WrongTypeText => "the key holds a set; read it with SMEMBERS or SSCAN"u8;

    internal override RdbType[] RdbTypes { get; } = [RdbType.Set, RdbType.IntegerSet, RdbType.SetListPack];

    public override KeyEvent? InferEvent(in EditItem edit) =>
        edit.Step switch { EditStep.Put => KeyEvent.SAdd, EditStep.Take => KeyEvent.SRem, _ => null };

    public override bool TryAddCommands(in EditItem edit, CommandSequence commands) =>
        edit.Step is EditStep.Put or EditStep.Take && commands.Extend(edit.Step == EditStep.Put ? "SADD" : "SREM", edit.Name.ToArray());
}
