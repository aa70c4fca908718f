using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Cluster;

/// <summary>Puts partitions elsewhere. Thread-safe.</summary>
internal sealed class PlacementCalls(IRequestGate gate, GateCallPool calls)
{
    private const int PartitionSegment = 4;

    /// <summary><c>POST /v1/cluster/partitions/ID/move?from=NODE&amp;to=NODE</c>: accepted once it is on record; <c>GET /v1/cluster/partitions</c> shows how far it is.</summary>
    public ValueTask<Problem?> MoveAsync(RestCall call) =>
        call.Query.Check("from", "to") is { } unknown ? new(unknown)
        : !TryRead(call, "from", out uint from) || !TryRead(call, "to", out uint to) ? new(Bad(
            "Specify the source and destination nodes, such as ?from=1&to=4."))
        : from == to ? new(Bad("'from' and 'to' must be different nodes."))
        : AskAsync(call, from, to);

    /// <summary><c>POST /v1/cluster/partitions/ID/leader?to=NODE</c>: the node leads from soon on, and whenever it can.</summary>
    public ValueTask<Problem?> LeadAsync(RestCall call) =>
        call.Query.Check("to") is { } unknown ? new(unknown)
        : !TryRead(call, "to", out uint to) ? new(Bad("Specify the node, such as ?to=2."))
        : AskAsync(call, to, to);

    private async ValueTask<Problem?> AskAsync(RestCall call, uint from, uint to)
    {
        if (!uint.TryParse(call.Target.Path.Split('/')[PartitionSegment], NumberStyles.None, CultureInfo.InvariantCulture, out uint partition) || partition >= (uint)gate.PartitionCount)
        {
            return Problem.Of(FaultCode.NotFound, "There is no such partition.");
        }

        using GateCall asked = calls.Rent(call.Login);
        await asked.SendAsync(
            new Request { Operation = Operation.Move, Partition = new PartitionId(partition), Revision = new Revision(from), Argument = to }, call.Aborted);
        if (asked.Reply.Fault != FaultCode.None)
        {
            return Problem.Of(asked.Reply.ToFault());
        }

        call.Response.StatusCode = 202;
        call.Response.Headers.Location = "/v1/cluster/partitions";
        return null;
    }

    private static Problem Bad(string detail) => Problem.Of(FaultCode.BadRequest, detail);

    private static bool TryRead(RestCall call, string name, out uint node) =>
        uint.TryParse(call.Query.Text(name), NumberStyles.None, CultureInfo.InvariantCulture, out node);
}
