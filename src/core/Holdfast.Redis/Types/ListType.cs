using Holdfast.Api;

namespace Holdfast.Redis;

internal sealed class ListType : ElementType
{
    public ListType()
        : base(KeyType.List) => (LengthCommand, EventClass) = ("LLEN", 'l');

    public override ReadOnlySpan<byte> WrongTypeText => "the key holds a list; read it with LRANGE"u8;

    internal override RdbType[] RdbTypes { get; } = [RdbType.List, RdbType.ListZipList, RdbType.ListOfZipLists, RdbType.ListOfListPacks];

    public override KeyEvent? InferEvent(in EditItem edit) => edit.Step switch
    {
        EditStep.Insert => edit.Index == 0 ? KeyEvent.LPush : KeyEvent.RPush,
        EditStep.Remove => edit.Index == 0 ? KeyEvent.LPop : KeyEvent.RPop,
        EditStep.Set => KeyEvent.LSet,
        _ => null,
    };

    // An insert in the middle has no command, because LINSERT needs an element that no other is equal to.
    public override bool TryAddCommands(in EditItem edit, CommandSequence commands) => edit.Step switch
    {
        EditStep.Insert when edit.Index == commands.Elements || edit.Index == 0 =>
            commands.Extend(edit.Index == commands.Elements++ ? "RPUSH" : "LPUSH", edit.Value.ToArray()),
        EditStep.Set => commands.Add("LSET", edit.Index, edit.Value.ToArray()),
        EditStep.Remove => TryRemove(edit.Index, edit.Count, commands),
        _ => false,
    };

    internal override EditItem StepOf(long index, ReadOnlySpan<byte> element, ReadOnlySpan<byte> value) =>
        new() { Step = EditStep.Insert, Index = index, Value = element };

    private static bool TryRemove(long index, long count, CommandSequence commands)
    {
        commands.Elements -= count;
        if (index == 0 || index == commands.Elements)
        {
            return index == 0 ? commands.Add("LTRIM", count, -1) : commands.Add("LTRIM", 0, index - 1);
        }

        for (long i = index; i < index + count && !commands.IsLong; i++)
        {
            commands.Add("LSET", i, commands.UniqueWord);
        }

        return commands.Add("LREM", count, commands.UniqueWord);
    }
}
