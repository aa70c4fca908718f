using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Resp.Clients;

/// <summary>Sends broadcasts whose replies nobody needs to the other nodes and proxies (docs/adr/0064). Thread-safe.</summary>
/// <param name="gate">The first engine's gate.</param>
internal sealed class BroadcastQueue(IRequestGate gate) : IReplySink, IMessageSink
{
    /// <summary>Bounds the memory when other engines produce broadcasts faster than the first one can pass them on.</summary>
    public const long MaxQueuedBytes = 64 << 20;

    // The low half of a request's ID has its size and its kind, so that the reply shows what is no longer queued.
    private const int KindShift = 28;
    private const uint SizeMask = (1 << KindShift) - 1;

    private readonly Lock _lock = new();
    private long _sentBytes;
    private ulong _lastRequest;
    private IRequestSession? _session;

    // A bit for each kind whose receivers have yet to learn of a loss.
    private int _droppedKinds;

    /// <summary>Sends a <see cref="NodeRequest"/> that may be lost unnoticed.</summary>
    public void Send(byte[] value) => Submit(value, tracked: null);

    /// <summary>Sends events. A node that doesn't get them learns of the loss.</summary>
    public void SendEvents(NodeRequestKind kind, ReadOnlySpan<byte> events)
    {
        if (Interlocked.Read(ref _sentBytes) < MaxQueuedBytes)
        {
            ReportDrops();
            Submit([(byte)kind, .. events], kind);
        }
        else
        {
            RecordDrop(kind);
        }
    }

    /// <summary>Records that events of a kind were dropped, for <see cref="ReportDrops"/>.</summary>
    public void RecordDrop(NodeRequestKind kind) => Interlocked.Or(ref _droppedKinds, 1 << (int)kind);

    /// <summary>Notifies the other nodes of the recorded drops.</summary>
    public void ReportDrops()
    {
        for (int kinds = Interlocked.Exchange(ref _droppedKinds, 0); kinds != 0; kinds &= kinds - 1)
        {
            var kind = (NodeRequestKind)int.TrailingZeroCount(kinds);
            Submit([(byte)NodeRequestKind.Dropped, (byte)kind], kind);
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int used) == OperationStatus.Done; replies = replies[used..])
        {
            Interlocked.Add(ref _sentBytes, -(long)(reply.Id & SizeMask));

            // The node was isolated, or a proxy's relay has not confirmed the broadcast.
            if (reply.Fault != FaultCode.None && (uint)reply.Id >> KindShift is not 0 and var kind)
            {
                RecordDrop((NodeRequestKind)kind);
            }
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

    private void Submit(byte[] value, NodeRequestKind? tracked)
    {
        var request = new Request { Operation = Operation.Broadcast, Value = value };
        request.Key = tracked is { } kind ? NodeRequest.KeyOf(kind) : [];
        request.Id = (Interlocked.Increment(ref _lastRequest) << 32)
            | ((ulong)tracked.GetValueOrDefault() << KindShift) | (uint)value.Length;
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        Interlocked.Add(ref _sentBytes, value.Length);
        lock (_lock)
        {
            (_session ??= gate.Open(this)).Submit(encoded.WrittenSpan);
        }
    }
}
