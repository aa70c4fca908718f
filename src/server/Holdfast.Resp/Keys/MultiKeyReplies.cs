using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Keys;

/// <summary>The number of keys that existed: DEL, EXISTS and TOUCH.</summary>
internal sealed class MultiKeyCount(int keys) : GatheredReply
{
    private long _count;

    /// <summary>Whether the request is a batch with a deletion for each key. Otherwise it is a call.</summary>
    public bool IsBatch { get; init; }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _count = !IsBatch && new ResultReader(reply.Payload).TryRead(out ResultNode result) ? result.Number : 0;
        for (ReadOnlySpan<byte> rest = reply.Payload; IsBatch && BatchItem.TryRead(ref rest, out BatchItem item);)
        {
            _count += item.Number;
        }

        if (!IsWrite)
        {
            session.CountReads((int)_count, keys - (int)_count);
        }

        return _count > 0;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Integer(_count);
}

/// <summary>The values of MGET.</summary>
internal sealed class MultiKeyValues(int keys, long maxBytes) : GatheredReply
{
    private HeldReply _result;

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => held.Release(_result);

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        (int hits, long bytes) = (0, 0);
        for (var reader = new ResultReader(reply.Payload); reader.TryRead(out ResultNode value);)
        {
            hits += value.Kind == ResultKind.Bytes ? 1 : 0;
            bytes += value.Bytes.Length;
        }

        session.CountReads(hits, keys - hits);
        if (bytes > maxBytes)
        {
            FailOverLimit(KeyValues.DescribeTooLarge(maxBytes));
        }
        else
        {
            _result = session.Hold(reply.Payload);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => ResultText.Write(writer, _result.Bytes);
}
