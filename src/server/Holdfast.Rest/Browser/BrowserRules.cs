using System.Net;
using Holdfast.Rest.Problems;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Browser;

/// <summary>
/// What keeps a web page from using a visitor's browser against a node: a foreign page changes nothing, and a name that was
/// rebound to this node's address reads nothing. Thread-safe.
/// </summary>
internal sealed class BrowserRules(RestOptions options)
{
    private readonly HashSet<string> _allowedHosts = new(options.AllowedHosts, StringComparer.OrdinalIgnoreCase);

    /// <summary>Why a request is refused; null when it is not.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isOfNode">Whether the page that makes it came from a node of this cluster.</param>
    public Problem? Check(HttpRequest request, bool isOfNode)
    {
        if (!IsAllowedHost(request.Host))
        {
            return Problem.Forbidden(
                $"The host '{request.Host.Value}' is not allowed. Use an IP address, localhost or this node's advertised name, "
                    + "or add the host to --allowed-hosts.");
        }

        if (isOfNode || IsSafe(request.Method))
        {
            return null;
        }

        if (string.Equals(request.Headers["Sec-Fetch-Site"], "cross-site", StringComparison.OrdinalIgnoreCase))
        {
            return Problem.Forbidden("Cross-site requests are not allowed to make changes.");
        }

        string? origin = request.Headers.Origin;
        return origin is null || IsSameHost(origin, request.Host)
            ? null
            : Problem.Forbidden($"Requests from the origin '{origin}' are not allowed to make changes.");
    }

    /// <summary>Whether a method by its name changes nothing (RFC 9110 §9.2.1).</summary>
    public static bool IsSafe(string method) =>
        HttpMethods.IsGet(method) || HttpMethods.IsHead(method) || HttpMethods.IsOptions(method);

    private bool IsAllowedHost(HostString host)
    {
        if (!host.HasValue)
        {
            // Browsers always send one; HTTP/1.0 tools need not.
            return true;
        }

        // An address is looked up nowhere, so no page of another host can have it: only names can be rebound.
        string name = host.Host.TrimStart('[').TrimEnd(']');
        return string.Equals(name, "localhost", StringComparison.OrdinalIgnoreCase)
            || IPAddress.TryParse(name, out _)
            || _allowedHosts.Contains(name)
            || _allowedHosts.Contains(RestOptions.AnyHost);
    }

    /// <summary>Whether the page came from this host and port; the scheme may differ, since TLS may end before this node.</summary>
    private static bool IsSameHost(string origin, HostString host) =>
        Uri.TryCreate(origin, UriKind.Absolute, out Uri? page)
        && Uri.TryCreate($"{page.Scheme}://{host.Value}", UriKind.Absolute, out Uri? self)
        && string.Equals(page.Authority, self.Authority, StringComparison.OrdinalIgnoreCase);
}
