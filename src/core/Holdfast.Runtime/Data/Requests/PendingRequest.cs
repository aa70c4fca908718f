using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// A request that waits: for a leader, for another node's answer, or for its turn to read. Keeps the request's bytes in a rented
/// array until <see cref="Release"/>.
/// </summary>
internal readonly struct PendingRequest
{
    private readonly byte[] _bytes;
    private readonly int _offset;
    private readonly int _length;

    private PendingRequest(EngineSession session, byte[] bytes, int offset, int length, in Request request, long deadlineMicros)
    {
        Session = session;
        _bytes = bytes;
        _offset = offset;
        _length = length;
        Id = request.Id;
        Operation = request.Operation;
        DeadlineMicros = deadlineMicros;
    }

    /// <summary>Who asked.</summary>
    public EngineSession Session { get; }

    /// <summary>The asker's number for it.</summary>
    public ulong Id { get; }

    /// <summary>What is asked.</summary>
    public Operation Operation { get; }

    /// <summary>When it must be answered, in the engine's time.</summary>
    public long DeadlineMicros { get; init; }

    /// <summary>The slot of its key. Reads in a leader's queue have it, so that it is computed only once.</summary>
    public Slot? Slot { get; init; }

    /// <summary>If this is only the placeholder of a dropped write, what that write waits for. A placeholder is never executed.</summary>
    public Resource Awaits { get; init; }

    /// <summary>The encoded request.</summary>
    public Span<byte> Bytes => _bytes.AsSpan(_offset, _length);

    /// <summary>The length of <see cref="Bytes"/>.</summary>
    public int Length => _length;

    /// <summary><see cref="Bytes"/> for a reader that keeps them.</summary>
    public ReadOnlyMemory<byte> Memory => _bytes.AsMemory(_offset, _length);

    /// <summary>Whether its bytes are in one of the <see cref="SharedArrays"/>, and so stay valid after <see cref="Release"/>.</summary>
    public bool IsShared => _length >= SharedArrays.MinBytes;

    /// <summary>Keeps an encoded request: a copy, unless it is shared.</summary>
    public static PendingRequest Keep(EngineSession session, ReadOnlySpan<byte> encoded, in Request request, long deadlineMicros)
    {
        if (encoded.Length >= SharedArrays.MinBytes)
        {
            ArraySegment<byte> shared = SharedArrays.Keep(encoded);
            return new PendingRequest(session, shared.Array!, shared.Offset, shared.Count, request, deadlineMicros);
        }

        return new PendingRequest(session, session.Buffers.Keep(encoded), offset: 0, encoded.Length, request, deadlineMicros);
    }

    /// <summary>Encodes a request and keeps it.</summary>
    public static PendingRequest Of(EngineSession session, in Request request, long deadlineMicros)
    {
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        return Keep(session, encoded.WrittenSpan, request, deadlineMicros);
    }

    /// <summary>The request, read in place: valid until <see cref="Release"/>.</summary>
    public Request Decode()
    {
        Decode(out Request request);
        return request;
    }

    /// <summary>The same without a copy of the result.</summary>
    public void Decode(out Request request)
    {
        OperationStatus status = Request.TryRead(Bytes, out request, out _);
        Invariant.Require(status == OperationStatus.Done, "a request that was routed once can be read again");
    }

    /// <summary>The request is about to be routed and released. If it has to wait again, <see cref="Keep"/> then needs no copy.</summary>
    public void OfferBytes()
    {
        if (!IsShared)
        {
            Session.Buffers.Offer(_bytes);
        }
    }

    /// <summary>Gives the array back. Once.</summary>
    public void Release()
    {
        if (!IsShared)
        {
            Session.Buffers.Return(_bytes);
        }
    }
}
