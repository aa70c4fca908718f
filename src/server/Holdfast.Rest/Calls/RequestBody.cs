using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Rest.Problems;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Rest.Calls;

/// <summary>A call's whole body in a pooled buffer, which disposing gives back.</summary>
internal sealed class RequestBody : IDisposable
{
    private const int FirstBytes = 4096;

    private byte[] _buffer = [];
    private int _length;

    /// <summary>What was read.</summary>
    public ReadOnlyMemory<byte> Bytes => _buffer.AsMemory(0, _length);

    /// <summary>
    /// Reads a body of at most so many bytes. A longer one is refused as soon as that is known: from its length before any of it
    /// is read, else after the limit's bytes. The refusal calls the body <paramref name="name"/>. A body with a coding is read without it.
    /// </summary>
    public async ValueTask<Problem?> ReadAsync(RestCall call, int maxBytes, string name)
    {
        if (ContentCoding.Open(call.Http.Request, out Stream? decoded) is { } unreadable)
        {
            return unreadable;
        }

        long? announced = decoded is null ? call.Http.Request.ContentLength : null;
        if (announced > maxBytes)
        {
            return TooLarge(maxBytes, name);
        }

        // The limit here is the cluster's, which may be above the server's default. What is compressed to no purpose is a little longer than it was.
        if (call.Http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            limit.MaxRequestBodySize = decoded is null ? null : 2L * maxBytes;
        }

        try
        {
            await using (decoded)
            {
                return await FillAsync(call, decoded ?? call.Http.Request.Body, announced ?? 0, maxBytes, name);
            }
        }
        catch (Exception malformed) when (decoded is not null && malformed is InvalidDataException or InvalidOperationException)
        {
            return Problem.Of(FaultCode.BadRequest, "The body can't be decoded with the specified Content-Encoding.");
        }
        finally
        {
            call.Memory.EndBody();
        }
    }

    /// <summary>Takes bytes that came in another way as the body.</summary>
    public void Set(ReadOnlySpan<byte> bytes)
    {
        _length = 0;
        Grow(bytes.Length);
        bytes.CopyTo(_buffer);
        _length = bytes.Length;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        BufferPool.Return(_buffer);
        _buffer = [];
        _length = 0;
    }

    private async ValueTask<Problem?> FillAsync(RestCall call, Stream body, long announced, int maxBytes, string name)
    {
        long maxBuffered = call.Memory.Budget.MaxBodyBytes(isText: maxBytes > Limits.DefaultMaxValueBytes);
        while (_length <= maxBytes)
        {
            if (Math.Max(announced, _length) > maxBuffered)
            {
                return Problem.Of(FaultCode.ValueTooLarge, BufferBudget.DescribeTooLarge(name, maxBuffered) + ".");
            }

            if (_length == _buffer.Length)
            {
                // One byte more than is allowed tells a longer body from one that just fits, and an end from a full buffer.
                long size = _length > 0 ? 2L * _length : announced > 0 ? announced : FirstBytes;
                size = Math.Min(size, Math.Min(maxBytes, maxBuffered));
                if (!await call.Memory.TryReserveBodyAsync(size, call.Aborted))
                {
                    return Problem.Of(new Fault(FaultCode.Overloaded, Outcome.NotApplied, "too many requests wait for memory", default, 100));
                }

                Grow((int)size + 1);
            }

            int count = await body.ReadAsync(_buffer.AsMemory(_length), call.Aborted);
            if (count == 0)
            {
                return null;
            }

            _length += count;
        }

        return TooLarge(maxBytes, name);
    }

    private void Grow(int bytes)
    {
        byte[] larger = BufferPool.Rent(bytes);
        Bytes.Span.CopyTo(larger);
        BufferPool.Return(_buffer);
        _buffer = larger;
    }

    private static Problem TooLarge(int maxBytes, string name) =>
        Problem.Of(FaultCode.ValueTooLarge, $"{name} must have at most {maxBytes} bytes.");
}
