using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>
/// Executes the operations of a run that name a <see cref="RemoteKey"/>. One on a single key goes to the key's leader. One on several keys
/// is split (<see cref="SplitCalls"/>), or runs on the parts that it needs (<see cref="Projection"/>). Any other fetches the whole key.
/// </summary>
internal sealed class RemoteCalls(ScriptServices services, Workspace workspace)
{
    private int _depth;

    /// <summary>The large keys that the run has opened.</summary>
    public List<ScriptKey> Keys { get; } = [];

    /// <summary>Whether the workspace's current request is a part of an operation on a remote key.</summary>
    public bool IsExecuting => _depth > 0;

    /// <summary>Executes the operations of a batch one by one.</summary>
    public Reply ExecuteBatch(scoped in Request batch)
    {
        if (IsNamedEdit(batch.Value, out Request edit))
        {
            return Execute(edit, batch);
        }

        var items = new ArrayBufferWriter<byte>();
        bool hasChanged = false;
        ReadOnlySpan<byte> rest = batch.Value;
        for (int index = 0; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; index++)
        {
            Request single = batch;
            single.Key = operation.Key;
            single.Value = rest[..used];
            rest = rest[used..];
            Reply reply = Execute(operation, single);
            if (reply.Fault == FaultCode.None && items.WrittenCount + reply.Payload.Length > services.Options.MaxReplyBytes)
            {
                hasChanged = true;
                reply = TransactionReplies.ReplyTooLong;
            }

            if (reply.Fault != FaultCode.None)
            {
                // Only a batch that runs in one piece can be undone. A job discards all its changes anyway.
                Keys.ForEach(key => FetchWholeIf(key, hasChanged && !workspace.RunsJob));
                reply.Number = reply.Number < 0 ? reply.Number : index;
                return reply;
            }

            ReadOnlySpan<byte> item = reply.Payload;
            items.Write(item);
            hasChanged |= BatchItem.TryRead(ref item, out BatchItem result) && result.Flags.HasFlag(BatchItemFlags.Changed);
        }

        return new Reply { Number = -1, Payload = items.WrittenSpan };
    }

    /// <summary>Executes an operation. The request is either the operation itself, or a batch with only its effect.</summary>
    public Reply Execute(scoped in Request operation, scoped in Request request)
    {
        _depth++;
        Reply reply = ExecuteOnKeys(operation, request);
        _depth--;
        return reply;
    }

    // The name of an edit's event holds only within its batch, so the two stay together.
    private static bool IsNamedEdit(ReadOnlySpan<byte> operations, out Request edit)
    {
        edit = default;
        return Request.TryRead(operations, out Request notify, out int first) == OperationStatus.Done
            && KeyRoles.FunctionOf(notify) == Function.Notify
            && Request.TryRead(operations[first..], out edit, out int second) == OperationStatus.Done
            && first + second == operations.Length && KeyRoles.FunctionOf(edit) == Function.Edit && edit.Key.SequenceEqual(notify.Key);
    }

    private static bool NeedsLeader(ScriptKey key, in Request operation, in Request request)
    {
        bool isKnown = request.Operation == Operation.Measure && key is { MayBeChanged: false, Fetched.Measure: not null };
        bool needsAll = KeyRoles.FunctionOf(operation) == Function.Describe
            || (operation.Operation == Operation.Get && key.Fetched!.StringLength > 0);
        return !isKnown && !needsAll && !key.Remote!.IsAbandoned && (key.Remote.HasWritten || Workspace.NeedsContent(operation));
    }

    private static Request WithCall(Request operation, Request request, byte[] call)
    {
        operation.Value = call;
        if (request.Operation != Operation.Batch)
        {
            return operation;
        }

        var batch = new BatchBuilder();
        batch.Add(operation);
        return batch.ToRequest(request.Key, request.Flags.HasFlag(RequestFlags.Sequential));
    }

