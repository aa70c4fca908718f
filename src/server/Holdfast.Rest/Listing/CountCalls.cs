using System.Globalization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Listing;

/// <summary>Counts keys where they are. Thread-safe.</summary>
internal sealed class CountCalls(IRequestGate gate, GateCallPool calls)
{
    /// <summary>The parameter that makes a count of a listing.</summary>
    public const string Parameter = "count";

    /// <summary><c>GET /v1/kv?count=N</c>: how many keys a range has, up to so many.</summary>
    public async ValueTask<Problem?> CountAsync(RestCall call)
    {
        if (call.Query.Check([Parameter, .. ListingRange.Parameters, QueryParameters.KeyEncoding, .. ReadConsistency.Parameters]) is { } unknown)
        {
            return unknown;
        }

        if (!long.TryParse(call.Query.Text(Parameter), NumberStyles.None, CultureInfo.InvariantCulture, out long limit) || limit == 0)
        {
            return Problem.Of(FaultCode.BadRequest, "'count' must be a positive integer: the maximum number of keys to count.");
        }

        if (ListingRange.Read(call.Query, out ListingRange range) is { } badRange)
        {
            return badRange;
        }

        if (ReadCallOptions.Read(call, out ReadCallOptions options) is { } badOptions)
        {
            return badOptions;
        }

        if (calls.Refuse(call.Login, new Request { Operation = Operation.List, Flags = RequestFlags.KeysOnly }) is { } denial)
        {
            return Problem.Of(denial);
        }

        ListingRange readable = range.Narrow(call.Login.User, RequestCommands.ListNames);
        var count = new RangeCount(new LayoutRetry(gate, options.TimeoutMs), readable, options, call.Login, calls);
        if (await count.RunAsync(limit, call.Aborted) is { } problem)
        {
            return problem;
        }

        call.NameStaleness(count.StalenessMs);
        await call.Response.WriteJsonAsync(200, count.Found, RestJson.Default.CountBody);
        return null;
    }
}

/// <summary>The answer to a count.</summary>
/// <param name="Keys">How many keys.</param>
/// <param name="Bytes">The bytes of their values.</param>
/// <param name="Expiring">How many of them expire.</param>
/// <param name="Complete">Whether there are no more.</param>
internal readonly record struct CountBody(long Keys, long Bytes, long Expiring, bool Complete);
