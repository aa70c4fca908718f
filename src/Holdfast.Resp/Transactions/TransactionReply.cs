using Holdfast.Api;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Transactions;

/// <summary>The reply of EXEC: one for each queued command, up to the first one that is carried out by itself; null when a watched key had changed.</summary>
internal sealed class TransactionReply(TransactionExecutor executor, TransactionQueue queue, int? databaseBefore) : GatheredReply
{
    private HeldReply _items;
    private bool _checkFailed;

    /// <summary>Of a transaction with scripts: its run.</summary>
    public TransactionRun? Run { get; init; }

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => held.Release(_items);

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.ConditionFailed;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _checkFailed = reply.Fault == FaultCode.ConditionFailed || Run is { IsOvertaken: true };
        if (_checkFailed)
        {
            executor.OnAborted(databaseBefore);
        }
        else if (Run is { Failure.IsEmpty: false })
        {
            executor.OnAborted(databaseBefore);
            Fail(Run.Failure.Span);
            return false;
        }
        else
        {
            ReadOnlySpan<byte> items = Run is null ? reply.Payload : Run.Items;
            _items = session.Hold(items);
            executor.OnCommitted(queue, items);
        }

        return !_checkFailed;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (_checkFailed)
        {
            writer.NullArray();
        }
        else
        {
            queue.Write(writer, _items.Bytes);
        }
    }
}
