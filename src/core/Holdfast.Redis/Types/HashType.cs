using Holdfast.Api;

namespace Holdfast.Redis;

internal sealed class HashType : ElementType
{
    public HashType()
        : base(KeyType.Hash) => (LengthCommand, EventClass, HasValues) = ("HLEN", 'h', true);

    public override ReadOnlySpan<byte> WrongTypeText => "the key holds a hash; read it with HGETALL or HSCAN"u8;

    internal override RdbType[] RdbTypes { get; } =
    [
        RdbType.Hash, RdbType.HashZipMap, RdbType.HashZipList, RdbType.HashListPack, RdbType.HashOfFieldsThatExpire,
        RdbType.HashListPackOfFieldsThatExpire, RdbType.EarlyHashOfFieldsThatExpire, RdbType.EarlyHashListPackOfFieldsThatExpire,
        RdbType.ValkeyHashOfFieldsThatExpire, RdbType.CompactHashListPack, RdbType.TemplateHashListPack, RdbType.CompactHash,
        RdbType.TemplateHash,
    ];

    public override KeyEvent? InferEvent(in EditItem edit) =>
        edit.Step switch { EditStep.Put => KeyEvent.HSet, EditStep.Take or EditStep.Expire => KeyEvent.HDel, _ => null };

    public override bool TryAddCommands(in EditItem edit, CommandSequence commands) => edit.Step switch
    {
        EditStep.Put or EditStep.Persist => commands.Extend("HSET", edit.Name.ToArray(), edit.Value.ToArray()),
        EditStep.Take or EditStep.Expire => commands.Extend("HDEL", edit.Name.ToArray()),
        EditStep.Deadline => AddDeadline(edit, commands),
        _ => false,
    };

    internal override RdbType RdbTypeOf(bool isNewer) => isNewer ? RdbType.HashOfFieldsThatExpire : RdbType.Hash;

    internal override bool NeedsNewerRdbType(ReadOnlySpan<byte> log) => EditLog.HasFieldExpiry(log);

    private static bool AddDeadline(in EditItem edit, CommandSequence commands)
    {
        // If the copy lags, the field may already have expired there under its previous deadline.
        if (edit.Cause == DeadlineCause.Changed)
        {
            commands.Extend("HSET", edit.Name.ToArray(), edit.Value.ToArray());
        }

        return commands.Add("HPEXPIREAT", (long)edit.DeadlineMs, "FIELDS", 1, edit.Name.ToArray());
    }
}
