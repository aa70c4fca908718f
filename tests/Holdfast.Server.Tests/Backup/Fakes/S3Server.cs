using System.Collections.Concurrent;
using System.Security;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.Backup.Tests.Fakes;

/// <summary>As much of S3 as backups use, for one bucket with Object Lock, on this machine. It lists two names a page.</summary>
internal sealed class S3Server : IAsyncDisposable
{
    private const int PageLength = 2;

    private readonly WebApplication _app;
    private readonly ConcurrentDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);

    private S3Server(WebApplication app) => _app = app;

    public string Address => _app.Urls.Single();

    /// <summary>Whether it answers everything with a refusal.</summary>
    public bool Refuses { get; set; }

    /// <summary>The number of coming requests that get no reply.</summary>
    public int Hangs { get; set; }

    /// <summary>The number of coming replies to a GET that break off.</summary>
    public int Breaks { get; set; }

    /// <summary>Whether it accepts the bucket only in the host name.</summary>
    public bool RefusesPaths { get; set; }

    /// <summary>Adds an empty object, as other programs do to mark a folder.</summary>
    public void Add(string key) => _objects[key] = [];

    public static async Task<S3Server> StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var server = new S3Server(builder.Build());
        server._app.Run(server.AnswerAsync);
        await server._app.StartAsync();
        return server;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task AnswerAsync(HttpContext http)
    {
        bool isInHost = http.Request.Host.Host.StartsWith("bucket.", StringComparison.Ordinal);
        string key = http.Request.Path.Value![(isInHost ? 0 : "/bucket".Length)..].TrimStart('/');
        if (RefusesPaths && !isInHost)
        {
            await FailAsync(http, 403, "SecondLevelDomainForbidden");
        }
        else if (Breaks > 0 && HttpMethods.IsGet(http.Request.Method))
        {
            // The server closes the connection, because the body is too short.
            Breaks--;
            http.Response.ContentLength = 1_000;
            await http.Response.WriteAsync("<List");
        }
        else if (Hangs > 0)
        {
            Hangs--;
            await Task.WhenAny(Task.Delay(Timeout.Infinite, http.RequestAborted));
        }
        else if (Refuses
            || !http.Request.Headers.Authorization.ToString().StartsWith("AWS4-HMAC-SHA256 Credential=reader/", StringComparison.Ordinal))
        {
            await FailAsync(http, 403, "AccessDenied");
        }
        else if (HttpMethods.IsPut(http.Request.Method))
        {
            using var content = new MemoryStream();
            await http.Request.Body.CopyToAsync(content);
#pragma warning disable CA5351 // S3 defines the header.
            if (http.Request.Headers.ContentMD5 != Convert.ToBase64String(MD5.HashData(content.ToArray())))
#pragma warning restore CA5351
            {
                await FailAsync(http, 400, "InvalidRequest");
                return;
            }

            _objects[key] = content.ToArray();
        }
        else if (HttpMethods.IsDelete(http.Request.Method))
        {
            _objects.TryRemove(key, out _);
            http.Response.StatusCode = 204;
        }
        else if (http.Request.Query.ContainsKey("list-type"))
        {
            await ListAsync(http);
        }
        else if (_objects.TryGetValue(key, out byte[]? found))
        {
            http.Response.ContentLength = found.Length;
            await http.Response.Body.WriteAsync(found);
        }
        else
        {
            await FailAsync(http, 404, "NoSuchKey");
        }
    }

    private async Task ListAsync(HttpContext http)
    {
        IQueryCollection query = http.Request.Query;
        string after = query.TryGetValue("continuation-token", out var token) ? token.ToString() : query["start-after"].ToString();
        string[] names = [.. _objects.Keys
            .Where(name => name.StartsWith(query["prefix"].ToString(), StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
            .Order(StringComparer.Ordinal)];
        var body = new StringBuilder("<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"><Name>bucket</Name>");
        foreach (string name in names.Take(PageLength))
        {
            body.Append($"<Contents><Key>{SecurityElement.Escape(name)}</Key><Size>{_objects[name].Length}</Size></Contents>");
        }

        bool more = names.Length > PageLength;
        body.Append($"<IsTruncated>{(more ? "true" : "false")}</IsTruncated>");
        body.Append(more ? $"<NextContinuationToken>{SecurityElement.Escape(names[PageLength - 1])}</NextContinuationToken>" : "");
        http.Response.ContentType = "application/xml";
        await http.Response.WriteAsync(body.Append("</ListBucketResult>").ToString());
    }

    private static Task FailAsync(HttpContext http, int status, string code)
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = "application/xml";
        return http.Response.WriteAsync($"<Error><Code>{code}</Code><Message>no</Message></Error>");
    }
}
