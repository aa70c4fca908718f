using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

/// <summary>An error of the JSON gateway, with its HTTP status and its gRPC code.</summary>
internal sealed record GatewayError(int Status, int Code, string Message);

/// <summary>A client of the JSON gateway. A request is an object to serialize, or a string to send as it is.</summary>
internal sealed record GatewayClient(HttpClient Http, int Port, string? Token = null)
{
    public async Task<JsonNode> CallAsync(string route, object request, CancellationToken cancellation = default)
    {
        using HttpResponseMessage response = await SendAsync(route, request, cancellation);
        string body = await response.Content.ReadAsStringAsync(cancellation);
        Assert.True(response.IsSuccessStatusCode, $"{route}: {body}");
        return JsonNode.Parse(body)!;
    }

    public async Task<bool> AcceptsAsync(string route, object request)
    {
        using HttpResponseMessage response = await SendAsync(route, request, CancellationToken.None);
        return response.IsSuccessStatusCode;
    }

    public async Task<GatewayError> FailAsync(string route, object request)
    {
        using HttpResponseMessage response = await SendAsync(route, request, CancellationToken.None);
        JsonNode body = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.False(response.IsSuccessStatusCode, $"{route}: {body}");
        JsonNode error = body["error"] as JsonObject ?? body;
        return new GatewayError((int)response.StatusCode, (int)error["code"]!, (string)error["message"]!);
    }

    public async Task<GatewayResponses> OpenAsync(string route, object request)
    {
        HttpResponseMessage response = await SendAsync(route, request, CancellationToken.None);
        return new GatewayResponses(response, new StreamReader(await response.Content.ReadAsStreamAsync()));
    }

    /// <summary>The status and the text of a probe or of the metrics.</summary>
    public async Task<(int Status, string Text)> GetAsync(string path, string? host = null)
    {
        using var message = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{Port}{path}") { Headers = { Host = host } };
        using HttpResponseMessage response = await Http.SendAsync(message);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public Task<JsonNode> PutAsync(string key, string value = "", string lease = "0") =>
        CallAsync("kv/put", new { key = Utf8(key), value = Utf8(value), lease });

    /// <summary>The keys under <c>FOLDER/</c>.</summary>
    public async Task<string[]> ListAsync(string folder)
    {
        JsonNode range = await CallAsync("kv/range", new { key = Utf8(folder + "/"), range_end = Utf8(folder + "0"), keys_only = true });
        return [.. range["kvs"]?.AsArray().Select(item => Decode(item!["key"])) ?? []];
    }

    public async Task<string> GrantAsync() => (string)(await CallAsync("lease/grant", new { TTL = 600 }))["ID"]!;

    /// <summary>Waits until the node knows a new user, and returns a client with a token.</summary>
    public async Task<GatewayClient> LogInAsync(string name, string password)
    {
        await Patience.UntilAsync($"{name} can log in", () => AcceptsAsync("auth/authenticate", new { name, password }));
        return this with { Token = (string)(await CallAsync("auth/authenticate", new { name, password }))["token"]! };
    }

    private async Task<HttpResponseMessage> SendAsync(string route, object request, CancellationToken cancellation)
    {
        using var message = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{Port}/v3/{route}");

        // The content type of 'curl -d', which etcd's manual uses.
        message.Content = new StringContent(
            request as string ?? JsonSerializer.Serialize(request), null, "application/x-www-form-urlencoded");
        if (Token is not null)
        {
            message.Headers.TryAddWithoutValidation("Authorization", Token);
        }

        return await Http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancellation);
    }
}

/// <summary>The lines of a streaming call of the JSON gateway.</summary>
internal sealed class GatewayResponses(HttpResponseMessage response, StreamReader lines) : IDisposable
{
    public HttpStatusCode Status => response.StatusCode;

    /// <summary>The next line; null after the last.</summary>
    public async Task<JsonNode?> ReadLineAsync() =>
        await lines.ReadLineAsync().WaitAsync(Patience.Bound) is { } line ? JsonNode.Parse(line) : null;

    public async Task<JsonNode> ReadResultAsync()
    {
        JsonNode? line = await ReadLineAsync();
        return line?["result"] ?? throw new InvalidOperationException($"expected a result, but got '{line}'");
    }

    public void Dispose()
    {
        lines.Dispose();
        response.Dispose();
    }
}
