using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>Publishes the messages of an engine's commits. They use one session, so they reach every subscriber in order.</summary>
internal sealed class CommitPublisher : IReplySink
{
    /// <summary>Further messages wait for acknowledgments, because a peer's queue drops what doesn't fit.</summary>
    private const int MaxInFlightBytes = 1 << 20;

    private readonly Dictionary<ulong, (Commit Commit, int Bytes)> _inFlight = [];
    private readonly Queue<Commit> _waiting = new();
    private int _inFlightBytes;
    private ulong _lastId;

    public CommitPublisher(IRequestRouter router) =>
        Session = new EngineSession(router, this, isForwarder: false) { IsCounted = false, PublishesCommits = true };

    /// <summary>The session that publishes. It lasts as long as the engine.</summary>
    public EngineSession Session { get; }

    /// <summary>Whether the node has told the others that it sends no more messages, so that it must propose none.</summary>
    public bool IsClosed { get; set; }

    /// <summary>How many commits wait for acknowledgments.</summary>
    public int Count { get; private set; }

    /// <summary>Publishes one or more messages.</summary>
    /// <param name="messages">See <see cref="Request.Messages"/>.</param>
    /// <param name="onAcknowledged">
    /// Takes the items with their receivers, once all nodes and proxies have the messages or the timeout has passed, and whether none
    /// failed, which happens only at a proxy. It is never called during this call.
    /// </param>
    /// <param name="origin">The commit, if there is one.</param>
    public void Publish(ReadOnlySpan<byte> messages, Action<byte[], bool> onAcknowledged, MessageOrigin origin = default) =>
        Add(messages, isLost: false, onAcknowledged, origin);

    /// <summary>Disconnects the subscribers of messages whose delivery can't be proved.</summary>
    public void ReportLost(ReadOnlySpan<byte> messages, MessageOrigin origin = default) =>
        Add(messages, isLost: true, static (_, _) => { }, origin);

    /// <summary>Returns the receivers of a retry's first attempt. If they are unknown, so is whether they got its messages.</summary>
    public byte[] ReceiversOfRetry(StoredReceivers? stored, in SessionNumber number, ReadOnlySpan<byte> messages, MessageOrigin origin)
    {
        byte[]? receivers = stored?.Find(number, BatchMessages.ReceiverBytes(messages));
        if (receivers is null && !number.IsNone)
        {
            ReportLost(messages, origin);
        }

        return receivers ?? BatchMessages.UnknownReceivers(messages);
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int used) == OperationStatus.Done; replies = replies[used..])
        {
            if (!_inFlight.Remove(reply.Id, out (Commit Commit, int Bytes) message))
            {
                continue;
            }

            Commit commit = message.Commit;
            _inFlightBytes -= message.Bytes;
            commit.Receivers[reply.Id - commit.FirstId] = reply.Fault == FaultCode.None ? reply.Number : 0;
            commit.HasFailed |= reply.Fault != FaultCode.None;
            if (++commit.Acknowledged == commit.Receivers.Length)
            {
                Count--;
                commit.OnAcknowledged(BatchMessages.Encode(commit.Receivers), !commit.HasFailed);
            }
        }

        SendWaiting();
    }

    private void Add(ReadOnlySpan<byte> messages, bool isLost, Action<byte[], bool> onAcknowledged, MessageOrigin origin)
    {
        var commit = new Commit(_lastId + 1, new long[BatchMessages.ReceiverBytes(messages) / BatchItem.HeaderBytes], onAcknowledged);
        var requests = new ArrayBufferWriter<byte>(messages.Length);
        for (; Request.TryRead(messages, out Request message, out int used) == OperationStatus.Done; messages = messages[used..])
        {
            var request = new Request { Id = ++_lastId, Operation = Operation.Publish, Argument = message.Argument };
            request.Flags = isLost ? LossNotice.Flag : RequestFlags.None;
            origin.Stamp(ref request);
            (request with { Key = message.Key, Value = isLost ? default : message.Value }).Write(requests);
        }

        Count++;
        commit.Unsent = requests.WrittenMemory;
        _waiting.Enqueue(commit);
        SendWaiting();
    }

    private void SendWaiting()
    {
        while (_waiting.TryPeek(out Commit? commit))
        {
            ReadOnlySpan<byte> unsent = commit.Unsent.Span;
            int bytes = 0;
            while (Request.TryRead(unsent[bytes..], out Request message, out int used) == OperationStatus.Done
                && (_inFlightBytes == 0 || _inFlightBytes + used <= MaxInFlightBytes))
            {
                _inFlight.Add(message.Id, (commit, used));
                _inFlightBytes += used;
                bytes += used;
            }

            if (bytes == 0)
            {
                return;
            }

            commit.Unsent = commit.Unsent[bytes..];
            if (commit.Unsent.IsEmpty)
            {
                _waiting.Dequeue();
            }

            Session.Submit(unsent[..bytes]);
        }
    }

    private sealed record Commit(ulong FirstId, long[] Receivers, Action<byte[], bool> OnAcknowledged)
    {
        public ReadOnlyMemory<byte> Unsent { get; set; }

        public int Acknowledged { get; set; }

        public bool HasFailed { get; set; }
    }
}
