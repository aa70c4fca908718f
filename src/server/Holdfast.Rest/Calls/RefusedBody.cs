using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Calls;

/// <summary>
/// Reads the rest of a refused HTTP/2 request. If a response ends before its request, the server resets the stream, as RFC 9113 allows.
/// curl 7.88 then drops the response.
/// </summary>
internal static class RefusedBody
{
    private const int MaxBytes = 1024 * 1024;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Discards a small body, unless the client waits for permission to send it.</summary>
    public static async ValueTask DiscardAsync(HttpRequest request)
    {
        if (!HttpProtocol.IsHttp2(request.Protocol) || request.ContentLength is not (> 0 and <= MaxBytes)
            || request.Headers.Expect.Count > 0)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            ReadResult read;
            do
            {
                read = await request.BodyReader.ReadAsync(timeout.Token);
                request.BodyReader.AdvanceTo(read.Buffer.End);
            }
            while (!read.IsCompleted);
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException)
        {
            // A slow client still gets the refusal.
        }
    }
}
