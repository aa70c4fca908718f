using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client.Connections;

namespace Holdfast.Client.Cluster;

/// <summary>HTTP as a client's options ask for it: their connections, their login, and faults instead of statuses.</summary>
internal static class NodeHttp
{
    /// <summary>The reason given for a node that refuses plaintext. The native protocol uses the same words.</summary>
    public const string TlsRequired = "the node accepts only TLS on this port: enable TLS";

    /// <summary>A client for any endpoint, whose calls end by their tokens alone.</summary>
    public static HttpClient Open(HoldfastClientOptions options)
    {
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = options.ConnectPatience,
            UseProxy = false,
            ConnectCallback = async (context, cancellationToken) =>
            {
                var endpoint = new Endpoint(context.DnsEndPoint.Host, context.DnsEndPoint.Port);
                return await ClientStream.OpenAsync(endpoint, options, cancellationToken).ConfigureAwait(false);
            },
        };
        var http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        http.DefaultRequestHeaders.Authorization = Credentials.HeaderOf(options);
        return http;
    }

    /// <summary>What an answer that is no success says. One without a problem document may come from something between here and the node.</summary>
    public static async Task<Fault> FaultOfAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        int status = (int)response.StatusCode;
        ProblemDocument? problem = null;
        try
        {
            problem = await response.Content.ReadFromJsonAsync(ClusterJson.Default.ProblemDocument, cancellationToken).ConfigureAwait(false);
        }
        catch (JsonException)
        {
            // The status is all there is.
        }

        FaultCode[] codes = Enum.GetValues<FaultCode>();
        FaultCode code = Array.Find(codes, known => known.Name() == problem?.Code);
        code = code == FaultCode.None ? Array.Find(codes, known => known.Row().HttpStatus == status) : code;
        return new Fault(
            code == FaultCode.None ? FaultCode.Timeout : code,
            status < 500 || problem?.Outcome == Outcome.NotApplied.Name() ? Outcome.NotApplied : Outcome.Unknown,
            DetailOf(problem, response) ?? $"HTTP {status}",
            RetryAfterMs: (uint)(response.Headers.RetryAfter?.Delta?.TotalMilliseconds ?? 0));
    }

    // The node's advice about URLs and headers is for callers that write the HTTP request themselves.
    private static string? DetailOf(ProblemDocument? problem, HttpResponseMessage response) => problem?.Code switch
    {
        "tls-required" => TlsRequired,
        "login-required" when response.RequestMessage is { Headers.Authorization: null } => "log in first",
        _ => problem?.Detail ?? problem?.Code,
    };
}
