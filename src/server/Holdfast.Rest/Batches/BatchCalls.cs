using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Batches;

/// <summary>Several operations as one change. Thread-safe.</summary>
internal sealed class BatchCalls(IRequestGate gate, GateCallPool calls)
{
    private const string Place = "ops";

    /// <summary><c>POST /v1/batch</c>: all or nothing. Answers and returns null, or returns why not.</summary>
    public async ValueTask<Problem?> BatchAsync(RestCall call)
    {
        if (WriteCallOptions.ReadOfManyKeys(call, out WriteCallOptions options) is { } refusal)
        {
            return refusal;
        }

        (Problem? malformed, BatchBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.BatchBody);
        if (body is null)
        {
            return malformed;
        }

        if (ReadOperations(body, out BatchOperation[] operations, out BatchBuilder batch) is { } invalid)
        {
            return invalid;
        }

        using GateCall gateCall = calls.Rent(call);
        await AskAsync(gateCall, batch, operations[0].Key, options, call.Aborted);
        call.NameServer(gateCall);
        if (gateCall.Reply.Fault != FaultCode.None)
        {
            return Failed(gateCall.Reply);
        }

        call.Response.ContentType = Answers.Json;
        await call.Response.WriteBytesAsync(BatchAnswer.Of(operations, gateCall.Reply));
        return null;
    }

    private static ValueTask AskAsync(GateCall gateCall, BatchBuilder batch, byte[] key, WriteCallOptions options, CancellationToken cancellation)
    {
        Request request = batch.ToRequest(key);
        options.Mark(ref request);
        return gateCall.SendAsync(request, cancellation);
    }

    private Problem? ReadOperations(BatchBody body, out BatchOperation[] operations, out BatchBuilder batch)
    {
        operations = new BatchOperation[body.Ops.Count];
        batch = new BatchBuilder();
        if (operations.Length == 0)
        {
            return Problem.Of(FaultCode.BadRequest, "'ops' must contain at least one operation.");
        }

        for (int i = 0; i < operations.Length; i++)
        {
            if (BatchOperation.Read(body.Ops[i], gate.MaxValueBytes, out operations[i]) is { } problem)
            {
                return problem.At(Place, i);
            }

            batch.Add(operations[i].ToRequest());
        }

        return null;
    }

    /// <summary>The store numbers the operation that failed a batch; other failures are of the batch as a whole.</summary>
    private static Problem Failed(in Reply reply) =>
        FaultTable.FailedOperation(reply.Fault, reply.Flags, reply.Number) is { } index ? Problem.Of(reply.ToFault()).At(Place, index) : Problem.Of(reply.ToFault());
}
