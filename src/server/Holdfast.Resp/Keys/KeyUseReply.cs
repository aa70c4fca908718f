using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Keys;

/// <summary>OBJECT IDLETIME and OBJECT FREQ.</summary>
internal sealed class KeyUseReply(UseMeasure asked) : GatheredReply
{
    private long? _number;

    /// <summary>Asks about a key.</summary>
    public void Start(RespSession session, ReadOnlySpan<byte> key)
    {
        Outstanding++;
        session.Send(new Request { Operation = Operation.Measure, Key = key, Argument = (long)asked, Id = RequestId.Of(Number, 0) });
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if ((reply.Flags & ReplyFlags.Found) == ReplyFlags.None)
        {
            return false;
        }

        if (reply.Payload.SequenceEqual(UseMeasures.Told))
        {
            _number = reply.Number;
        }
        else
        {
            Fail([
                .. asked == UseMeasure.Frequency
                    ? "ERR An LFU maxmemory policy is not selected, access frequency not tracked."u8
                    : "ERR An LFU maxmemory policy is selected, idle time not tracked."u8,
                .. " Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust."u8]);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (_number is { } number)
        {
            writer.Integer(number);
        }
        else
        {
            writer.Null();
        }
    }
}
