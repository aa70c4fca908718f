using System.Net.Http.Headers;
using System.Net.Mime;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Client.Connections;

namespace Holdfast.Cli.Http;

/// <summary>
/// Sends a request to the first endpoint that answers a health check within the timeout. A paused node still accepts connections, and the
/// request itself can't tell: it may take long, and must not be sent twice.
/// </summary>
internal static class FirstNode
{
    /// <summary>The response, of which only the headers may have arrived; null if nothing was sent.</summary>
    public static async Task<HttpResponseMessage?> SendAsync(
        HttpClient http, HoldfastClientOptions options, HttpMethod method, string path, byte[] body, FailureLog failures, CancellationToken cancellationToken)
    {
        if (await FindAsync(http, options, failures, cancellationToken) is not { } endpoint)
        {
            return null;
        }

        using var request = new HttpRequestMessage(method, new Uri($"http://{endpoint}{path}"));
        if (body.Length > 0)
        {
            request.Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue(MediaTypeNames.Application.Json) } };
        }

        try
        {
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)
        {
            failures.Note(endpoint, failure.InnerException ?? failure);
            return null;
        }
    }

    /// <summary>As <see cref="SendAsync"/>, but throws a <see cref="HoldfastException"/> unless the response is a success.</summary>
    public static async Task<HttpResponseMessage> CallAsync(
        HttpClient http, HoldfastClientOptions options, HttpMethod method, string path, byte[] body, CancellationToken cancellationToken)
    {
        var failures = new FailureLog();
        HttpResponseMessage? response = await SendAsync(http, options, method, path, body, failures, cancellationToken);
        if (response is null)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw failures.ToException(new Fault(FaultCode.Timeout, Outcome.NotApplied, ""), unreachable: true);
        }

        if (!response.IsSuccessStatusCode)
        {
            using (response)
            {
                throw new HoldfastException(await NodeHttp.FaultOfAsync(response, cancellationToken));
            }
        }

        return response;
    }

    private static async Task<Endpoint?> FindAsync(
        HttpClient http, HoldfastClientOptions options, FailureLog failures, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(options.ConnectTimeout, options.Clock);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);

        async Task<Endpoint?> ProbeAsync(Endpoint endpoint)
        {
            try
            {
                using HttpResponseMessage response = await http.GetAsync(new Uri($"http://{endpoint}/health/live"), over.Token);
                return endpoint;
            }
            catch (HttpRequestException failure)
            {
                failures.Note(endpoint, failure.InnerException ?? failure);
            }
            catch (OperationCanceledException)
            {
                failures.Note(endpoint, $"no response within {options.ConnectTimeout.TotalMilliseconds:0} ms");
            }

            return null;
        }

        Endpoint? found = await Race.FirstAsync(options.Endpoints, ProbeAsync, options.HeadStart, options.Clock, CancellationToken.None);
        await over.CancelAsync();
        return found;
    }
}
