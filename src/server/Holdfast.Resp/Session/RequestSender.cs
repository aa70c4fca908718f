using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp;

/// <summary>Collects a session's requests and submits them to its engine in batches, in order.</summary>
internal sealed class RequestSender(IRequestSession gate)
{
    // A long pipeline is submitted in parts, so that it doesn't need one large buffer.
    private const int FlushBytes = 256 * 1024;

    private readonly PooledBuffer _buffer = new(leastBytes: 4096, keptBytes: 0);
    private DeferredMessages? _deferred;

    /// <summary>The session's handle at its engine. The session replaces it when it moves, and disposes it.</summary>
    public IRequestSession Gate { get; set; } = gate;

    /// <summary>Adds a request, after submitting the earlier ones if the batch would be too large.</summary>
    public void Send(in Request request)
    {
        if (_buffer.Written.Length > 0 && _buffer.Written.Length + request.EncodedBytes > FlushBytes)
        {
            Flush();
        }

        if (request.Value.Length < SharedArrays.MinBytes || !TrySubmitInPlace(request))
        {
            request.Write(_buffer);
        }
    }

    /// <summary>Adds a request without submitting anything.</summary>
    public void Append(in Request request) => request.Write(_buffer);

    /// <summary>Adds encoded requests without submitting anything.</summary>
    public void Append(ReadOnlySpan<byte> requests) => _buffer.Write(requests);

    /// <summary>Holds a PUBLISH back until the earlier commands have their replies; false if it can be sent now (docs/adr/0049).</summary>
    public bool TryDefer(in Request publish, ulong firstPending) =>
        (_deferred ??= new()).TryDefer(RequestId.Command(publish.Id), firstPending, publish);

    /// <summary>Adds the deferred messages that only waited for commands before <paramref name="firstPending"/>.</summary>
    public void ReleaseDeferred(ulong firstPending) => _deferred?.Release(firstPending, _buffer);

    /// <summary>Submits the collected requests if they fill a batch.</summary>
    public void FlushIfFull()
    {
        if (_buffer.Written.Length > FlushBytes)
        {
            Flush();
        }
    }

    /// <summary>Submits the collected requests.</summary>
    public void Flush()
    {
        if (_buffer.Written.Length > 0)
        {
            Gate.Submit(_buffer.HandOver());
            _buffer.Clear();
        }
    }

    /// <summary>Drops the collected requests.</summary>
    public void Clear() => _buffer.Clear();

    // A shared value stays where it is, and gets the request's header put before it.
    private bool TrySubmitInPlace(in Request request)
    {
        if (!request.Messages.IsEmpty
            || !SharedArrays.TryClaimHeader(request.Value, request.EncodedBytes - request.Value.Length, out ArraySegment<byte> encoded))
        {
            return false;
        }

        request.Write(new FixedBuffer(encoded));
        Gate.Submit(encoded);
        return true;
    }
}
