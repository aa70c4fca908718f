using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>The commands that change several keys as one: each is a batch.</summary>
internal static class BatchCommands
{
    private const int MaxPackedArguments = 1_000;

    private static readonly CommandHandler CallMSetNx = FunctionCommands.Of(Function.MSetNx);

    /// <summary>MSET key value [key value ...].</summary>
    public static void MSet(RespSession session, in RespCommand command)
    {
        if (TakesPairs(session, command))
        {
            SendPairs(session, command, ifAbsent: false);
        }
    }

    /// <summary>MSETNX key value [key value ...]. The checks come before the puts, so that a key may be given twice.</summary>
    public static void MSetNx(RespSession session, in RespCommand command)
    {
        if (!TakesPairs(session, command))
        {
            return;
        }

        // A failed check would abort the whole transaction or pack. But only puts report the revisions that tracking needs.
        if (session.QueuingInto is not null || (session is { JoinsPack: true, Tracking: null } && command.Count <= MaxPackedArguments))
        {
            CallMSetNx(session, command);
            return;
        }

        SendPairs(session, command, ifAbsent: true);
    }

    /// <summary>RENAME key newkey.</summary>
    public static void Rename(RespSession session, in RespCommand command) =>
        Move(session, command, ReplyShape.Ok, Operation.Rename, RequestFlags.None);

    /// <summary>RENAMENX key newkey.</summary>
    public static void RenameNx(RespSession session, in RespCommand command) =>
        Move(session, command, ReplyShape.Done, Operation.Rename, RequestFlags.IfDestinationAbsent);

    /// <summary>COPY source destination [DB destination-db] [REPLACE].</summary>
    public static void Copy(RespSession session, in RespCommand command)
    {
        RequestFlags flags = RequestFlags.IfDestinationAbsent;
        for (int i = 3; i < command.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(command[i], "replace"u8))
            {
                flags = RequestFlags.None;
            }
            else if (!Ascii.EqualsIgnoreCase(command[i], "db"u8) || i + 1 == command.Count)
            {
                session.Writer.Error("ERR syntax error"u8);
                return;
            }
            else if (!ConnectionCommands.TryReadDatabase(session, command[++i], out _))
            {
                return;
            }
        }

        if (command[1].SequenceEqual(command[2]))
        {
            session.Writer.Error("ERR source and destination objects are the same"u8);
            return;
        }

        Move(session, command, ReplyShape.Copied, Operation.Copy, flags);
    }

    /// <summary>The database that COPY names for the destination; null when it names none.</summary>
    public static int? DatabaseOfCopy(in RespCommand command)
    {
        int? database = null;
        for (int i = 3; i + 1 < command.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(command[i], "db"u8) && IntegerText.TryParse(command[i + 1], out long index) && index is >= 0 and < KeyDatabase.Count)
            {
                database = (int)index;
                i++;
            }
        }

        return database;
    }

    private static void Move(RespSession session, in RespCommand command, ReplyShape shape, Operation operation, RequestFlags flags)
    {
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = operation, Flags = flags, Key = command[1], Value = command[2] });

        // Many may be moved to one key at a time: they meet where that one is, and take turns.
        session.Ask(shape, batch, command[2]);
    }

    private static bool TakesPairs(RespSession session, in RespCommand command)
    {
        if (command.Count % 2 == 1)
        {
            return true;
        }

        session.Writer.Error($"ERR wrong number of arguments for '{session.Server.Commands.Find(command)!.Name}' command");
        return false;
    }

    private static void SendPairs(RespSession session, in RespCommand command, bool ifAbsent)
    {
        for (int i = 2; i < command.Count; i += 2)
        {
            if (!StringCommands.FitsValue(session, command[i]))
            {
                return;
            }
        }

        if (PairOperations.TryEncode(command, ifAbsent, out Request batch, out int count))
        {
            session.Ask(ifAbsent ? ReplyShape.Done : ReplyShape.Ok, batch, count);
        }
        else
        {
            session.RefuseOverLimit(Transaction.TooLarge);
        }
    }
}
