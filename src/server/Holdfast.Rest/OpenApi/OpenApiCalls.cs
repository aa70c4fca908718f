using System.Text;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.OpenApi;

/// <summary>Describes the HTTP API to programs. Thread-safe.</summary>
internal sealed class OpenApiCalls(IClusterViewSource source)
{
    private byte[]? _document;

    /// <summary>What it describes; set once, before the first call.</summary>
    public IEnumerable<(string Path, Resource Resource)> Routes { get; set; } = [];

    /// <summary><c>GET /openapi/v1.json</c>. The document is the same as long as the process runs.</summary>
    public async ValueTask<Problem?> DescribeAsync(RestCall call)
    {
        _document ??= Encoding.UTF8.GetBytes(ApiDocument.Of(Routes, source.Current.Version).ToJsonString(new() { Encoder = Answers.JsonOptions.Encoder }));
        call.Response.ContentType = Answers.Json;
        await call.Response.WriteBytesAsync(_document);
        return null;
    }
}

/// <summary>Describes the description.</summary>
internal static class OpenApiDocs
{
    /// <summary><c>GET /openapi/v1.json</c>.</summary>
    public static readonly CallDoc Describe = new(
        "Returns this OpenAPI document") { Answers = [AnswerDoc.Json(200, "OpenAPI 3.1", Shape.Any)] };
}
