using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Pending;

/// <summary>
/// The reply to an XREAD or XREADGROUP that may block, or has streams in several partitions. Unless it <see cref="IsBatch"/>, it peeks at
/// each stream, which finds all errors before anything is delivered and costs no write. It then reads those that have entries separately.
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
    private bool _isPeeking;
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

    /// <summary>Whether it reads all streams in one read-only batch, which is atomic. Only for XREAD.</summary>
    public required bool IsBatch { get; init; }

    /// <inheritdoc/>
    public override bool EndsOnDeletion => _query.Group is not null;

    /// <inheritdoc/>
    protected override long? PollMs => _pollMs;

    // The peeks find the IDs to wait for, at the same moment at which the reads find nothing.
    private bool BatchHasPeeks => _mayBlock && !HasWaited;

    private long CountOfWaiter => _query.Count > 0 ? _query.Count : CountAfterWaiting;

    /// <summary>Begins; if there is nothing it waits for so many ms, 0 standing for any time.</summary>
    public void Start(RespSession session, long? milliseconds)
    {
        _mayBlock = milliseconds is not null;
        Arrive(session, milliseconds ?? 0);
        if (IsBatch)
        {
            SendBatch(session);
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
        if (IsBatch)
        {
            SendBatch(session);
        }
        else if (_query.MinIdleMs is null)
        {
            Read(session, _awaited[key]);
        }
        else
        {
            // With CLAIM most turns are polls, which should not cost a write.
            PeekAll(session);
        }
    }

    /// <inheritdoc/>
    protected override void TakeOwn(RespSession session, int part, in Reply reply)
    {
        if (IsBatch && reply.Fault == FaultCode.None)
        {
            TakeItems(session, reply.Payload);
        }
        else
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

    private void SendBatch(RespSession session)
    {
        BatchBuilder batch = new();
        for (int stream = 0; stream < _query.Keys.Length; stream++)
        {
            if (BatchHasPeeks)
            {
                batch.Add(_query.Peek(stream).ToRequest());
            }

            batch.Add(ReadOf(stream).ToRequest());
        }

        Request request = batch.ToRequest(_query.Keys[0], sequential: true);
        request.Id = IdOf(0);
        request.Flags |= RequestFlags.WithoutRevisions;
        _unanswered++;
        session.Send(request, mayBeStale: false);
    }

    private void TakeItems(RespSession session, ReadOnlySpan<byte> items)
    {
        int itemsPerStream = BatchHasPeeks ? 2 : 1;
        for (int i = 0; BatchItem.TryRead(ref items, out BatchItem item); i++)
        {
            TakeResult(session, i / itemsPerStream, ItemReply.Of(item, Operation.Query), isPeek: BatchHasPeeks && i % 2 == 0);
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

    private CallArguments ReadOf(int stream) => HasWaited ? _query.ReadAwaited(stream, _after[stream], CountOfWaiter) : _query.Read(stream);

    private void Read(RespSession session, int stream) => Send(session, stream, ReadOf(stream));

    private void Send(RespSession session, int stream, CallArguments call)
    {
        Request request = call.ToRequest();
        request.Id = IdOf(stream);
        _unanswered++;

        // A replica may not have yet what the leader has woken it for.
        session.Send(request, mayBeStale: !IsWrite && !_mayBlock);
    }
}
