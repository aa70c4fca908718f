using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>Takes a reply, whose payload is valid only during the call.</summary>
internal delegate void ReplyHandler(in Reply reply);

/// <summary>The requests by which scripts are forwarded, read remote keys and commit.</summary>
internal sealed class ScriptRequests : IReplySink
{
    private readonly Outbox _queued;
    private readonly Outbox _direct;
    private readonly Dictionary<ulong, ReplyHandler> _open = [];
    private ulong _lastId;

    public ScriptRequests(IRequestRouter router)
    {
        _queued = new Outbox(new EngineSession(router, this, isForwarder: false) { IsCounted = false });
        _direct = new Outbox(new EngineSession(router, this, isForwarder: false) { IsCounted = false, IsOfTransactions = true });
    }

    /// <summary>Whether requests wait for <see cref="Submit"/>.</summary>
    public bool HasUnsent => _queued.HasUnsent || _direct.HasUnsent;

    /// <summary>Adds a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isQueued">
    /// Whether it travels like a client's, so that a write survives a change of leader. Otherwise it is sent once, and passes this node's
    /// forwarded requests: one of those may be a script that waits for it.
    /// </param>
    /// <param name="onReply">Takes its reply.</param>
    /// <param name="writeValue">If set, writes the request's value, which then needs no copy.</param>
    public void Add(Request request, bool isQueued, ReplyHandler onReply, Action<PooledBuffer>? writeValue)
    {
        request.Id = ++_lastId;
        _open.Add(request.Id, onReply);
        (isQueued ? _queued : _direct).Add(request, writeValue);
    }

    /// <summary>Routes the requests that were added. Their replies come later, never during this call.</summary>
    public void Submit()
    {
        _direct.Submit();
        _queued.Submit();
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            if (_open.Remove(reply.Id, out ReplyHandler? onReply))
            {
                onReply(reply);
            }
        }
    }

    private sealed class Outbox(EngineSession session)
    {
        private readonly PooledBuffer _unsent = new(leastBytes: 256, Scratch.KeptBytes);

        public bool HasUnsent => !_unsent.Written.IsEmpty;

        public void Add(Request request, Action<PooledBuffer>? writeValue)
        {
            if (writeValue is null)
            {
                request.Write(_unsent);
                return;
            }

            Range header = _unsent.SkipHeader(request.EncodedBytes - request.Messages.Length);
            writeValue(_unsent);
            request.Value = _unsent.Reopen(header, request.Messages.Length);
            request.Write(_unsent);
            _unsent.RequireInPlace(request.Value, request.Messages.Length);
        }

        public void Submit()
        {
            if (HasUnsent)
            {
                session.SubmitAndClear(_unsent);
            }
        }
    }
}
