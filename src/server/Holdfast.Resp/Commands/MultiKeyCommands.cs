using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Resp.Keys;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>MGET, EXISTS, TOUCH, DEL and UNLINK. Each is one atomic request, however many keys it has (docs/adr/0074).</summary>
internal static class MultiKeyCommands
{
    private static readonly CommandHandler CallJsonMGet = FunctionCommands.Of(Function.JsonMGet);

    /// <summary>JSON.MGET key [key ...] path.</summary>
    public static void JsonMGet(RespSession session, in RespCommand command)
    {
        if (session.QueuingInto is not null || !session.HasKeysOverPartitions)
        {
            CallJsonMGet(session, command);
        }
        else
        {
            Send(session, command, Function.JsonMGet);
        }
    }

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
        else
        {
            Send(session, command, function);
        }
    }

    private static void Send(RespSession session, in RespCommand command, Function function)
    {
        var operations = new PooledBuffer(leastBytes: 256, keptBytes: 0);
        if (!TrySend(session, command, function, operations))
        {
            session.RefuseOverLimit(Transaction.TooLarge);
        }

        operations.Clear();
    }

    private static bool TrySend(RespSession session, in RespCommand command, Function function, PooledBuffer operations)
    {
        int keys = command.Count - 1;

        // Only with an operation for each key does the reply say which keys were removed. Client-side caching uses that.
        bool isPerKey = function == Function.Del && keys <= Limits.MaxSmallBatchOperations;
        KeyGroups groups = isPerKey ? default : new KeyGroups(command, session.Server, sharesLast: function == Function.JsonMGet);
        if (!(isPerKey ? TryAddDeletes(command, operations) : groups.TryAddCalls(command, function, operations)))
        {
            return false;
        }

        Request request = new() { Operation = Operation.Batch, Key = command[1], Value = operations.Written };
        request.Flags |= RequestFlags.WithoutRevisions;

        // Only a sequential batch keeps the text of an operation's error, such as the mistake in a path.
        request.Flags |= function == Function.JsonMGet ? RequestFlags.Sequential : RequestFlags.None;
        bool isBatch = (isPerKey ? keys : groups.Count) > 1 || session.HasKeysOverPartitions;
        if (!isBatch)
        {
            // A call by itself is cheaper.
            _ = Request.TryRead(request.Value, out request, out _);
        }

        MultiKeyReply reply = function is Function.MGet or Function.JsonMGet
            ? new MultiKeyValues(groups, session.Options.MaxGatheredBytes) { Number = session.NextNumber, IsBatch = isBatch }
            : new MultiKeyCount(keys) { Number = session.NextNumber, IsBatch = isBatch, IsWrite = function == Function.Del };
        session.Ask(reply, request);
        return true;
    }

    private static bool TryAddDeletes(in RespCommand command, PooledBuffer operations)
    {
        for (int i = 1; i < command.Count; i++)
        {
            var delete = new Request { Operation = Operation.Delete, Key = command[i] };
            if (operations.Written.Length + delete.EncodedBytes > Limits.MaxBatchBytes)
            {
                return false;
            }

            delete.Write(operations);
        }

        return true;
    }
}
