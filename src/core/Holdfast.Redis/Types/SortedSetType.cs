using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Redis;

public sealed class SortedSetType : ElementType
{
    internal SortedSetType()
        : base(KeyType.SortedSet) => (LengthCommand, EventClass, HasValues, HasScores) = ("ZCARD", 'z', true, true);

    public override ReadOnlySpan<byte> WrongTypeText => "the key holds a sorted set; read it with ZRANGE"u8;

    internal override RdbType[] RdbTypes { get; } =
        [RdbType.SortedSet, RdbType.SortedSetOfDigits, RdbType.SortedSetZipList, RdbType.SortedSetListPack];

    /// <summary>The score of a step, in the form that ZADD reads.</summary>
    public static string ScoreOf(ReadOnlySpan<byte> value) =>
        Encoding.ASCII.GetString(RedisDouble.Format(BinaryPrimitives.ReadDoubleLittleEndian(value), stackalloc byte[RedisDouble.MaxBytes]));

    public override KeyEvent? InferEvent(in EditItem edit) =>
        edit.Step switch { EditStep.Put => KeyEvent.ZAdd, EditStep.Take or EditStep.Remove => KeyEvent.ZRem, _ => null };

    public override bool TryAddCommands(in EditItem edit, CommandSequence commands) => edit.Step switch
    {
        EditStep.Put => commands.Extend("ZADD", ScoreOf(edit.Value), edit.Name.ToArray()),
        EditStep.Take => commands.Extend("ZREM", edit.Name.ToArray()),
        EditStep.Remove => commands.Add("ZREMRANGEBYRANK", edit.Index, edit.Index + edit.Count - 1),
        _ => false,
    };
}
