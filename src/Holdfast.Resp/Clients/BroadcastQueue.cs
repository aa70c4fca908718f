using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Resp.Clients;

/// <summary>Sends broadcasts whose replies nobody needs to the other nodes and proxies (docs/adr/0064). Thread-safe.</summary>
/// <param name="gate">The first engine's gate.</param>
internal sealed class BroadcastQueue(IRequestGate gate) : IReplySink, IMessageSink
{
    /// <summary>Bounds the memory when other engines produce broadcasts faster than the first one can pass them on.</summary>
    public const long MaxQueuedBytes = 64 << 20;

    private readonly Lock _lock = new();
    private long _sentBytes;
    private ulong _lastRequest;
    private IRequestSession? _session;

    /// <summary>Whether broadcasts that may be dropped should still be sent.</summary>
    public bool HasRoom => Interlocked.Read(ref _sentBytes) < MaxQueuedBytes;

    /// <summary>Sends a <see cref="NodeRequest"/>.</summary>
    public void Send(byte[] value)
    {
        var request = new Request { Operation = Operation.Broadcast, Value = value };
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);

        // The low half of the request's ID is its size, so that the reply shows how much is no longer queued.
        request.Id = (Interlocked.Increment(ref _lastRequest) << 32) | (uint)value.Length;
        request.Write(encoded);
        Interlocked.Add(ref _sentBytes, value.Length);
        lock (_lock)
        {
            (_session ??= gate.Open(this)).Submit(encoded.WrittenSpan);
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int used) == OperationStatus.Done; replies = replies[used..])
        {
            Interlocked.Add(ref _sentBytes, -(long)(uint)reply.Id);
        }
    }

    /// <inheritdoc/>
    public void OnMessage(in PublishedMessage message)
    {
        // Only a message sink may broadcast, but this one subscribes to nothing.
    }

    /// <inheritdoc/>
    public void OnUsersChanged()
    {
        // The receivers check their clients' permissions.
    }
}
