using System.Buffers.Binary;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Standby.Link;

/// <summary>Reaches another site through its HTTP API. It stays with one endpoint until that fails. One caller.</summary>
public sealed class HttpSiteLink : ISiteLink
{
    /// <summary>The path of <see cref="DescribeAsync"/>, and the start of the others.</summary>
    public const string Path = "/v1/standby/link";

    /// <summary>Data files have about 16 MiB and one more element. This only keeps a wrong length from using up the heap.</summary>
    private const int MaxFrameBytes = 256 << 20;

    /// <summary>A primary that works on a reply sends a frame each second.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(4);

    /// <summary>The other site connects to this one, and then stores its role.</summary>
    private static readonly TimeSpan YieldTimeout = TimeSpan.FromSeconds(20);

    private readonly SiteAddress _address;
    private readonly HttpClient _http;
    private int _current;

    /// <summary>Creates a link, which connects with its first request.</summary>
    /// <param name="peer">The other site.</param>
    /// <param name="certificate">For a site that requests a client certificate; null if there is none.</param>
    public HttpSiteLink(SitePeer peer, SslStreamCertificateContext? certificate)
    {
        _address = peer.Address;
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, UseCookies = false };
        handler.SslOptions.ClientCertificateContext = certificate;
        if (_address.Ca is { } authorities)
        {
            var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust };
            policy.RevocationMode = X509RevocationMode.NoCheck;
            policy.CustomTrustStore.ImportFromPem(authorities);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        _http.DefaultRequestHeaders.Authorization = peer switch
        {
            { Secret: null } => null,
            { User: null } => new AuthenticationHeaderValue("Bearer", peer.Secret),
            _ => new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{peer.User}:{peer.Secret}"))),
        };
    }

    /// <inheritdoc/>
    public Task<SiteInfo> DescribeAsync(CancellationToken cancellation) => SendAsync(
        "", body: null, MaxSilence,
        static async (content, timeout) => (await content.ReadFromJsonAsync(SiteJson.Default.SiteInfo, timeout.Token))!,
        cancellation);

    /// <inheritdoc/>
    public Task<FeedReply> ReadAsync(FeedRequest request, IFileSink files, Action onAlive, CancellationToken cancellation) => SendAsync(
        "/changes", JsonSerializer.SerializeToUtf8Bytes(request, SiteJson.Default.FeedRequest), MaxSilence,
        (content, timeout) => ReadFramesAsync(content, files, onAlive, timeout),
        cancellation);

    /// <inheritdoc/>
    public Task YieldAsync(YieldRequest request, CancellationToken cancellation) => SendAsync(
        "/yield", JsonSerializer.SerializeToUtf8Bytes(request, SiteJson.Default.YieldRequest), YieldTimeout,
        static (_, _) => Task.FromResult(true),
        cancellation);

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private static async Task<FeedReply> ReadFramesAsync(
        HttpContent content, IFileSink files, Action onAlive, CancellationTokenSource timeout)
    {
        await using Stream input = await content.ReadAsStreamAsync(timeout.Token);
        while (true)
        {
            byte[] head = await ReadAsync(FeedWriter.HeadBytes);
            string name = Encoding.UTF8.GetString(await ReadAsync(BinaryPrimitives.ReadUInt16LittleEndian(head.AsSpan(1))));
            byte[] frame = await ReadAsync(BinaryPrimitives.ReadInt32LittleEndian(head.AsSpan(1 + sizeof(ushort))));
            switch ((FeedFrame)head[0])
            {
                case FeedFrame.File:
                    await files.WriteAsync(name, frame, CancellationToken.None);
                    timeout.CancelAfter(MaxSilence);
                    break;
                case FeedFrame.Reply:
                    // A connection is reused only once its response has been read to the end.
                    await input.CopyToAsync(Stream.Null, timeout.Token);
                    return JsonSerializer.Deserialize(frame, SiteJson.Default.FeedReply)!;
                case FeedFrame.Refusal:
                    throw ToException(JsonSerializer.Deserialize(frame, SiteJson.Default.SiteRefusal)!);
                default:
                    break;
            }
        }

        async Task<byte[]> ReadAsync(int length)
        {
            byte[] bytes = length is >= 0 and <= MaxFrameBytes ? new byte[length] : throw new IOException("the reply is malformed");
            for (int at = 0; at < length; timeout.CancelAfter(MaxSilence))
            {
                at += await input.ReadAtLeastAsync(bytes.AsMemory(at), 1, cancellationToken: timeout.Token);
                onAlive();
            }

            return bytes;
        }
    }

    private static SiteLinkException ToException(SiteRefusal refusal) => new(
        refusal.Detail ?? "the request was refused",
        Enum.GetValues<FaultCode>().FirstOrDefault(code => code.Name() == refusal.Code, FaultCode.BadRequest));

    private static async Task<SiteLinkException> ReadRefusalAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        if (response.Content.Headers.ContentType?.MediaType != "application/problem+json")
        {
            return new SiteLinkException($"the reply is HTTP {(int)response.StatusCode}, and doesn't come from Holdfast");
        }

        SiteLinkException refusal = ToException((await response.Content.ReadFromJsonAsync(SiteJson.Default.SiteRefusal, cancellation))!);
        return refusal.Code == FaultCode.NotFound
            ? new SiteLinkException("it runs a version before 0.5; upgrade it first", FaultCode.Unsupported)
            : refusal;
    }

    private async Task<T> SendAsync<T>(
        string path, byte[]? body, TimeSpan wait, Func<HttpContent, CancellationTokenSource, Task<T>> read, CancellationToken cancellation)
    {
        for (int left = _address.Endpoints.Count - 1; ; left--)
        {
            string endpoint = _address.Endpoints[_current];
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            using var request = new HttpRequestMessage(
                body is null ? HttpMethod.Get : HttpMethod.Post, $"{(_address.Tls ? "https" : "http")}://{endpoint}{Path}{path}");
            request.Content = body is null ? null : new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } };
            timeout.CancelAfter(wait);
            try
            {
                using HttpResponseMessage response =
                    await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
                return response.IsSuccessStatusCode
                    ? await read(response.Content, timeout)
                    : throw await ReadRefusalAsync(response, timeout.Token);
            }
            catch (Exception failure) when (!cancellation.IsCancellationRequested
                && failure is SiteLinkException or HttpRequestException or IOException or JsonException or OperationCanceledException)
            {
                FaultCode code = (failure as SiteLinkException)?.Code ?? FaultCode.Timeout;
                bool isOfNode = code.Row().IsPassing || code == FaultCode.Unsupported;
                _current = isOfNode ? (_current + 1) % _address.Endpoints.Count : _current;
                if (left == 0 || !isOfNode)
                {
                    string cause = failure switch
                    {
                        OperationCanceledException => $"no reply for {wait.TotalSeconds} seconds",
                        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                            $"TLS failed (see --primary-ca and --primary-tls): {failure.GetBaseException().Message}",
                        _ => failure.GetBaseException().Message,
                    };
                    throw new SiteLinkException($"{endpoint}: {cause}", code);
                }
            }
        }
    }
}
