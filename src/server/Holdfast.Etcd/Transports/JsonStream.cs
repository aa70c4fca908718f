using System.Text.Json;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Holdfast.Etcd;

/// <summary>A streaming call of the JSON gateway. The requests are JSON values in one body, and each response is a line.</summary>
internal sealed class JsonStream<TRequest, TResponse> : IMessageStream<TRequest, TResponse>
    where TRequest : class, IMessage<TRequest>, new()
    where TResponse : IMessage
{
    /// <summary>No streamed request has more than two keys.</summary>
    private const int MaxRequestBytes = 64 * 1024;

    private readonly HttpContext _http;
    private byte[] _input = new byte[256];
    private int _length;
    private bool _isComplete;

    public JsonStream(HttpContext http)
    {
        _http = http;
        http.Response.ContentType = "application/json";

        // A client may keep its side open for as long as it watches.
        http.Features.Get<IHttpMinRequestBodyDataRateFeature>()?.MinDataRate = null;
    }

    public async ValueTask<TRequest?> ReadAsync(CancellationToken cancellation)
    {
        while (true)
        {
            if (MeasureFirstValue() is > 0 and int size)
            {
                TRequest request = JsonRequests.Parse<TRequest>(_input.AsSpan(0, size));
                _input.AsSpan(size.._length).CopyTo(_input);
                _length -= size;
                return request;
            }

            if (_isComplete)
            {
                return null;
            }

            if (_length == _input.Length)
            {
                Array.Resize(ref _input, _length < MaxRequestBytes ? 2 * _length : throw EtcdErrors.RequestTooLarge);
            }

            int read = await _http.Request.Body.ReadAsync(_input.AsMemory(_length), cancellation);
            (_length, _isComplete) = (_length + read, read == 0);
        }
    }

    // One write is one HTTP chunk. Some clients parse each chunk as a message.
    public Task WriteAsync(TResponse response) =>
        _http.Response.Body.WriteAsync(JsonResponses.OfStream(response), CancellationToken.None).AsTask();

    /// <summary>The size of the first value; zero if it is incomplete.</summary>
    private int MeasureFirstValue()
    {
        try
        {
            var options = JsonRequests.Options with { AllowMultipleValues = true };
            var json = new Utf8JsonReader(_input.AsSpan(0, _length), _isComplete, new JsonReaderState(options));
            return json.Read() && json.TrySkip() ? (int)json.BytesConsumed : 0;
        }
        catch (JsonException malformed)
        {
            throw JsonRequests.NotJson(malformed);
        }
    }
}
