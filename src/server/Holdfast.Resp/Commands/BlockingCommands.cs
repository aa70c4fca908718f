using System.Numerics;
using System.Text;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Resp.Blocking;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The commands that take elements and wait where there are none. In a transaction or script they take what there is.</summary>
internal static class BlockingCommands
{
    /// <summary>BLPOP key... timeout.</summary>
    public static void BLPop(RespSession session, in RespCommand command) => PopOne(session, command, Function.LMPop, "LEFT"u8, KeyType.List);

    /// <summary>BRPOP key... timeout.</summary>
    public static void BRPop(RespSession session, in RespCommand command) => PopOne(session, command, Function.LMPop, "RIGHT"u8, KeyType.List);

    /// <summary>BZPOPMIN key... timeout.</summary>
    public static void BZPopMin(RespSession session, in RespCommand command) => PopOne(session, command, Function.ZMPop, "MIN"u8, KeyType.SortedSet);

    /// <summary>BZPOPMAX key... timeout.</summary>
    public static void BZPopMax(RespSession session, in RespCommand command) => PopOne(session, command, Function.ZMPop, "MAX"u8, KeyType.SortedSet);

    /// <summary>BLMPOP timeout numkeys key... LEFT|RIGHT [COUNT count].</summary>
    public static void BLMPop(RespSession session, in RespCommand command) => PopMany(session, command, Function.LMPop, KeyType.List);

    /// <summary>BZMPOP timeout numkeys key... MIN|MAX [COUNT count].</summary>
    public static void BZMPop(RespSession session, in RespCommand command) => PopMany(session, command, Function.ZMPop, KeyType.SortedSet);

    /// <summary>BRPOPLPUSH source destination timeout.</summary>
    public static void BRPopLPush(RespSession session, in RespCommand command) =>
        Block(session, command[3], new(ReplyShape.Result, KeyType.List, ListCommands.RightToLeft(command), WaitsFor: 1));

    /// <summary>BLMOVE source destination LEFT|RIGHT LEFT|RIGHT timeout.</summary>
    public static void BLMove(RespSession session, in RespCommand command)
    {
        CallArguments call = new(Function.LMove, [command[1].ToArray(), command[2].ToArray()], [command[3].ToArray(), command[4].ToArray()]);
        if (IsEnd(command[3], KeyType.List) && IsEnd(command[4], KeyType.List))
        {
            Block(session, command[5], new(ReplyShape.Result, KeyType.List, call, WaitsFor: 1));
        }
        else
        {
            session.Ask(ReplyShape.Result, call.ToRequest());
        }
    }

    private static void PopOne(RespSession session, in RespCommand command, Function function, ReadOnlySpan<byte> end, KeyType type)
    {
        byte[][] keys = command.Copy(1, command.Count - 1);
        Block(session, command[command.Count - 1], new(ReplyShape.Popped, type, new CallArguments(function, keys, [end.ToArray()]), keys.Length));
    }

    private static void PopMany(RespSession session, in RespCommand command, Function function, KeyType type)
    {
        CommandSpec spec = session.Server.Commands.Find(command)!;
        if (CountedKeyErrors.Find(spec, command) is { } error)
        {
            session.Writer.Error(error);
            return;
        }

        KeyArguments keys = spec.Keys.In(command);
        int end = keys.First + keys.Count;
        CallArguments call = new(function, command.Copy(keys.First, end), command.Copy(end, command.Count));
        bool isWell = IsEnd(command[end], type) && (command.Count == end + 1
            || (command.Count == end + 3 && Ascii.EqualsIgnoreCase(command[end + 1], "count"u8) && IntegerText.TryParse(command[end + 2], out long count) && count > 0));
        if (isWell)
        {
            Block(session, command[1], new(ReplyShape.Taken, type, call, keys.Count));
        }
        else
        {
            // The function says what is wrong, and nobody is to wait for that.
            session.Ask(ReplyShape.Taken, call.ToRequest());
        }
    }

    private static void Block(RespSession session, ReadOnlySpan<byte> timeout, AwaitedPop pop)
    {
        if (!TryReadTimeout(session, timeout, out long milliseconds))
        {
            return;
        }

        if (session.QueuingInto is not null || session.IsOfScript)
        {
            session.Ask(pop.Shape, pop.Call.ToRequest());
        }
        else
        {
            session.Block(pop, milliseconds);
        }
    }

    private static bool IsEnd(ReadOnlySpan<byte> word, KeyType type) => type == KeyType.List
        ? Ascii.EqualsIgnoreCase(word, "left"u8) || Ascii.EqualsIgnoreCase(word, "right"u8)
        : Ascii.EqualsIgnoreCase(word, "min"u8) || Ascii.EqualsIgnoreCase(word, "max"u8);

    /// <summary>Reads a time in seconds, 0 standing for any; answers one that is none.</summary>
    private static bool TryReadTimeout(RespSession session, ReadOnlySpan<byte> text, out long milliseconds)
    {
        milliseconds = 0;
        BigInteger? timeoutMs = IntegerText.TryParse(text, out long whole) ? (BigInteger)whole * 1_000
            : LongDouble.TryParse(text, isLegacy: false, out LongDouble seconds) ? seconds.CeilingOfProduct(1_000)
            : null;
        string? error = timeoutMs is null ? "ERR timeout is not a float or out of range"
            : timeoutMs < 0 ? "ERR timeout is negative"
            : timeoutMs > long.MaxValue - (session.Server.Clock.UnixTimeMicroseconds / 1_000) ? "ERR timeout is out of range"
            : null;
        if (error is null)
        {
            milliseconds = (long)timeoutMs!.Value;
            return true;
        }

        session.Writer.Error(error);
        return false;
    }
}
