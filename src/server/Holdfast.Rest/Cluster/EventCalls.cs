using System.Globalization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.Cluster;

/// <summary>Shows what happened in the cluster. Thread-safe.</summary>
internal sealed class EventCalls(IClusterViewSource source)
{
    private const int UsualLimit = 100;
    private const int MostLimit = 1_000;

    /// <summary><c>GET /v1/events</c>: the newest first. Who may not see events of access gets the others.</summary>
    public async ValueTask<Problem?> ListAsync(RestCall call)
    {
        int limit = UsualLimit;
        ulong before = ulong.MaxValue;
        EventKind kind = default;
        if (call.Query.Check("limit", "before", "kind") is { } unknown)
        {
            return unknown;
        }

        if (call.Query.Text("limit") is { } most && (!int.TryParse(most, NumberStyles.None, CultureInfo.InvariantCulture, out limit) || limit is < 1 or > MostLimit))
        {
            return Bad($"'limit' must be between 1 and {MostLimit}.");
        }

        if (call.Query.Text("before") is { } id && !ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out before))
        {
            return Bad("'before' must be the ID of an event.");
        }

        string? only = call.Query.Text("kind");
        if (only is not null && (!Enum.TryParse(only, ignoreCase: true, out kind) || !string.Equals(kind.ToString(), only, StringComparison.OrdinalIgnoreCase)))
        {
            return Bad("'kind' must be 'cluster', 'data' or 'access'.");
        }

        bool seesAccess = Right.AccessEvents.IsOf(call.Login.User);
        if (only is not null && kind == EventKind.Access && !seesAccess)
        {
            return Problem.Forbidden($"User '{call.Login.User.Name}' may not use '{Right.AccessEvents.MissingFor(call.Login.User)}'.");
        }

        ClusterEvent[] page =
        [
            .. source.Current.Events
                .Where(happened => happened.Id < before && (only is null || happened.Kind == kind) && (seesAccess || happened.Kind != EventKind.Access))
                .Take(limit + 1),
        ];
        string? next = page.Length > limit ? Text(page[limit - 1].Id) : null;
        var body = new EventsBody([.. page.Take(limit).Select(happened => Describe(happened, call.Login.User))], next);
        await call.Response.WriteJsonAsync(200, body, RestJson.Readable.EventsBody);
        return null;
    }

    private static Problem Bad(string detail) => Problem.Of(FaultCode.BadRequest, detail);

    private static EventBody Describe(ClusterEvent happened, User reader) => new(
        Text(happened.Id), happened.Time, happened.Kind, happened.Level, happened.Code, happened.Node, KeyNames.Show(happened, reader),
        happened.User, happened.From);

    private static string Text(ulong id) => id.ToString(CultureInfo.InvariantCulture);
}
