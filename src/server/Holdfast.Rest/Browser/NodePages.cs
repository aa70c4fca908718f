using Holdfast.Api;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Browser;

/// <summary>
/// Pages that came from the cluster's other nodes. The console goes on with another node when its own is gone, and a browser allows that only if this node says so
/// (CORS). It sends no cookies there. Thread-safe.
/// </summary>
internal sealed class NodePages(IClusterViewSource cluster)
{
    private const string AnswerForMs = "600";

    /// <summary>Whether the page that calls came from another node of the cluster.</summary>
    public bool IsCaller(HttpRequest request) =>
        request.Headers.Origin is [{ } origin]
        && Uri.TryCreate(origin, UriKind.Absolute, out Uri? page)
        && string.Equals(page.Scheme, request.Scheme, StringComparison.OrdinalIgnoreCase)
        && cluster.Current.Nodes.Any(node => node.State != NodeState.Removed && string.Equals(node.Address, AuthorityOf(page), StringComparison.OrdinalIgnoreCase));

    /// <summary>People open <c>127.0.0.1</c> where nodes call their own machine <c>localhost</c>.</summary>
    private static string AuthorityOf(Uri page) => page.IsLoopback ? $"localhost:{page.Port}" : page.Authority;

    /// <summary>Lets the page read the answer.</summary>
    public static void Admit(HttpContext http)
    {
        IHeaderDictionary headers = http.Response.Headers;
        headers.AccessControlAllowOrigin = http.Request.Headers.Origin;
        headers.AccessControlExposeHeaders = "*";
        headers.Append("Vary", "Origin");
    }

    /// <summary>Answers the browser's question whether the page may make a call; false when it is no such question.</summary>
    public static bool TryAnswer(HttpContext http)
    {
        if (!HttpMethods.IsOptions(http.Request.Method) || http.Request.Headers.AccessControlRequestMethod.Count == 0)
        {
            return false;
        }

        http.Response.StatusCode = StatusCodes.Status204NoContent;
        http.Response.Headers.AccessControlAllowMethods = http.Request.Headers.AccessControlRequestMethod;
        http.Response.Headers.AccessControlAllowHeaders = http.Request.Headers.AccessControlRequestHeaders;
        http.Response.Headers.AccessControlMaxAge = AnswerForMs;
        return true;
    }
}
