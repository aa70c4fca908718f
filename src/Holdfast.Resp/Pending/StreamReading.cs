using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Pending;

/// <summary>
/// The reply to an XREAD or XREADGROUP that may block, or has streams in several partitions. It peeks at each stream, which finds all mistakes before anything is delivered and
/// costs no write, then reads those that have something, each by itself.
/// </summary>
internal sealed class StreamReading : WaitingReply
{
    /// <summary>How many entries a client gets that has waited and named no COUNT, as in Redis.</summary>
    private const int CountAfterWaiting = 1000;

    private readonly StreamQuery _query;

    // Of each key that is waited for, the first stream that has it.
    private readonly int[] _awaited;
    private readonly StreamId[] _after;
    private readonly bool[] _hasEntries;
    private readonly HeldReply[] _results;
    private (int Stream, bool IsUnknown, byte[] Text)? _error;
    private bool _mayBlock;
    private bool _isPeeking = true;
    private int _unanswered;
    private long? _pollMs;

    public StreamReading(StreamQuery query, User user)
        : this(query, [.. Enumerable.Range(0, query.Keys.Length).DistinctBy(stream => query.Keys[stream], BytesComparer.Instance)], user)
    {
    }

    private StreamReading(StreamQuery query, int[] awaited, User user)
        : base([.. awaited.Select(stream => query.Keys[stream])], user)
    {
        (_query, _awaited) = (query, awaited);
        (_after, _hasEntries, _results) = (new StreamId[query.Keys.Length], new bool[query.Keys.Length], new HeldReply[query.Keys.Length]);
    }

    /// <inheritdoc/>
    public override bool EndsOnDeletion => _query.Group is not null;

    /// <inheritdoc/>
    protected override long? PollMs => _pollMs;

    private long CountOfWaiter => _query.Count > 0 ? _query.Count : CountAfterWaiting;

    /// <summary>Begins; if there is nothing it waits for so many ms, 0 standing for any time.</summary>
    public void Start(RespSession session, long? milliseconds)
    {
        _mayBlock = milliseconds is not null;
        Arrive(session, milliseconds ?? 0);
        PeekAll(session);
    }

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => Array.ForEach(_results, result => held.Release(result));

    /// <inheritdoc/>
    protected override ElementWait WaitAt(int key) =>
        new() { Type = KeyType.Stream, Stream = new StreamWait(_after[_awaited[key]], _query.Group, (uint)Math.Min(CountOfWaiter, uint.MaxValue)) };

    /// <inheritdoc/>
    protected override void UseTurn(RespSession session, int key)
    {
        // With CLAIM most turns are polls, which should not cost a write.
        if (_query.MinIdleMs is null)
        {
            Read(session, _awaited[key]);
        }
        else
        {
            PeekAll(session);
        }
    }

    /// <inheritdoc/>
    protected override void TakeOwn(RespSession session, int part, in Reply reply)
    {
        var result = new ResultReader(reply.Payload);
        if (reply.Fault != FaultCode.None)
        {
            NoteError(part, reply);
        }
        else if (_isPeeking)
        {
            _hasEntries[part] = result.TryRead(out _) && result.TryRead(out ResultNode found) && found.Number > 0;
            _ = result.TryRead(out ResultNode after) && StreamId.TryParse(after.Bytes, out _after[part]);
            if (result.TryRead(out ResultNode delay))
            {
                _pollMs = Math.Min(_pollMs ?? long.MaxValue, delay.Number);
            }
            else
            {
                // The partition doesn't know CLAIM yet. The read is refused with an error that says so.
                _hasEntries[part] |= _query.MinIdleMs is not null;
            }
        }
        else if (result.TryRead(out ResultNode streams) && streams.Kind == ResultKind.Array)
        {
            _results[part] = session.Hold(reply.Payload[ResultWriter.HeadBytes..]);
        }

        if (--_unanswered == 0)
        {
            GoOn(session);
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        int streams = _results.Count(static result => result.Length > 0);
        if (streams == 0)
        {
            writer.NullArray();
            return;
        }

        writer.Keyed(streams);
        foreach (HeldReply result in _results.Where(static result => result.Length > 0))
        {
            ResultText.WriteKeyed(writer, result.Bytes);
        }
    }

    private void PeekAll(RespSession session)
    {
        (_isPeeking, _pollMs) = (true, null);
        for (int stream = 0; stream < _query.Keys.Length; stream++)
        {
            Send(session, stream, _query.Peek(stream));
        }
    }

    private void GoOn(RespSession session)
    {
        if (_isPeeking && _error is null)
        {
            _isPeeking = false;
            for (int stream = 0; stream < _hasEntries.Length; stream++)
            {
                if (_hasEntries[stream])
                {
                    Read(session, stream);
                }
            }
        }

        if (_unanswered > 0)
        {
            return;
        }

        // Entries that one stream has delivered must reach the client. If another one's error lasts, the next read meets it.
        bool hasEntries = _results.Any(static result => result.Length > 0);
        if (_error is { } error && (!hasEntries || _query.Group is null))
        {
            End(session, error.Text);
        }
        else if (hasEntries || !_mayBlock)
        {
            Leave(session);
        }
        else
        {
            Await(session);
        }
    }

    // That of the first stream, as in Redis, unless another may have been delivered.
    private void NoteError(int stream, in Reply reply)
    {
        bool isUnknown = IsWrite && !_isPeeking && reply.Outcome == Outcome.Unknown;
        if (_error is not { } known || (isUnknown == known.IsUnknown ? stream < known.Stream : isUnknown))
        {
            _error = (stream, isUnknown, FaultText.Of(reply.Fault, reply.Outcome, reply.Payload, isUnknown));
        }
    }

    private void Read(RespSession session, int stream) =>
        Send(session, stream, HasWaited ? _query.Read(stream, _after[stream], CountOfWaiter, StreamReadOptions.HasWaited) : _query.Read(stream, _after[stream], _query.Count));

    private void Send(RespSession session, int stream, CallArguments call)
    {
        Request request = call.ToRequest();
        request.Id = IdOf(stream);
        _unanswered++;

        // A replica may not have yet what the leader has woken it for.
        session.Send(request, mayBeStale: !IsWrite && !_mayBlock);
    }
}
