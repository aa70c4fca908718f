using System.IO.Compression;
using Holdfast.Api;
using Holdfast.Rest.Problems;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Holdfast.Rest.Calls;

/// <summary>
/// What a body's headers say of its bytes (RFC 9110 §8.4, §14.4). A coding is for the way: what is stored and read is what the client had before it.
/// Bytes that are compressed for their own sake come without <c>Content-Encoding</c> and stay as they are.
/// </summary>
internal static class ContentCoding
{
    private const string Known = "gzip, deflate, br";

    /// <summary>The body without its coding; null in <paramref name="decoded"/> when it has none.</summary>
    public static Problem? Open(HttpRequest request, out Stream? decoded)
    {
        decoded = null;
        if (request.Headers.ContentRange.Count > 0)
        {
            return Problem.Of(FaultCode.BadRequest, "Partial writes are not supported. Send the complete value without Content-Range.");
        }

        if (request.ContentType?.StartsWith("multipart/form-data", StringComparison.OrdinalIgnoreCase) == true)
        {
            return Problem.UnsupportedMedia(
                "Multipart forms are not supported. Send the raw bytes, for example with curl --data-binary or -T.");
        }

        StringValues coding = request.Headers.ContentEncoding;
        if (coding.Count == 0)
        {
            return null;
        }

        string name = coding.ToString();
        decoded = name.ToUpperInvariant() switch
        {
            "GZIP" or "X-GZIP" => new GZipStream(request.Body, CompressionMode.Decompress, leaveOpen: true),
            "DEFLATE" => new ZLibStream(request.Body, CompressionMode.Decompress, leaveOpen: true),
            "BR" => new BrotliStream(request.Body, CompressionMode.Decompress, leaveOpen: true),
            _ => null,
        };
        if (decoded is not null || name.Length == 0 || name.Equals("identity", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        request.HttpContext.Response.Headers.AcceptEncoding = Known;
        return Problem.UnsupportedMedia($"The Content-Encoding '{name}' is not supported. Use one of {Known}.");
    }
}
