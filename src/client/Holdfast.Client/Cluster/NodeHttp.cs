using System.Net;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client.Connections;

namespace Holdfast.Client.Cluster;

/// <summary>HTTP as a client's options ask for it: their connections, their login, and faults instead of statuses.</summary>
internal static class NodeHttp
{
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
        var http = new HttpClient(new PlaintextRefusalHandler(handler)) { Timeout = Timeout.InfiniteTimeSpan };
        http.DefaultRequestHeaders.Authorization = Credentials.HeaderOf(options);
        return http;
    }

    /// <summary>What an answer that is no success says. One without a problem document may come from something between here and the node.</summary>
    public static async Task<Fault> FaultOfAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        int status = (int)response.StatusCode;
        ProblemDocument? problem = await ReadProblemAsync(response, cancellationToken).ConfigureAwait(false);
        FaultCode[] codes = Enum.GetValues<FaultCode>();
        FaultCode code = Array.Find(codes, known => known.Name() == problem?.Code);
        code = code == FaultCode.None ? Array.Find(codes, known => known.Row().HttpStatus == status) : code;
        return new Fault(
            code == FaultCode.None ? FaultCode.Timeout : code,
            status < 500 || problem?.Outcome == Outcome.NotApplied.Name() ? Outcome.NotApplied : Outcome.Unknown,
            DetailOf(problem, response) ?? $"HTTP {status}",
            RetryAfterMs: (uint)(response.Headers.RetryAfter?.Delta?.TotalMilliseconds ?? 0));
    }

    // Reading the bytes buffers them, so the content can be read again.
    private static async Task<ProblemDocument?> ReadProblemAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        try
        {
            byte[] body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            return JsonSerializer.Deserialize(body, ClusterJson.Default.ProblemDocument);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // The node's advice about URLs and headers is for callers that write the HTTP request themselves.
    private static string? DetailOf(ProblemDocument? problem, HttpResponseMessage response) => problem?.Code switch
    {
        "login-required" when response.RequestMessage is { Headers.Authorization: null } => "log in first",
        _ => problem?.Detail ?? problem?.Code,
    };

    /// <summary>Reports a node that refuses plaintext as a failed connection, so that callers try the other endpoints.</summary>
    private sealed class PlaintextRefusalHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (response.StatusCode != HttpStatusCode.BadRequest
                || await ReadProblemAsync(response, cancellationToken).ConfigureAwait(false) is not { Code: "tls-required" })
            {
                return response;
            }

            response.Dispose();
            var failure = TlsException.Required();
            throw new HttpRequestException(HttpRequestError.ConnectionError, failure.Message, failure);
        }
    }
}
