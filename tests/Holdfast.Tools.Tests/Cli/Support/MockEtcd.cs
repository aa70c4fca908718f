using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Support;

/// <summary>What an import uses of etcd's JSON gateway. It has the keys k000 to k099 at revision 500, and tokens expire soon.</summary>
internal sealed class MockEtcd : IAsyncDisposable
{
    private const int Keys = 100;
    private const int RequestsPerToken = 3;

    private readonly HttpListener _listener = new();
    private readonly Task _serving;
    private int _requests;

    public MockEtcd()
    {
        _listener.Prefixes.Add(Url + "/");
        _listener.Start();
        _serving = ServeAsync();
    }

    public string Url { get; } = $"http://127.0.0.1:{PortRange.Default.FindFree()}";

    /// <summary>Whether others write to it after the first page.</summary>
    public bool IsBusy { get; set; }

    /// <summary>Whether revision 500 is compacted after the first page.</summary>
    public bool Compacts { get; set; }

    private string Token => $"token{_requests / RequestsPerToken}";

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving;
    }

    private static (int, string) Error(int status, string message) => (status, $$"""{"code":3,"message":"etcdserver: {{message}}"}""");

    private async Task ServeAsync()
    {
        try
        {
            while (await _listener.GetContextAsync() is var http)
            {
                JsonNode request = (await JsonNode.ParseAsync(http.Request.InputStream))!;
                (http.Response.StatusCode, string body) = Respond(http.Request.RawUrl!, http.Request.Headers["Authorization"], request);
                http.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
            }
        }
        catch (Exception closed) when (closed is ObjectDisposedException or HttpListenerException)
        {
            // The test is over.
        }
    }

    private (int Status, string Body) Respond(string path, string? token, JsonNode request)
    {
        if (path is "/v3/auth/authenticate")
        {
            return (string?)request["password"] is "secret" ? (200, $$"""{"token":"{{Token}}"}""") : Error(400, "authentication failed");
        }

        if (!string.Equals(token, Token, StringComparison.Ordinal))
        {
            return token is null ? Error(400, "user name is empty") : Error(401, "invalid auth token");
        }

        if (path is "/v3/auth/status")
        {
            return (200, "{}");
        }

        _requests++;
        return path switch
        {
            "/v3/lease/leases" => (200, """{"leases":[{"ID":"7587869753155634951"},{"ID":"8"},{"ID":"9"}]}"""),
            "/v3/lease/timetolive" => (200, (long)request["ID"]! == 9 ? """{"TTL":"-1"}""" : """{"TTL":"20","grantedTTL":"600"}"""),
            _ => Range(request),
        };
    }

    private (int Status, string Body) Range(JsonNode request)
    {
        string start = Encoding.UTF8.GetString(Convert.FromBase64String((string)request["key"]!));
        bool isFirst = start is "\0" && request["limit"] is not null;
        if (!isFirst && request["limit"] is not null && (Compacts || (long)request["revision"]! != 500))
        {
            return Error(400, "mvcc: required revision has been compacted");
        }

        string[] keys = [.. Enumerable.Range(0, Keys).Select(static i => $"k{i:000}").Where(key => string.CompareOrdinal(key, start) >= 0)];
        int limit = (int?)request["limit"] ?? 0;
        IEnumerable<string> items = keys.Take(limit).Select(static key => $$"""
            {"key":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(key))}}","create_revision":"2","mod_revision":"400","version":"3",
            "lease":"{{(key is "k050" ? 7587869753155634951 : 0)}}"}
            """);
        return (200, $$"""
            {"header":{"revision":"{{(IsBusy && !isFirst ? 501 : 500)}}"},"kvs":[{{string.Join(',', items)}}],
            "more":{{(keys.Length > limit ? "true" : "false")}},"count":"{{keys.Length}}"}
            """);
    }
}
