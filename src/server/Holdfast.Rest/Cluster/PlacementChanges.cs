using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Cluster;

/// <summary>Asks the cluster for a change of its nodes or moves, and answers with the operation that carries it out. Thread-safe.</summary>
internal sealed class PlacementChanges(GateCallPool calls)
{
    private const int IdSegment = 4;

    /// <summary>The id of what is not on record: a plan, or a wish that had come true before.</summary>
    private const string NoId = "0";

    /// <summary>What stands for the star in a path such as <c>/v1/cluster/nodes/*/drain</c>.</summary>
    public static string IdIn(RestCall call) => call.Target.Path.Split('/')[IdSegment];

    /// <summary>202 with the operation once it is on record; 200 where there is nothing to do, and for the plan that <c>?dry_run=true</c> asks for.</summary>
    public async ValueTask<Problem?> AskAsync(RestCall call, PlacementChange change)
    {
        bool isDryRun = false;
        uint timeoutMs = 0;
        if ((call.Query.Check(change.Kind == PlacementChangeKind.RemoveNode ? ["dry_run", "replicas"] : ["dry_run"])
            ?? call.Query.ReadFlag("dry_run", out isDryRun)
            ?? CallOptions.ReadTimeout(call, out timeoutMs)) is { } malformed)
        {
            return malformed;
        }

        (Problem? refusal, OperationView? operation) = await SendAsync(call, change with { IsDryRun = isDryRun }, timeoutMs);
        if (operation is null)
        {
            return refusal;
        }

        bool isOnRecord = operation.Id != NoId;
        if (isOnRecord)
        {
            call.Response.Headers.Location = $"/v1/cluster/operations/{operation.Id}";
        }

        await call.Response.WriteJsonAsync(isOnRecord ? 202 : 200, operation, RestJson.Default.OperationView);
        return null;
    }

    /// <summary>Asks for a change, and gives the operation once it is on record; or why it isn't.</summary>
    public async ValueTask<(Problem? Refusal, OperationView? Operation)> SendAsync(RestCall call, PlacementChange change, uint timeoutMs)
    {
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        using GateCall asked = calls.Rent(call.Login);
        await asked.SendAsync(new Request { Operation = Operation.Place, Value = value, TimeoutMs = timeoutMs }, call.Aborted);
        return asked.Reply.Fault != FaultCode.None
            ? (Problem.Of(asked.Reply.ToFault()), null)
            : (null, JsonSerializer.Deserialize(asked.Reply.Payload, PlacementJson.Default.OperationView)!);
    }
}
