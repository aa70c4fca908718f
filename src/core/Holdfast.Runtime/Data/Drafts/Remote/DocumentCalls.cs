using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>Executes JSON.MGET and JSON.MSET as requests on single keys, so that large documents stay at their leaders.</summary>
internal static class DocumentCalls
{
    /// <summary>JSON.MGET. A result limit of zero means that the node has none.</summary>
    public static Reply Get(Workspace workspace, byte[][] keys, byte[] path, int resultLimit)
    {
        var result = new ArrayBufferWriter<byte>();
        new ResultWriter(result).Array(keys.Length);
        foreach (byte[] key in keys)
        {
            Reply read = SplitCalls.WithinLimit(workspace, workspace.Call(Function.JsonMGet, key, path), result.WrittenCount, resultLimit);
            if (read.Fault != FaultCode.None || workspace.LacksKey)
            {
                return read;
            }

            result.Write(read.Payload[ResultWriter.HeadBytes..]);
        }

        return new Reply { Payload = result.WrittenSpan };
    }

    /// <summary>JSON.MSET. Nothing can be undone, so each key's changes are tried before any is made.</summary>
    public static Reply Set(Workspace workspace, byte[][] keys, byte[][] pathsAndValues)
    {
        if (pathsAndValues.Length != 2 * keys.Length)
        {
            return Refusal("wrong number of arguments for 'json.mset' command"u8);
        }

        ILookup<byte[], byte[]> byKey = Enumerable.Range(0, pathsAndValues.Length)
            .ToLookup(i => keys[i / 2], i => pathsAndValues[i], BytesComparer.Instance);
        Reply failure = default;
        foreach (IGrouping<byte[], byte[]> changes in byKey)
        {
            // The whole command checks all types first.
            Reply trial = SetKey(workspace, changes, [DocumentType.TrialMarker.ToArray()]);
            failure = failure.Fault == FaultCode.None || trial.Fault == FaultCode.WrongType ? trial : failure;
        }

        // After a miss, a failure is only a guess. That run is discarded, and should record the writes too.
        if (failure.Fault != FaultCode.None && !workspace.HasMisses)
        {
            return failure;
        }

        foreach (IGrouping<byte[], byte[]> changes in byKey)
        {
            SplitCalls.Complete(workspace, SetKey(workspace, changes, markers: []));
        }

        return new Reply { Payload = [(byte)ResultKind.Ok] };
    }

    private static Reply SetKey(Workspace workspace, IGrouping<byte[], byte[]> changes, byte[][] markers)
    {
        int count = changes.Count() / 2;
        byte[] body = KeyContent.CallOnKeys(Function.JsonMSet, count, [.. Enumerable.Repeat(changes.Key, count), .. markers, .. changes]);
        Reply reply = workspace.Execute(new Request { Operation = Operation.Call, Key = changes.Key, Value = body });
        reply.Payload = reply.Payload.ToArray();
        return reply;
    }

    private static Reply Refusal(ReadOnlySpan<byte> error) =>
        new() { Fault = FaultCode.InvalidArgument, Outcome = Outcome.NotApplied, Payload = error };
}
