using Holdfast.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.ConsoleSite;

/// <summary>
/// The web console, at <c>/console/</c>. Its pages are files that came with the program; what they show they ask of the HTTP API, like any client. Thread-safe.
/// </summary>
public static class ConsolePages
{
    private const string Root = "/console";

    /// <summary>Puts the console into an application's pipeline, which must have an <see cref="IClusterViewSource"/>. Other paths are passed on.</summary>
    public static IApplicationBuilder Map(IApplicationBuilder app)
    {
        IClusterViewSource cluster = app.ApplicationServices.GetRequiredService<IClusterViewSource>();
        return app.Use(next => http => AnswerAsync(http, next, cluster));
    }

    private static Task AnswerAsync(HttpContext http, RequestDelegate next, IClusterViewSource cluster)
    {
        string path = http.Request.Path.Value ?? string.Empty;
        if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method))
        {
            return next(http);
        }

        // The addresses are relative, so that a proxy may put the node below a path of its own.
        return path switch
        {
            "/" when IsBrowser(http.Request) => LeadAsync(http.Response, "console/"),
            Root => LeadAsync(http.Response, "console/"),
            Root + "/" => SendPageAsync(http, cluster),
            _ when path.StartsWith(Root + "/", StringComparison.Ordinal) && SiteFiles.Embedded.Find(path[(Root.Length + 1)..]) is { } file => SendFileAsync(http, file),
            _ => next(http),
        };
    }

    /// <summary>Whoever asks for <c>/</c> with a tool gets what there is for tools, which is nothing.</summary>
    private static bool IsBrowser(HttpRequest request) => request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);

    private static Task LeadAsync(HttpResponse response, string where)
    {
        response.Redirect(where);
        return Task.CompletedTask;
    }

    private static Task SendPageAsync(HttpContext http, IClusterViewSource cluster)
    {
        http.Response.Headers.CacheControl = "no-cache";
        http.Response.Headers.ContentSecurityPolicy = PagePolicy.For(cluster.Current);
        http.Response.Headers["Cross-Origin-Opener-Policy"] = "same-origin";
        return SendAsync(http, SiteFiles.Embedded.Page);
    }

    private static Task SendFileAsync(HttpContext http, SiteFile file)
    {
        // Its path has a hash of all files in it.
        http.Response.Headers.CacheControl = "public, max-age=31536000, immutable";
        return SendAsync(http, file);
    }

    private static async Task SendAsync(HttpContext http, SiteFile file)
    {
        HttpResponse response = http.Response;
        response.ContentType = file.ContentType;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers["Referrer-Policy"] = "no-referrer";
        response.Headers.Vary = "Accept-Encoding";
        bool isPacked = http.Request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.OrdinalIgnoreCase);
        ReadOnlyMemory<byte> body = isPacked ? file.Packed : file.Unpack();
        if (isPacked)
        {
            response.Headers.ContentEncoding = "gzip";
        }

        response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(http.Request.Method))
        {
            await response.Body.WriteAsync(body, http.RequestAborted);
        }
    }
}
