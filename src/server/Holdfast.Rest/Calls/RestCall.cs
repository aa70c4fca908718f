using Holdfast.Access;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Target;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Calls;

/// <summary>One HTTP call on its way through a handler.</summary>
internal sealed class RestCall(HttpContext http, RequestTarget target, QueryParameters query, Login login, ICallLoop? loop, CallMemory memory)
{
    /// <summary>The call as the server sees it.</summary>
    public HttpContext Http { get; } = http;

    /// <summary>Its target.</summary>
    public RequestTarget Target { get; } = target;

    /// <summary>Its query's parameters.</summary>
    public QueryParameters Query { get; } = query;

    /// <summary>For whom it asks.</summary>
    public Login Login { get; } = login;

    /// <summary>The loop whose thread it runs on; null on the thread pool.</summary>
    public ICallLoop? Loop { get; } = loop;

    /// <summary>Its part of the node's budget.</summary>
    public CallMemory Memory { get; } = memory;

    /// <summary>Cancelled when the client goes away.</summary>
    public CancellationToken Aborted => Http.RequestAborted;

    /// <summary>Whether it is a HEAD, whose answer has no body.</summary>
    public bool IsHead => HttpMethods.IsHead(Http.Request.Method);

    /// <summary>The answer.</summary>
    public HttpResponse Response => Http.Response;

    /// <summary>Sets the headers of server-sent events, unless the response has started.</summary>
    public void BeginEventStream()
    {
        if (!Response.HasStarted)
        {
            Response.ContentType = "text/event-stream";
            Response.Headers["X-Accel-Buffering"] = "no";
        }
    }

    /// <summary>Tells who answered, in the answer's headers.</summary>
    public void NameServer(GateCall gateCall)
    {
        Response.Headers["Holdfast-Served-By"] = gateCall.Reply.ServedBy.ToString();
        Response.Headers["Holdfast-Partition"] = gateCall.Partition.ToString();
        NameStaleness(gateCall.Reply.StalenessMs);
    }

    /// <summary>Tells in the answer's headers how stale it may be, where that is known.</summary>
    public void NameStaleness(uint? milliseconds)
    {
        if (milliseconds is { } known)
        {
            Response.Headers["Holdfast-Staleness"] = known.ToString();
        }
    }

    /// <summary>Tells a key's revision and the tag of its form, if there is one, in the answer's headers.</summary>
    public void NameRevision(Revision revision, string? tag)
    {
        Response.Headers.ETag = tag;
        Response.Headers["Holdfast-Revision"] = revision.ToString();
    }
}
