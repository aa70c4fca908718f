using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Api;

namespace Holdfast.Transfer.Etcd;

/// <summary>Reads a running etcd through its JSON gateway, in pages at one revision.</summary>
/// <param name="http">A client whose base address is the server, and whose timeout bounds each request.</param>
/// <param name="login">The user and password; null if the server needs none.</param>
internal sealed class EtcdGateway(HttpClient http, NetworkCredential? login) : IEtcdSource
{
    // A page is held in memory. The first one is small, and the others aim at a size by the keys seen last.
    private const int FirstPageKeys = 16;
    private const int MaxPageKeys = 2_000;
    private const long PageBytes = 8 << 20;

    // In etcd's notation, the range from this to itself has all keys.
    private static readonly string Zero = Convert.ToBase64String([0]);

    private string? _token;

    public long Revision { get; private set; }

    public async IAsyncEnumerable<SpaceKeyValue> ReadKeysAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (string start, long limit) = (Zero, FirstPageKeys);
        for (bool hasMore = true; hasMore;)
        {
            var request = new JsonObject { ["key"] = start, ["range_end"] = Zero, ["limit"] = limit, ["revision"] = Revision };
            byte[] response = await PostAsync("kv/range", request, cancellationToken);
            var page = new EtcdRangeReader(PipeReader.Create(new MemoryStream(response)));
            SpaceKeyValue? last = null;
            await foreach (SpaceKeyValue item in page.ReadAsync(cancellationToken))
            {
                yield return last = item;
            }

            // The header has the current revision, even if an earlier one was read.
            Revision = Revision == 0 ? page.Revision : Revision;
            hasMore = page.HasMore;
            start = !hasMore ? start
                : Convert.ToBase64String([.. (last ?? throw new TransferException("etcd returned an empty page")).Key.Span, 0]);
            limit = Math.Clamp(limit * PageBytes / response.Length, 1, Math.Min(4 * limit, MaxPageKeys));
        }
    }

    // A password works only while authentication is enabled. Without one, only a client certificate can have logged in.
    public async Task<bool> NeedsLoginAsync(CancellationToken cancellationToken)
    {
        if (login is not null)
        {
            return true;
        }

        // etcd 3.4 lacks this route. Later versions can refuse it to users other than root.
        const string Path = "auth/status";
        (HttpStatusCode status, byte[] response) = await SendAsync(Path, [], cancellationToken);
        return status == HttpStatusCode.OK
            ? Parse(Path, response, static state => state.TryGetProperty("enabled", out JsonElement enabled) && enabled.GetBoolean())
            : status == HttpStatusCode.Forbidden;
    }

    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken) => ReadAsync<IReadOnlyList<long>>(
        "lease/leases",
        [],
        static response => response.TryGetProperty("leases", out JsonElement leases)
            ? [.. leases.EnumerateArray().Select(static lease => EtcdRangeReader.NumberOf(lease, "ID"))]
            : [],
        cancellationToken);

    public Task<long> ReadTtlAsync(long lease, CancellationToken cancellationToken) => ReadAsync(
        "lease/timetolive", new() { ["ID"] = lease }, static found => EtcdRangeReader.NumberOf(found, "grantedTTL"), cancellationToken);

    /// <summary>The server's current revision.</summary>
    public Task<long> ReadRevisionAsync(CancellationToken cancellationToken) => ReadAsync(
        "kv/range",
        new() { ["key"] = Zero, ["count_only"] = true },
        static response => EtcdRangeReader.NumberOf(response.GetProperty("header"), "revision"),
        cancellationToken);

    private static T Parse<T>(string path, byte[] response, Func<JsonElement, T> read)
    {
        try
        {
            using var document = JsonDocument.Parse(response);
            return read(document.RootElement);
        }
        catch (Exception wrong) when (wrong is JsonException or FormatException or InvalidOperationException or KeyNotFoundException)
        {
            throw new TransferException($"the response to /v3/{path} is not from etcd's JSON gateway; check the URL of --from");
        }
    }

    private static TransferException Refusal(string path, byte[] response)
    {
        string message = Parse(path, response, static error => error.GetProperty("message").GetString() ?? "");
        string advice = message.Contains("compacted", StringComparison.Ordinal) ? "; stop its clients, and run the import again"
            : message.Contains("user name is empty", StringComparison.Ordinal) ? "; log in with --source-user"
            : "";
        return new TransferException($"etcd refused a request: {message}{advice}", TransferFailure.Unavailable);
    }

    private async Task<T> ReadAsync<T>(string path, JsonObject request, Func<JsonElement, T> read, CancellationToken cancellationToken) =>
        Parse(path, await PostAsync(path, request, cancellationToken), read);

    private async Task<byte[]> PostAsync(string path, JsonObject request, CancellationToken cancellationToken)
    {
        bool mayHaveExpired = _token is not null;
        _token ??= await LogInAsync(cancellationToken);
        (HttpStatusCode status, byte[] response) = await SendAsync(path, request, cancellationToken);
        if (status == HttpStatusCode.Unauthorized && mayHaveExpired)
        {
            _token = null;
            return await PostAsync(path, request, cancellationToken);
        }

        return status == HttpStatusCode.OK ? response : throw Refusal(path, response);
    }

    private async Task<string?> LogInAsync(CancellationToken cancellationToken)
    {
        const string Path = "auth/authenticate";
        if (login is null)
        {
            return null;
        }

        (HttpStatusCode status, byte[] response) =
            await SendAsync(Path, new() { ["name"] = login.UserName, ["password"] = login.Password }, cancellationToken);
        return status == HttpStatusCode.OK
            ? Parse(Path, response, static session => session.GetProperty("token").GetString())
            : throw Refusal(Path, response);
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> SendAsync(string path, JsonObject body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/" + path) { Content = new StringContent(body.ToJsonString()) };
        if (_token is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", _token);
        }

        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellationToken);
            return (response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken));
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            throw new TransferException(
                $"can't read from etcd at {http.BaseAddress!.Authority}: {(failure.InnerException ?? failure).Message}",
                TransferFailure.Unavailable);
        }
    }
}
