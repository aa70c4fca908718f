using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>What writes need.</summary>
internal static class WriteNeeds
{
    /// <summary>What a write needs that was checked before; a batch what the most demanding of its operations does.</summary>
    public static WriteNeed Of(in Request request) => request.Operation switch
    {
        Operation.Batch => OfBatch(request.Value),
        Operation.Prepare or Operation.Decide => OfBatch(StepRequest.BodyOf(request).Operations),
        Operation.Effects => OfBatch(ScriptEffects.Read(request.Value).Operations),
        _ => request.Row().Needs,
    };

    /// <summary>Whether a write moves data from one key to another, or is a batch with such a write.</summary>
    public static bool MovesData(in Request request)
    {
        ReadOnlySpan<byte> rest = request.Operation == Operation.Batch ? request.Value : default;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (MovesData(operation))
            {
                return true;
            }
        }

        return request.Operation == Operation.Rename
            || (request.Operation == Operation.Call && CallBody.FunctionOf(request.Value) is Function.SMove or Function.LMove);
    }

    private static WriteNeed OfBatch(ReadOnlySpan<byte> operations)
    {
        WriteNeed most = WriteNeed.Nothing;
        while (most < WriteNeed.Value && Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done)
        {
            WriteNeed need = Of(operation);
            most = need > most ? need : most;
            operations = operations[consumed..];
        }

        return most;
    }
}
