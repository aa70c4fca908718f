using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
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
    private PipelinePacker? _packer;

    /// <summary>The session's handle at its engine. The session replaces it when it moves, and disposes it.</summary>
    public IRequestSession Gate { get; set; } = gate;

    /// <summary>The packer while it holds requests back, or waits for their replies; otherwise null.</summary>
    public PipelinePacker? Packer => _packer is { IsActive: true } ? _packer : null;

    /// <summary>
    /// The lane of the last request. Requests in one lane need no waiting to be ordered as promised. With strict order each
    /// partition is a lane, and commands without keys have their own. Otherwise one lane has all requests except batches over partitions.
    /// </summary>
    public int Lane { get; private set; }

    /// <summary>The lane of the current command. It becomes <see cref="Lane"/> only if the command sends a request.</summary>
    public int NextLane { get; set; }

    /// <summary>Whether no request of this command or a later one was submitted yet.</summary>
    public bool HoldsAllFrom(ulong command) =>
        Request.TryRead(_buffer.Written, out Request first, out _) == OperationStatus.Done && first.Id == RequestId.Of(command, 0);

    /// <summary>Makes the requests that are not submitted yet, and those that follow them, go through the packer.</summary>
    public PipelinePacker StartPacking()
    {
        _packer ??= new();
        ReadOnlySpan<byte> rest = _buffer.Written;
        for (; Request.TryRead(rest, out Request earlier, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            _packer.Add(earlier, Lane);
        }

        _buffer.Clear();
        return _packer;
    }

    /// <summary>Adds a batch over partitions, which the packer keeps in order.</summary>
    public void SendSpread(in Request batch, IRouteMap routes) => StartPacking().AddSpread(batch, routes);

    /// <summary>Adds a request, after submitting the earlier ones if the batch would be too large.</summary>
    public void Send(in Request request)
    {
        Lane = NextLane;
        if (Packer is { } packer)
        {
            packer.Add(request, Lane);
            return;
        }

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
        _packer?.WriteNext(_buffer);
        if (_buffer.Written.Length > 0)
        {
            Gate.Submit(_buffer.HandOver());
            _buffer.Clear();
        }
    }

    /// <summary>Drops the collected requests.</summary>
    public void Clear()
    {
        _buffer.Clear();
        _packer = null;
    }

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
