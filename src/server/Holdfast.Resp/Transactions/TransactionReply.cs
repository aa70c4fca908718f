using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Transactions;

/// <summary>The reply of EXEC: one for each queued command, up to the first one that is carried out by itself; null when a watched key had changed.</summary>
internal sealed class TransactionReply(TransactionExecutor executor, TransactionQueue queue, int? databaseBefore) : GatheredReply
{
    private HeldReply _items;
    private bool _checkFailed;
    private bool _isEncoding;
    private ArrayBufferWriter<byte>? _fallback;

    /// <summary>Its run, if it has scripts or a SWAPDB.</summary>
    public TransactionRun? Run { get; init; }

    /// <summary>The keys that the <see cref="Run"/> declares.</summary>
    public IReadOnlyList<byte[]> RunKeys { get; init; } = [];

    /// <summary>Whether its batch carries the queued messages, so that the reply ends with their receivers.</summary>
    public bool HasMessages { get; init; }

    /// <inheritdoc/>
    public override bool CompletesEarlierReplies => true;

    /// <summary>Starts the <see cref="Run"/>.</summary>
    public void Start(RespSession session) => session.Scripts.Run(Number, Run!, RunKeys);

    /// <summary>Copies a batch to send instead if a limit refuses the transaction. No later command may run before it.</summary>
    public void SetFallback(in Request batch)
    {
        _fallback = new ArrayBufferWriter<byte>(batch.EncodedBytes);
        batch.Write(_fallback);
    }

    /// <inheritdoc/>
    public override Deed? Describe(CommandSpec spec) =>
        queue.AuditedCommand is { } command && !_checkFailed ? RequestAudit.DescribeFlush(command) : null;

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => held.Release(_items);

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.ConditionFailed;

    /// <inheritdoc/>
    protected override bool TryResend(RespSession session, in Reply reply) =>
        reply.Outcome == Outcome.NotApplied && LimitErrors.IsLimit(reply.Fault, reply.Payload) && TryFallBack(session);

    /// <inheritdoc/>
    protected override byte[] OnFault(in Reply reply)
    {
        if (reply.Outcome == Outcome.NotApplied)
        {
            executor.OnAborted(databaseBefore);
        }
        else if (Run is not null && IsWrite)
        {
            executor.OnUnknownWrites(Number);
        }

        return FaultText.OfTransaction(reply, IsWrite);
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _fallback = null;
        if (_isEncoding)
        {
            _items = session.Replies.HoldInPlace(queue.OnDumpsEncoded());
            executor.OnCommitted(queue, _items.Bytes);
            return true;
        }

        if (Run is { ExceedsLimit: true } && TryFallBack(session))
        {
            return false;
        }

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
            ReadOnlySpan<byte> items = Run is null ? reply.Payload : Run.GetItems(reply.Payload);
            if (HasMessages)
            {
                queue.Messages!.ReadReceivers(items);
            }

            if (Run is not null)
            {
                session.Tracking?.Writes.OnTransaction(Number, Run.Operations, items);
                executor.OnRunCommitted(session, queue, Number);
            }

            _isEncoding = TryStartDumps(session, reply.Id, items);
            if (_isEncoding)
            {
                Outstanding++;
            }
            else
            {
                _items = session.Hold(items);
                executor.OnCommitted(queue, items);
            }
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

    // Repeats the transaction with a share of the reply for each stream.
    private bool TryFallBack(RespSession session)
    {
        if (Run?.TryFallBack() == true)
        {
            Outstanding++;
            Start(session);
            return true;
        }

        if (_fallback is not { } fallback)
        {
            return false;
        }

        _fallback = null;
        _ = Request.TryRead(fallback.WrittenSpan, out Request batch, out _);
        Outstanding++;
        session.Send(batch, mayBeStale: false);
        return true;
    }

    private bool TryStartDumps(RespSession session, ulong id, ReadOnlySpan<byte> items) =>
        queue.Dumps is { } dumps && !session.Replies[Number].Is(PendingFlags.Silent) && dumps.TryStart(session.Dumps, id, items);
}