    private static Reply AsBatchReply(Reply reply, bool isSequential, bool isWrite)
    {
        if (LimitErrors.IsLimit(reply.Fault, reply.Payload))
        {
            reply.Payload = StoredErrors.Explain(reply.Payload);
            reply.Fault = FaultCode.ValueTooLarge;
            isSequential = false;
        }

        if (reply.Fault != FaultCode.None && !isSequential)
        {
            reply.Number = 0;
            return reply;
        }

        // A move or pop has changed something exactly if it returns something.
        bool hasResult = reply.Fault == FaultCode.None && new ResultReader(reply.Payload).TryRead(out ResultNode result)
            && result is not ({ Kind: ResultKind.Null or ResultKind.NullArray } or { Kind: ResultKind.Integer, Number: 0 });
        var item = new ArrayBufferWriter<byte>();
        new BatchItem
        {
            Fault = reply.Fault,
            Flags = BatchItemFlags.HasPayload | (hasResult ? BatchItemFlags.Found : BatchItemFlags.None)
                | (hasResult && isWrite ? BatchItemFlags.Changed : BatchItemFlags.None),
            Payload = reply.Fault is FaultCode.None or FaultCode.InvalidArgument ? reply.Payload : default,
        }.Write(item);
        return new Reply { Number = -1, Payload = item.WrittenSpan };
    }

    private Reply ExecuteOnKeys(scoped in Request operation, scoped in Request request)
    {
        ScriptKey[] keys = workspace.KeysOf(operation);
        if (!Array.Exists(keys, workspace.IsRemote))
        {
            return workspace.ExecuteLocally(request);
        }

        if (Array.TrueForAll(keys, key => key == keys[0]))
        {
            return NeedsLeader(keys[0], operation, request) ? Send(keys[0], operation, request) : workspace.ExecuteLocally(request);
        }

        // The steps of a move must not count as writes that only add data.
        MemoryDemand demand = workspace.Demand;
        if (SplitCalls.TryExecute(workspace, operation, services.Options.ResultLimit, out Reply split))
        {
            demand.Add(operation, addedBytes: 0);
            workspace.Demand = demand with { AddedBytes = workspace.Demand.AddedBytes, RemovedBytes = workspace.Demand.RemovedBytes };
            return request.Operation == Operation.Batch
                ? AsBatchReply(split, request.Flags.HasFlag(RequestFlags.Sequential), operation.Operation.IsWrite())
                : split;
        }

        List<ScriptKey> projected = Projection.Begin(workspace, operation, keys, out byte[]? call, out Dictionary<byte[], long>? counts);
        CallRunner calls = workspace.CreateState().Calls;
        calls.WholeCounts = counts;
        try
        {
            Reply reply = workspace.ExecuteLocally(call is null ? request : WithCall(operation, request, call));
            reply.Payload = reply.Payload.ToArray();
            projected.ForEach(workspace.EndProjection);
            return reply;
        }
        finally
        {
            calls.WholeCounts = null;
        }
    }

    private void FetchWholeIf(ScriptKey key, bool isNeeded)
    {
        if (isNeeded)
        {
            workspace.FetchContent(key);
        }
    }

    private Reply Send(ScriptKey key, scoped in Request operation, scoped in Request request)
    {
        bool isWrite = operation.Operation.IsWrite();
        if (isWrite)
        {
            // The leader reports the bytes with the script's effects.
            MemoryDemand demand = workspace.Demand;
            demand.Add(operation, addedBytes: 0);
            workspace.Demand = demand;
            workspace.MarkWritten(key);
        }

        if (key.Remote!.LongScript == workspace.ScriptNumber)
        {
            workspace.Interrupt();
        }

        Reply reply = default;
        bool hasReply = key.Remote.LongScript != workspace.ScriptNumber
            && key.Remote.TryReply(workspace.ScriptNumber, request, isWrite, out reply);
        workspace.HasMisses |= key.Remote.IsMissed;
        hasReply = hasReply || (!isWrite && workspace.Waits is { } waits && waits.TryFetchGuess(key, out reply));
        workspace.FetchMisses += hasReply ? 0 : 1;
        workspace.AddCost(reply.Payload.Length);
        hasReply = hasReply && (reply.Payload.Length < SharedArrays.MinBytes || workspace.TryPause());

        // A large key that seemed empty would be taken for the smallest source of an intersection, and fetched.
        hasReply = hasReply
            || (request.Operation == Operation.Measure && Reply.TryRead(key.Fetched!.Measure, out reply, out _) == OperationStatus.Done);

        // Without a better guess, the run continues as if the key were absent.
        return hasReply ? reply : workspace.ExecuteOnCopies(request);
    }
}
