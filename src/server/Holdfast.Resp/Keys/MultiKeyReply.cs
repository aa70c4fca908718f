using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Keys;

/// <summary>The reply to one of the <see cref="MultiKeyCommands"/>, built from the results of its request's operations.</summary>
internal abstract class MultiKeyReply : GatheredReply
{
    /// <summary>Whether the request is a batch. Otherwise it is a single call.</summary>
    public required bool IsBatch { get; init; }

    /// <summary>Takes the next operation's item from the reply's payload. False at the end, or if the operation failed.</summary>
    protected bool TryTakeItem(scoped ref ReadOnlySpan<byte> payload, out BatchItem item)
    {
        if (!IsBatch)
        {
            item = new BatchItem { Payload = payload };
            payload = default;
            return !item.Payload.IsEmpty;
        }

        bool isRead = BatchItem.TryRead(ref payload, out item);
        if (isRead && item.Fault != FaultCode.None)
        {
            Fail(FaultText.Of(item.Fault, Outcome.NotApplied, item.Payload, IsWrite));
        }

        return isRead && !Failed;
    }

    /// <summary>The first node of a call's result.</summary>
    protected static ResultNode FirstNodeOf(ReadOnlySpan<byte> result)
    {
        Invariant.Require(new ResultReader(result).TryRead(out ResultNode node), "a call on many keys has a result for them");
        return node;
    }
}

/// <summary>The number of keys that existed: DEL, EXISTS and TOUCH.</summary>
internal sealed class MultiKeyCount(int keys) : MultiKeyReply
{
    private long _count;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        for (ReadOnlySpan<byte> rest = reply.Payload; TryTakeItem(ref rest, out BatchItem item);)
        {
            _count += item.Payload.IsEmpty ? item.Number : FirstNodeOf(item.Payload).Number;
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

/// <summary>The values of MGET. Each partition returns an array, and the reply interleaves them in the order of the keys.</summary>
internal sealed class MultiKeyValues(KeyGroups groups, long maxBytes) : MultiKeyReply
{
    // Where each group's next value is in the payload.
    private readonly int[] _positions = new int[groups.Count];
    private HeldReply _payload;

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => held.Release(_payload);

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        (int hits, long bytes) = (0, 0);
        ReadOnlySpan<byte> rest = reply.Payload;
        for (int group = 0; TryTakeItem(ref rest, out BatchItem item); group++)
        {
            ReadOnlySpan<byte> values = item.Payload[ResultWriter.HeadBytes..];
            _positions[group] = reply.Payload.Length - rest.Length - values.Length;
            for (var reader = new ResultReader(values); reader.TryRead(out ResultNode value);)
            {
                hits += value.Kind == ResultKind.Bytes ? 1 : 0;
                bytes += value.Bytes.Length;
            }
        }

        session.CountReads(hits, groups.OfKeys.Length - hits);
        if (bytes > maxBytes)
        {
            FailOverLimit(KeyValues.DescribeTooLarge(maxBytes));
        }
        else if (!Failed)
        {
            _payload = session.Hold(reply.Payload);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        ReadOnlySpan<byte> payload = _payload.Bytes;
        writer.Array(groups.OfKeys.Length);
        if (payload.Length >= ReplyParts.MinSourceBytes && writer.TryWriteLater(payload, EncodeInParts))
        {
            return;
        }

        foreach (ushort group in groups.OfKeys)
        {
            WriteValue(writer, TakeValue(payload, group));
        }
    }

    private static void WriteValue(RespWriter writer, scoped in ResultNode value)
    {
        if (value.Kind == ResultKind.Bytes)
        {
            writer.Bulk(value.Bytes);
        }
        else
        {
            writer.Null();
        }
    }

    private ResultNode TakeValue(ReadOnlySpan<byte> payload, ushort group)
    {
        ResultNode value = FirstNodeOf(payload[_positions[group]..]);
        _positions[group] += value.Kind == ResultKind.Bytes ? ResultWriter.HeadBytes + value.Bytes.Length : sizeof(ResultKind);
        return value;
    }

    private IEnumerable<ReadOnlyMemory<byte>> EncodeInParts(ReadOnlyMemory<byte> payload, ReplyParts parts)
    {
        for (int i = 0; i < groups.OfKeys.Length; i++)
        {
            ushort group = groups.OfKeys[i];
            ResultNode value = TakeValue(payload.Span, group);
            int longBytes = value.Bytes.Length >= ReplyParts.PartBytes ? value.Bytes.Length : 0;
            if (longBytes == 0)
            {
                WriteValue(parts.Writer, value);
            }

            if (longBytes > 0 || parts.IsFull)
            {
                foreach (ReadOnlyMemory<byte> part in parts.End(payload.Slice(_positions[group] - longBytes, longBytes)))
                {
                    yield return part;
                }
            }
        }

        foreach (ReadOnlyMemory<byte> part in parts.End(longString: default))
        {
            yield return part;
        }
    }
}
