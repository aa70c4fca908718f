using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Streams;

/// <summary>
/// The reply to an XREAD or XREADGROUP that may need several requests. It peeks at the streams first, which finds errors before anything
/// is delivered and costs no write. An XREAD that <see cref="IsBatch"/> reads them in the same request.
/// </summary>
internal sealed class StreamReading : WaitingReply
{
    /// <summary>How many entries a client gets that has waited and named no COUNT, as in Redis.</summary>
    private const int CountAfterWaiting = 1000;

    // Of each key that is waited for, the first stream that has it.
    private readonly int[] _awaited;
    private readonly StreamId[] _after;
    private readonly bool[] _hasEntries;
    private readonly HeldReply[] _results;
    private StreamQuery _query;
    private (int Stream, bool IsUnknown, byte[] Text)? _error;
    private bool _mayBlock;
    private bool _isPeeking;
    private int _unanswered;
    private int _servedStreams;
    private int _wokenKey;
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

    /// <summary>Whether each request is an atomic batch on all streams. Otherwise each stream is read separately.</summary>
    public required bool IsBatch { get; init; }

    /// <summary>
    /// Whether later commands start before its reply. It then doesn't peek, because a pack must contain its delivery. A retry with a
    /// byte limit keeps the place of the refused request (docs/adr/0057).
    /// </summary>
    public required bool MayBePacked { get; init; }

    /// <inheritdoc/>
    public override bool EndsOnDeletion => _query.Group is not null;

    /// <inheritdoc/>
    protected override long? PollMs => _pollMs;

    // The peeks of an XREAD find the IDs to wait for, at the same moment at which its reads find nothing.
    private bool PairsPeeksWithReads => _query.Group is null && _mayBlock && !HasWaited;

    private IEnumerable<int> Streams => Enumerable.Range(0, _query.Keys.Length);

    private long CountOfWaiter => _query.Count > 0 ? _query.Count : CountAfterWaiting;

    /// <summary>Begins; if there is nothing it waits for so many ms, 0 standing for any time.</summary>
    public void Start(RespSession session, long? milliseconds)
    {
        _mayBlock = milliseconds is not null;
        Arrive(session, milliseconds ?? 0);
        if (IsBatch && (_query.Group is null || MayBePacked))
        {
            ReadAll(session);
        }
        else
        {
            PeekAll(session);
        }
    }

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => Array.ForEach(_results, result => held.Release(result));

    /// <inheritdoc/>
    protected override ElementWait WaitAt(int key) =>
        new() { Type = KeyType.Stream, Stream = new StreamWait(_after[_awaited[key]], _query.Group, (uint)Math.Min(CountOfWaiter, uint.MaxValue)) };

    /// <inheritdoc/>
    protected override void UseTurn(RespSession session, int key)
    {
        _wokenKey = key;
        if (_query.MinIdleMs is not null)
        {
            // With CLAIM most turns are polls, which should not cost a write.
            PeekAll(session);
        }
        else if (IsBatch)
        {
            ReadAll(session);
        }
        else
        {
            Read(session, _awaited[key]);
        }
    }

