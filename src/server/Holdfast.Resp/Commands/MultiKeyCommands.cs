using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Resp.Keys;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>MGET, EXISTS, TOUCH, DEL and UNLINK. Each is one atomic request, however many keys it has (docs/adr/0057).</summary>
internal static class MultiKeyCommands
{
    /// <summary>MGET key [key ...].</summary>
    public static void MGet(RespSession session, in RespCommand command) => Run(session, command, Function.MGet, Operation.Get);

    /// <summary>TOUCH key [key ...].</summary>
    public static void Touch(RespSession session, in RespCommand command) => Run(session, command, Function.Touch, Operation.Measure);

    /// <summary>EXISTS key [key ...].</summary>
    public static void Exists(RespSession session, in RespCommand command)
    {
        if (command.Count == 2)
        {
            session.Ask(ReplyShape.Found, new Request { Operation = Operation.Measure, Key = command[1] });
        }
        else
        {
            Run(session, command, Function.Exists, Operation.Measure);
        }
    }

    /// <summary>DEL and UNLINK key [key ...].</summary>
    public static void Delete(RespSession session, in RespCommand command)
    {
        if (command.Count == 2)
        {
            session.Ask(ReplyShape.Number, new Request { Operation = Operation.Delete, Key = command[1] });
        }
        else
        {
            Run(session, command, Function.Del, Operation.Delete);
        }
    }

    private static void Run(RespSession session, in RespCommand command, Function function, Operation ofEachKey)
    {
        UseMeasure use = function == Function.Touch ? UseMeasure.Touch : UseMeasure.None;
        if (session.QueuingInto is { } transaction)
        {
            transaction.Take(function == Function.MGet ? ReplyForm.Values : ReplyForm.Count, ofEachKey, command, use);
        }
        else if (session.SplitsKeys(isWrite: function == Function.Del))
        {
            KeyScatter.Start(session, command, ofEachKey, use);
        }
        else if (function == Function.MGet)
        {
            var reply = new MultiKeyValues(command.Count - 1, session.Options.MaxGatheredBytes) { Number = session.NextNumber };
            FunctionCommands.Call(session, function, command, reply);
        }
        else if (function == Function.Del && command.Count - 1 <= Limits.MaxSmallBatchOperations)
        {
            DeleteEach(session, command);
        }
        else
        {
            var reply = new MultiKeyCount(command.Count - 1) { Number = session.NextNumber, IsWrite = function == Function.Del };
            FunctionCommands.Call(session, function, command, reply);
        }
    }

    // Only with an operation for each key does the reply say which keys were removed. Client-side caching uses that.
    private static void DeleteEach(RespSession session, in RespCommand command)
    {
        var operations = new PooledBuffer(leastBytes: 256, keptBytes: 0);
        for (int i = 1; i < command.Count && operations.Written.Length <= Limits.MaxBatchBytes; i++)
        {
            new Request { Operation = Operation.Delete, Key = command[i] }.Write(operations);
        }

        if (operations.Written.Length > Limits.MaxBatchBytes)
        {
            session.RefuseOverLimit(Transaction.TooLarge);
        }
        else
        {
            Request batch = new() { Operation = Operation.Batch, Key = command[1], Value = operations.Written };
            batch.Flags |= RequestFlags.WithoutRevisions;
            session.Ask(new MultiKeyCount(command.Count - 1) { Number = session.NextNumber, IsBatch = true, IsWrite = true }, batch);
        }

        operations.Clear();
    }
}
