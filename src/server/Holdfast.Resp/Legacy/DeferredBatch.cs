using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Legacy;

/// <summary>
/// Below <see cref="FeatureLevels.Listings"/>, the batch of an EXEC is sent after some steps: each <see cref="CommandTrial"/>, and then
/// each <see cref="DatabaseSwap"/>, which adds its renames.
/// </summary>
/// <remarks>Delete it once clusters below level 18 can no longer be upgraded.</remarks>
internal sealed class DeferredBatch
{
    private readonly TransactionQueue _queue;
    private readonly GatheredReply _exec;
    private readonly ArrayBufferWriter<byte> _batch;
    private GatheredReply? _step;

    // The operations of the batch, with the renames of the swaps that have started.
    private BatchBuilder? _withRenames;
    private int _startedSwaps;

    /// <summary>Copies the batch. The replies to the steps arrive at <paramref name="exec"/>, which counts them as outstanding.</summary>
    public DeferredBatch(TransactionQueue queue, GatheredReply exec, in Request batch)
    {
        (_queue, _exec, _batch) = (queue, exec, new ArrayBufferWriter<byte>(batch.EncodedBytes));
        batch.Write(_batch);
    }

    /// <summary>Whether a step has started and not succeeded, so the batch has not been sent.</summary>
    public bool IsInStep => _step is not null;

    /// <summary>Whether a transaction that doesn't run on a draft has steps.</summary>
    public static bool IsNeeded(TransactionQueue queue) => queue is { IsWrite: true, Trials: not null } or { Swaps: not null };

    /// <summary>Starts the next step, or sends the batch after the last one.</summary>
    public void SendNext(RespSession session)
    {
        _step = null;
        while (_step is null && _queue.Trials is { } trials && trials.TryDequeue(out KeptCommand? next))
        {
            _step = next.Spec.Trial!(session, next.Command, _exec.Number);
        }

        while (_step is null && _startedSwaps < _queue.Swaps?.Count)
        {
            _step = StartSwap(session, _queue.Swaps[_startedSwaps++]);
        }

        _exec.Outstanding = _step?.Outstanding ?? 1;
        if (_step is null)
        {
            _ = Request.TryRead(_batch.WrittenSpan, out Request batch, out _);
            batch.Value = _withRenames is null ? batch.Value : _withRenames.ToRequest(batch.Key).Value;
            session.Send(batch, mayBeStale: false);
        }
    }

    /// <summary>Takes a reply to the current step. Returns the error for EXEC if the step has failed, and otherwise null.</summary>
    public byte[]? ContinueStep(RespSession session, int part, in Reply reply)
    {
        GatheredReply step = _step!;
        step.OnReply(session, part, reply);
        _exec.Outstanding = step.Outstanding;
        if (step.Failed)
        {
            return [.. step.Error, .. FaultText.TransactionAborted];
        }

        if (step.Outstanding == 0)
        {
            SendNext(session);
        }

        return null;
    }

    private DatabaseSwap? StartSwap(RespSession session, (int One, int Other) databases)
    {
        if (_withRenames is null)
        {
            _withRenames = new BatchBuilder();
            _ = Request.TryRead(_batch.WrittenSpan, out Request batch, out _);
            ReadOnlySpan<byte> rest = batch.Value;
            for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
            {
                _withRenames.Add(operation);
            }
        }

        var plan = new SwapPlan(databases.One, databases.Other);
        var swap = new DatabaseSwap(plan, session.Server.Gate.PartitionCount, _withRenames) { Number = _exec.Number };
        swap.Start(session);
        return swap.Outstanding > 0 ? swap : null;
    }
}
