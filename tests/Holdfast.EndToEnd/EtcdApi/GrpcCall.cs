using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.EtcdApi;

/// <summary>A gRPC call, by default in the package <c>etcdserverpb</c>, framed by hand. Disposing it cancels the call.</summary>
internal sealed class GrpcCall : IDisposable
{
    private const int PrefixBytes = 5;

    private readonly CancellationTokenSource _cancellation = new(Patience.Bound);
    private readonly Task<HttpResponseMessage> _response;
    private Stream? _body;

    public GrpcCall(HttpClient http, int port, string method, byte[][] requests, bool staysOpen = false, string? token = null)
    {
        string path = method.Contains('.') ? method : $"etcdserverpb.{method}";
        var message = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{port}/{path}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new Frames(requests, staysOpen) { Headers = { ContentType = new("application/grpc") } },
        };

        // Without a deadline, the server gives up after seven seconds, which a busy machine can exceed.
        message.Headers.Add("grpc-timeout", "1H");
        if (token is not null)
        {
            message.Headers.Add("token", token);
        }

        _response = http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, _cancellation.Token);
    }

    public async Task<Proto> ReadAsync() =>
        await TryReadAsync() ?? throw new InvalidOperationException($"the call ended with {await ReadStatusAsync()}");

    /// <summary>The remaining responses of a call that succeeds.</summary>
    public async Task<List<Proto>> ReadAllAsync()
    {
        List<Proto> responses = [];
        while (await TryReadAsync() is { } response)
        {
            responses.Add(response);
        }

        Assert.Equal((0, ""), await ReadStatusAsync());
        return responses;
    }

    /// <summary>The status of a call that has no more responses.</summary>
    public async Task<(int Code, string Message)> ReadStatusAsync()
    {
        Assert.Null(await TryReadAsync());
        HttpResponseMessage response = await _response;
        HttpHeaders headers = response.Headers.Contains("grpc-status") ? response.Headers : response.TrailingHeaders;
        string message = headers.TryGetValues("grpc-message", out var texts) ? Uri.UnescapeDataString(texts.Single()) : "";
        return (int.Parse(headers.GetValues("grpc-status").Single(), CultureInfo.InvariantCulture), message);
    }

    public void Dispose()
    {
        _body?.Dispose();
        _cancellation.Cancel();
        _cancellation.Dispose();
    }

    private async Task<Proto?> TryReadAsync()
    {
        _body ??= await (await _response).Content.ReadAsStreamAsync(_cancellation.Token);
        byte[] prefix = new byte[PrefixBytes];
        if (await _body.ReadAtLeastAsync(prefix, PrefixBytes, throwOnEndOfStream: false, _cancellation.Token) == 0)
        {
            return null;
        }

        byte[] message = new byte[BinaryPrimitives.ReadInt32BigEndian(prefix.AsSpan(1))];
        await _body.ReadExactlyAsync(message, _cancellation.Token);
        return new Proto(message);
    }

    private sealed class Frames(byte[][] messages, bool staysOpen) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            byte[] prefix = new byte[PrefixBytes];
            foreach (byte[] message in messages)
            {
                BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), message.Length);
                await stream.WriteAsync(prefix, cancellationToken);
                await stream.WriteAsync(message, cancellationToken);
            }

            await stream.FlushAsync(cancellationToken);
            if (staysOpen)
            {
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