    /// <inheritdoc/>
    protected override void TakeOwn(RespSession session, int part, in Reply reply)
    {
        if (IsBatch && reply.Fault == FaultCode.None)
        {
            TakeItems(session, reply.Payload);
        }
        else if (reply.Fault == FaultCode.None || _isPeeking || !TryDeliverLess(session, reply))
        {
            TakeResult(session, part, reply, _isPeeking);
        }

        if (--_unanswered == 0)
        {
            GoOn(session);
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (_servedStreams == 0)
        {
            writer.NullArray();
            return;
        }

        writer.Keyed(_servedStreams);
        foreach (HeldReply result in _results.Where(static result => result.Length > 0))
        {
            ResultText.WriteKeyed(writer, result.Bytes);
        }
    }

    // A delivery covers the streams that looked empty too, because a transaction may have added to all of them since. It is one call,
    // so that no stream delivers entries if another one fails.
    private void ReadAll(RespSession session) => SendBatch(
        session,
        _query.Group is not null ? [_query.ReadAll(HasWaited ? CountOfWaiter : _query.Count)]
        : PairsPeeksWithReads ? Streams.SelectMany(stream => new[] { _query.Peek(stream), ReadOf(stream) })
        : Streams.Select(ReadOf));

    private void SendBatch(RespSession session, IEnumerable<CallArguments> calls)
    {
        BatchBuilder batch = new();
        foreach (CallArguments call in calls)
        {
            // A batch that only reads is split, and its parts keep only the operations.
            batch.Add(call.ToRequest() with { Revision = HasWaited ? Rank : Revision.None });
        }

        Request request = batch.ToRequest(Keys[_wokenKey], sequential: true);
        request.Id = IdOf(0);
        request.Flags |= RequestFlags.WithoutRevisions;
        _unanswered++;
        Send(session, request);
    }

    private void TakeItems(RespSession session, ReadOnlySpan<byte> items)
    {
        int itemsPerStream = PairsPeeksWithReads ? 2 : 1;
        for (int i = 0; BatchItem.TryRead(ref items, out BatchItem item); i++)
        {
            bool isPeek = _isPeeking || (PairsPeeksWithReads && i % 2 == 0);
            TakeResult(session, i / itemsPerStream, ItemReply.Of(item, Operation.Query), isPeek);
        }
    }

    private void TakeResult(RespSession session, int stream, in Reply reply, bool isPeek)
    {
        var result = new ResultReader(reply.Payload);
        if (reply.Fault != FaultCode.None)
        {
            NoteError(stream, reply);
        }
        else if (isPeek)
        {
            _hasEntries[stream] = result.TryRead(out _) && result.TryRead(out ResultNode found) && found.Number > 0;
            _ = result.TryRead(out ResultNode after) && StreamId.TryParse(after.Bytes, out _after[stream]);
            if (result.TryRead(out ResultNode delay))
            {
                _pollMs = Math.Min(_pollMs ?? long.MaxValue, delay.Number);
            }
            else
            {
                // The partition doesn't know CLAIM yet. The read is refused with an error that says so.
                _hasEntries[stream] |= _query.MinIdleMs is not null;
            }
        }
        else if (result.TryRead(out ResultNode streams) && streams.Kind == ResultKind.Array)
        {
            _results[stream] = session.Hold(reply.Payload[ResultWriter.HeadBytes..]);
            _servedStreams += (int)streams.Number;
        }
    }

    // A refusal would be repeated for every read, so the consumer could never get past its backlog.
    private bool TryDeliverLess(RespSession session, in Reply reply)
    {
        bool isTooLong = StoredErrors.IsReplyTooLong(reply.Payload);
        int limit = isTooLong && _query.BytesPerStream is null && IsBatch ? StreamCommands.EntryBytesLimit(session, _query) : 0;
        if (limit > 0)
        {
            _query = _query.Within(limit, _query.Keys.Length);
            ReadAll(session);
        }

        return limit > 0;
    }

    private void PeekAll(RespSession session)
    {
        (_isPeeking, _pollMs) = (true, null);
        if (IsBatch)
        {
            SendBatch(session, Streams.Select(_query.Peek));
            return;
        }

        for (int stream = 0; stream < _query.Keys.Length; stream++)
        {
            SendCall(session, stream, _query.Peek(stream));
        }
    }

    private void GoOn(RespSession session)
    {
        if (_isPeeking && _error is null)
        {
            _isPeeking = false;
            ReadAfterPeek(session);
        }

        if (_unanswered > 0)
        {
            return;
        }

        // Entries that one stream has delivered must reach the client. If another one's error lasts, the next read meets it.
        bool hasEntries = _servedStreams > 0;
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

    private void ReadAfterPeek(RespSession session)
    {
        if (IsBatch && _hasEntries.Contains(true))
        {
            ReadAll(session);
            return;
        }

        foreach (int stream in Streams.Where(stream => _hasEntries[stream]))
        {
            Read(session, stream);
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

    private CallArguments ReadOf(int stream) => HasWaited ? _query.ReadAwaited(stream, _after[stream], CountOfWaiter) : _query.Read(stream);

    private void Read(RespSession session, int stream) => SendCall(session, stream, ReadOf(stream));

    private void SendCall(RespSession session, int stream, CallArguments call)
    {
        Request request = call.ToRequest();
        request.Id = IdOf(stream);
        _unanswered++;

        // A replica may not have yet what the leader has woken it for.
        Send(session, request, mayBeStale: !IsWrite && !_mayBlock);
    }
}
