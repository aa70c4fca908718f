using Holdfast.Api;
using Holdfast.Backup.Deleting;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Conditions;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Clearing;

/// <summary>Deletes ranges over all partitions. Thread-safe.</summary>
internal sealed class ClearCalls(IRequestGate gate, GateCallPool calls, DeletionGate deletions)
{
    /// <summary>
    /// <c>DELETE /v1/kv?prefix=P</c> or <c>?all=true</c>: deletes what matched at its start, in all partitions side by side. The
    /// client's deadline holds for each step. The whole takes as long as there is to delete, and stops when the client goes.
    /// </summary>
    public async ValueTask<Problem?> ClearAsync(RestCall call)
    {
        if (ReadPrefix(call, out byte[] prefix) is { } refusal)
        {
            return refusal;
        }

        if (WriteCallOptions.Read(call, out WriteCallOptions options, inSteps: true) is { } badOptions)
        {
            return badOptions;
        }

        // Before the wait, which makes a restore point.
        var request = new Request { Operation = Operation.Clear, Key = prefix, Value = KeyRange.EndOfPrefix(prefix) };
        if (calls.Refuse(call.Login, request) is { } denial)
        {
            return Problem.Of(denial);
        }

        if (!await deletions.WaitAsync(PlannedDeletion.OfPrefix(prefix), options.TimeoutMs).WaitAsync(call.Aborted))
        {
            return Problem.Of(new Fault(FaultCode.Overloaded, Outcome.NotApplied, DeletionGate.TimeoutDetail));
        }

        var clear = new Clear(call.Login, prefix, options, calls, new LayoutRetry(gate, options.TimeoutMs));
        if (await clear.RunAsync(call.Aborted) is { } problem)
        {
            return problem;
        }

        await call.Response.WriteJsonAsync(200, new ClearBody(clear.Deleted), RestJson.Default.ClearBody);
        return null;
    }

    /// <summary>Reads what to delete. An empty prefix is refused: deleting everything takes a word of its own.</summary>
    private static Problem? ReadPrefix(RestCall call, out byte[] prefix)
    {
        prefix = call.Query.BytesOrEmpty("prefix");
        if (call.Query.Check("prefix", QueryParameters.KeyEncoding, "all") is { } unknown)
        {
            return unknown;
        }

        if (WriteCondition.Read(call, out WriteCondition condition) is { } badCondition)
        {
            return badCondition;
        }

        if (call.Query.ReadFlag("all", out bool all) is { } badFlag)
        {
            return badFlag;
        }

        if (all == (prefix.Length > 0) || (all && call.Query.Has("prefix")) || condition != default)
        {
            return Problem.Of(FaultCode.BadRequest,
                "To delete multiple keys, specify either a non-empty ?prefix= or ?all=true, and omit If-Match and If-None-Match.");
        }

        return prefix.Length > Limits.MaxKeyBytes
            ? Problem.Of(FaultCode.KeyTooLarge, $"A prefix must have at most {Limits.MaxKeyBytes} bytes.")
            : null;
    }
}
