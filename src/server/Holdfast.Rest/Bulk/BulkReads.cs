using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Bulk;

/// <summary>Reads many keys: each as a read of its own, so that no two of them need be of the same moment, or all as one state. Thread-safe.</summary>
internal sealed class BulkReads(GateCallPool calls)
{
    private const string Atomic = "atomic";

    private static readonly string[] Parameters = [.. ReadConsistency.Parameters, Atomic];

    /// <summary><c>POST /fetch</c>: the values of keys, null where there is none, in the order asked.</summary>
    public ValueTask<Problem?> FetchAsync(RestCall call) => ReadAsync(call, Operation.Get);

    /// <summary><c>POST /query</c>: whether keys are there, in the order asked.</summary>
    public ValueTask<Problem?> QueryAsync(RestCall call) => ReadAsync(call, Operation.Measure);

    private async ValueTask<Problem?> ReadAsync(RestCall call, Operation operation)
    {
        bool isAtomic = false;
        if ((call.Query.Check(Parameters) ?? call.Query.ReadFlag(Atomic, out isAtomic)) is { } invalid)
        {
            return invalid;
        }

        if (ReadCallOptions.Read(call, out ReadCallOptions options) is { } badOptions)
        {
            return badOptions;
        }

        (Problem? malformed, BoundedCollection<DataBody>? bodies) =
            await JsonBody.ReadAsync(call, RestJson.Default.BoundedCollectionDataBody);
        if (bodies is null)
        {
            return malformed;
        }

        byte[][] keys = new byte[bodies.Count][];
        for (int i = 0; i < keys.Length; i++)
        {
            if ((DataJson.ReadKey(bodies[i], out keys[i]) ?? Refuse(call, operation, keys[i])) is { } refusal)
            {
                return refusal.At("keys", i);
            }
        }

        if (isAtomic && keys.Length > 0)
        {
            return await ReadAsOneAsync(call, operation, options, bodies, keys);
        }

        using var reads = new PipelinedReads(calls, call, operation, options, keys);
        return await AnswerAsync(call, operation, bodies, reads);
    }

    /// <summary>Reads the keys as a batch, which sees no change half done.</summary>
    private async ValueTask<Problem?> ReadAsOneAsync(
        RestCall call, Operation operation, ReadCallOptions options, BoundedCollection<DataBody> bodies, byte[][] keys)
    {
        if (options.Consistency != default)
        {
            return Problem.Of(FaultCode.BadRequest,
                "'atomic=true' always reads from the leaders and can't be combined with other parameters.");
        }

        using GateCall gateCall = calls.Rent(call);
        await AskAsync(gateCall, operation, options, keys, call.Aborted);
        if (gateCall.Reply.Fault != FaultCode.None)
        {
            return Problem.Of(gateCall.Reply.ToFault());
        }

        using var output = new BulkOutput(call);
        ReadOnlyMemory<byte> items = gateCall.Payload;
        foreach (DataBody key in bodies)
        {
            items = WriteItem(output.Json, operation, key, items);
            await output.SendAsync();
        }

        await output.EndAsync();
        return null;
    }

    private static ValueTask AskAsync(GateCall gateCall, Operation operation, ReadCallOptions options, byte[][] keys, CancellationToken cancellation)
    {
        var batch = new BatchBuilder();
        foreach (byte[] key in keys)
        {
            batch.Add(new Request { Operation = operation, Key = key });
        }

        Request request = batch.ToRequest(keys[0]);
        options.Mark(ref request);
        return gateCall.SendAsync(request, cancellation);
    }

    private static ReadOnlyMemory<byte> WriteItem(Utf8JsonWriter json, Operation operation, DataBody key, ReadOnlyMemory<byte> items)
    {
        ReadOnlySpan<byte> rest = items.Span;
        bool read = BatchItem.TryRead(ref rest, out BatchItem item);
        Invariant.Require(read, "a batch that was done has an item for each operation");
        Write(json, operation, key, item.Flags.HasFlag(BatchItemFlags.Found), item.Payload);
        return items[^rest.Length..];
    }

    /// <summary>Looked at before the first read: once the answer has begun it can't say any more why it breaks off.</summary>
    private Problem? Refuse(RestCall call, Operation operation, byte[] key) =>
        calls.Refuse(call.Login, new Request { Operation = operation, Key = key }) is { } fault ? Problem.Of(fault) : null;

    /// <summary>Streams the answer. What fails before its first part was sent is a status; later, the connection is cut.</summary>
    private static async ValueTask<Problem?> AnswerAsync(
        RestCall call, Operation operation, BoundedCollection<DataBody> keys, PipelinedReads reads)
    {
        using var output = new BulkOutput(call);
        foreach (DataBody key in keys)
        {
            using GateCall read = await reads.NextAsync();
            if (read.Reply.Fault != FaultCode.None)
            {
                return output.Fail(Problem.Of(read.Reply.ToFault()));
            }

            Write(output.Json, operation, key, read.Reply.Flags.HasFlag(ReplyFlags.Found), read.Reply.Payload);
            await output.SendAsync();
        }

        await output.EndAsync();
        return null;
    }

    private static void Write(Utf8JsonWriter json, Operation operation, DataBody key, bool found, ReadOnlySpan<byte> value)
    {
        json.WriteStartObject();
        DataJson.Write(json, "key", key);
        if (operation == Operation.Measure)
        {
            json.WriteBoolean("value"u8, found);
        }
        else if (found)
        {
            DataJson.Write(json, "value", value);
        }
        else
        {
            json.WriteNull("value"u8);
        }

        json.WriteEndObject();
    }
}
