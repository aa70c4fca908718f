using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Legacy;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Transactions;

/// <summary>The reply of EXEC: one for each queued command, up to the first one that is carried out by itself; null when a watched key had changed.</summary>
internal sealed class TransactionReply(TransactionExecutor executor, TransactionQueue queue, int? databaseBefore) : GatheredReply
{
    private HeldReply _items;
    private bool _checkFailed;
    private GatheredReply? _trial;
    private ArrayBufferWriter<byte>? _batch;

    // The operations of the deferred batch, with the renames of the swaps that have started.
    private BatchBuilder? _withRenames;
    private int _startedSwaps;

    /// <summary>Its run, if it has scripts or a SWAPDB. Older clusters may use a <see cref="DatabaseSwap"/> instead.</summary>
    public TransactionRun? Run { get; init; }

    /// <summary>The keys that the <see cref="Run"/> declares.</summary>
    public IReadOnlyList<byte[]> RunKeys { get; init; } = [];

    /// <summary>Whether its batch carries the queued messages, so that the reply ends with their receivers.</summary>
    public bool HasMessages { get; init; }

    /// <summary>Keeps the batch until the trials of the transaction's commands have succeeded.</summary>
    public void Defer(in Request batch) => batch.Write(_batch = new ArrayBufferWriter<byte>(batch.EncodedBytes));

    /// <summary>Starts the next trial or SWAPDB listing, or sends the deferred batch or the run after the last one.</summary>
    public void SendNext(RespSession session)
    {
        _trial = null;
        while (_trial is null && queue.Trials is { } trials && trials.TryDequeue(out KeptCommand? next))
        {
            _trial = next.Spec.Trial!(session, next.Command, Number);
        }

        while (_trial is null && Run is null && _startedSwaps < queue.Swaps?.Count)
        {
            _trial = StartSwap(session, queue.Swaps[_startedSwaps++]);
        }

        Outstanding = _trial?.Outstanding ?? 1;
        if (_trial is null && Run is not null)
        {
            session.Scripts.Run(Number, Run, RunKeys);
        }
        else if (_trial is null)
        {
            _ = Request.TryRead(_batch!.WrittenSpan, out Request batch, out _);
            batch.Value = _withRenames is null ? batch.Value : _withRenames.ToRequest(batch.Key).Value;
            session.Send(batch, mayBeStale: false);
        }
    }

    /// <inheritdoc/>
    public override Deed? Describe(CommandSpec spec) =>
        queue.AuditedCommand is { } command && !_checkFailed ? RequestAudit.DescribeFlush(command) : null;

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => held.Release(_items);

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.ConditionFailed;

    /// <inheritdoc/>
    protected override byte[] OnFault(in Reply reply)
    {
        if (reply.Outcome == Outcome.NotApplied)
        {
            executor.OnAborted(databaseBefore);
        }
        else if (Run is not null && IsWrite && _trial is null)
        {
            executor.OnUnknownWrites(Number);
        }

        return FaultText.OfTransaction(reply, IsWrite && _trial is null);
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (_trial is not null)
        {
            ContinueTrial(_trial, session, part, reply);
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
            _items = session.Hold(items);
            if (HasMessages)
            {
                queue.Messages!.ReadReceivers(items);
            }

            if (Run is not null)
            {
                session.Tracking?.Writes.OnTransaction(Number, Run.Operations, items);
                executor.OnRunCommitted(session, queue, Number);
            }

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

    private DatabaseSwap? StartSwap(RespSession session, (int One, int Other) databases)
    {
        if (_withRenames is null)
        {
            _withRenames = new BatchBuilder();
            _ = Request.TryRead(_batch!.WrittenSpan, out Request batch, out _);
            ReadOnlySpan<byte> rest = batch.Value;
            for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
            {
                _withRenames.Add(operation);
            }
        }

        var plan = new SwapPlan(databases.One, databases.Other);
        var swap = new DatabaseSwap(plan, session.Server.Gate.PartitionCount, _withRenames) { Number = Number };
        swap.Start(session);
        return swap.Outstanding > 0 ? swap : null;
    }

    private void ContinueTrial(GatheredReply trial, RespSession session, int part, in Reply reply)
    {
        if (Failed)
        {
            return;
        }

        trial.OnReply(session, part, reply);
        Outstanding = trial.Outstanding;
        if (trial.Failed)
        {
            executor.OnAborted(databaseBefore);
            Fail([.. trial.Error, .. FaultText.TransactionAborted]);
        }
        else if (Outstanding == 0)
        {
            SendNext(session);
        }
    }
}
