using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>
/// Executes a command on several keys as requests on single keys, so that a large key can stay at its leader. A move takes the steps of its
/// definition (<see cref="DraftMoveSteps"/>). The other commands run themselves, on one key at a time. Nothing can be undone, so the keys
/// are checked first.
/// </summary>
internal static class SplitCalls
{
    /// <summary>False if the operation is none of those.</summary>
    public static bool TryExecute(Workspace workspace, scoped in Request operation, int resultLimit, out Reply reply)
    {
        reply = default;
        Function function = KeyRoles.FunctionOf(operation);
        if (function is not (Function.LMove or Function.SMove or Function.LMPop or Function.ZMPop
            or Function.XRead or Function.XReadGroup or Function.JsonMGet or Function.JsonMSet))
        {
            return false;
        }

        (byte[][] keys, byte[][] others) = KeyContent.ArgumentsOf(operation.Value);
        switch (function, keys, others)
        {
            case (Function.LMove, [var source, var destination], [var from, var to]):
                reply = new DraftMoveSteps(workspace, source, destination).MoveElement(from, to);
                return true;
            case (Function.SMove, [var source, var destination], [var member]):
                reply = new DraftMoveSteps(workspace, source, destination).MoveMember(member);
                return true;
            case (Function.LMPop or Function.ZMPop, _, _):
                reply = workspace.Call(function, [Array.Find(keys, key => workspace.Measure(key).Type is not null) ?? keys[0], .. others]);
                return true;
            case (Function.XRead or Function.XReadGroup, _, _) when others.Length == keys.Length + (function == Function.XRead ? 2 : 4):
                reply = ReadStreams(workspace, function, keys, options: others[..^keys.Length], ids: others[^keys.Length..], resultLimit);
                return true;
            case (Function.JsonMGet, _, [var path]):
                reply = DocumentCalls.Get(workspace, keys, path, resultLimit);
                return true;
            case (Function.JsonMSet, _, _):
                reply = DocumentCalls.Set(workspace, keys, others);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Stops the script if a later step has failed, because half an operation must never be committed.</summary>
    public static void Complete(Workspace workspace, in Reply addition) =>
        workspace.Problem ??= addition.Fault == FaultCode.None || workspace.HasMisses
            ? null
            : Encoding.UTF8.GetString(addition.Payload);

    /// <summary>The reply to one part of a read, or a refusal if it doesn't fit after the earlier parts.</summary>
    public static Reply WithinLimit(Workspace workspace, Reply part, long earlierBytes, int resultLimit) =>
        earlierBytes + part.Payload.Length <= (resultLimit > 0 ? resultLimit : workspace.MaxReplyBytes) ? part : new Reply
        {
            Fault = FaultCode.InvalidArgument,
            Outcome = Outcome.NotApplied,
            Payload = resultLimit > 0 ? StoredErrors.ResultOverBudget(resultLimit) : StoredErrors.ResultTooLong,
        };

    /// <summary>The first node of a step's result; none if the step has failed.</summary>
    public static ResultNode ResultOf(Reply reply) =>
        reply.Fault == FaultCode.None && new ResultReader(reply.Payload).TryRead(out ResultNode node) ? node : default;

    private static Reply ReadStreams(Workspace workspace, Function function, byte[][] keys, byte[][] options, byte[][] ids, int resultLimit)
    {
        // The peeks, and reads without a group, continue after errors. It may be a guess, and one run should record them all.
        bool hasGroup = function == Function.XReadGroup;
        byte[]? error = null;
        FaultCode fault = FaultCode.None;
        for (int i = 0; i < keys.Length && hasGroup; i++)
        {
            NoteError(workspace.Call(Function.XPeek, keys[i], ids[i], options[0]));
        }

        var streams = new ArrayBufferWriter<byte>();
        int count = 0;
        for (int i = 0; i < keys.Length && (error is null || !hasGroup); i++)
        {
            Reply read = workspace.Call(function, [keys[i], .. options, ids[i]]);
            read = WithinLimit(workspace, read, streams.WrittenCount, resultLimit);
            if (LimitErrors.IsLimit(read.Fault, read.Payload))
            {
                // A limit ends the run, so the earlier deliveries are never committed.
                return read;
            }

            NoteError(read);
            if (hasGroup && i > 0)
            {
                Complete(workspace, read);
            }

            if (ResultOf(read).Kind == ResultKind.Array)
            {
                streams.Write(read.Payload[ResultWriter.HeadBytes..]);
                count++;
            }
        }

        if (error is not null)
        {
            return new Reply { Fault = fault, Outcome = Outcome.NotApplied, Payload = error };
        }

        var result = new ArrayBufferWriter<byte>();
        if (count == 0)
        {
            new ResultWriter(result).NullArray();
        }
        else
        {
            new ResultWriter(result).Array(count);
            result.Write(streams.WrittenSpan);
        }

        return new Reply { Payload = result.WrittenSpan };

        void NoteError(in Reply reply)
        {
            if (error is null && reply.Fault != FaultCode.None)
            {
                (fault, error) = (reply.Fault, reply.Payload.ToArray());
            }
        }
    }
}
