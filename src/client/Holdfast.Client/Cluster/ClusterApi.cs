using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Client.Connections;

namespace Holdfast.Client.Cluster;

/// <summary>Reads the cluster's descriptions over HTTP from the first endpoint that answers. Thread-safe.</summary>
internal sealed class ClusterApi : IDisposable
{
    private readonly HoldfastClientOptions _options;
    private readonly HttpClient _http;
    private Endpoint? _good;

    public ClusterApi(HoldfastClientOptions options)
    {
        _options = options;
        _http = NodeHttp.Open(options);
    }

    /// <summary>The document at <paramref name="path"/>.</summary>
    /// <exception cref="HoldfastException">No endpoint answered with it.</exception>
    public async Task<T> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        var failures = new FailureLog();
        bool reached = false;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

        async Task<T?> TryAsync(Endpoint endpoint)
        {
            using var timeout = new CancellationTokenSource(_options.FirstReplyTimeout, _options.Clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, over.Token);
            try
            {
                using HttpResponseMessage response = await _http.GetAsync(new Uri($"http://{endpoint}{path}"), either.Token)
                    .ConfigureAwait(false);
                reached = true;
                if (response.IsSuccessStatusCode)
                {
                    T document = await response.Content.ReadFromJsonAsync(type, either.Token)
                        .ConfigureAwait(false) ?? throw new JsonException("the document is null");
                    Volatile.Write(ref _good, endpoint);
                    return document;
                }

                Fault fault = await NodeHttp.FaultOfAsync(response, either.Token).ConfigureAwait(false);
                failures.Note(endpoint, fault.Detail);
                if (fault.Code is FaultCode.LoginRequired or FaultCode.Forbidden or FaultCode.TooManyRequests)
                {
                    failures.Refusal = fault;
                }
            }
            catch (OperationCanceledException)
            {
                failures.Note(endpoint, timeout.IsCancellationRequested
                    ? $"no response within {_options.FirstReplyTimeout.TotalMilliseconds:0} ms"
                    : $"no connection within {_options.ConnectPatience.TotalMilliseconds:0} ms");
            }
            catch (Exception exception) when (exception is HttpRequestException or JsonException)
            {
                failures.Note(endpoint, exception.InnerException is SocketException or TlsException ? exception.InnerException : exception);
            }

            return null;
        }

        try
        {
            // The one that answered last comes first, so that a dead one is not waited for each time.
            Endpoint? good = Volatile.Read(ref _good);
            IEnumerable<Endpoint> order = _options.Endpoints.OrderByDescending(endpoint => endpoint == good);
            return await Race.FirstAsync(order, TryAsync, _options.HeadStart, _options.Clock, cancellationToken).ConfigureAwait(false)
                ?? throw failures.ToException(failures.Refusal ?? new Fault(FaultCode.Timeout, Outcome.NotApplied, string.Empty), unreachable: !reached);
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
        }
    }

    public void Dispose() => _http.Dispose();
}
