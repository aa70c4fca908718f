using Holdfast.Api;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// Identifies the connection that a request came from, so that a leader can keep that connection's requests in order without
/// delaying others. A forwarding node sends all its clients' requests in one session, and puts a tag for the client into each id.
/// </summary>
internal readonly record struct ClientKey(EngineSession Session, ushort Tag)
{
    /// <summary>The position of the tag in a forwarded request's id.</summary>
    public const int TagShift = 43;

    /// <summary>The client of a request that must keep its place in the connection's order; null for any other request.</summary>
    public static ClientKey? Of(EngineSession session, in Request request)
    {
        ushort tag = TagOf(session, request.Id);
        return (session.IsOrdered || tag != 0) && IsOrdered(request) ? new ClientKey(session, tag) : null;
    }

    /// <summary>Distinguishes the clients of one session.</summary>
    public static ushort TagOf(EngineSession session, ulong requestId) => session.IsForwarder ? (ushort)(requestId >> TagShift) : default;

    /// <summary>False for stale reads, reads of an earlier snapshot, long polls and the cluster's own requests.</summary>
    public static bool IsOrdered(in Request request) =>
        request.Operation is not (Operation.Await or Operation.AwaitAbsence or Operation.ReadIndex)
        && request.Operation.Row() is { IsStep: false, IsHandOver: false } row
        && (row.IsWrite || ((request.Flags & RequestFlags.Stale) == RequestFlags.None && request is { MaxStalenessMs: null, Cut.IsNone: true }));
}
