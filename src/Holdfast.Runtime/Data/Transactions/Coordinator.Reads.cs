using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Transactions;

/// <content>
/// Batches with an operation on keys of several partitions, such as a copy from one to the other. Their keys are read, the batch is carried out on copies of them, and
/// the partitions set what it changed, on condition that all keys still are what they were.
/// </content>
internal sealed partial class Coordinator
{
    private void Read(Transaction transaction)
    {
        transaction.Phase = TransactionPhase.Reads;
        transaction.Reading = KeyReading.Of(transaction.Request.Decode());
        if (transaction.Reading.Keys.Count > Limits.MaxCopiedKeys)
        {
            AbandonCopies(transaction, LimitErrors.TooManyKeysToCopy);
            return;
        }

        foreach (ReadKey key in transaction.Reading.Keys)
        {
            Read(transaction, key, transaction.Home.Machine.State.FeatureLevel < FeatureLevels.Collections ? Operation.Get : Operation.Query);
            Read(transaction, key, Operation.Deadline);
        }

        if (transaction.Request.Operation == Operation.Cut)
        {
            var everywhere = SpreadBatch.Everywhere(transaction.Home.Group.Partition, _table.Ranges!.Partitions);
            transaction.Compute(everywhere, TransactionFlags.Cuts, _replies.NameOf(transaction));
            Prepare(transaction);
        }
        else if (transaction.Reading.Keys.Count == 0)
        {
            Compute(transaction, transaction.Reading);
        }
    }

    private void Read(Transaction transaction, ReadKey key, Operation operation)
    {
        ulong number = ++_lastNumber;
        _asked.Add(number, new Asked(operation, transaction, null, transaction.Id) { Key = key });
        uint timeoutMs = (uint)Math.Max(1, (transaction.Request.DeadlineMicros - _nowMicros) / 1_000);
        byte[] value = operation == Operation.Query ? KeyContent.Ask(key.Name) : [];
        long argument = operation == Operation.Deadline ? AbsenceMark.Argument : 0;
        new Request { Operation = operation, Key = key.Name, Value = value, Argument = argument, Id = number, TimeoutMs = timeoutMs }
            .Write(_steps);
    }

    private void Read(Transaction transaction, in Asked asked, in Reply reply)
    {
        if (reply.Fault == FaultCode.InvalidArgument)
        {
            AbandonCopies(transaction, KeyContent.ErrorOf(reply.Payload));
            return;
        }

        if (reply.Fault != FaultCode.None)
        {
            Rest(transaction, reply.RetryAfterMs);
            return;
        }

        KeyReading reading = transaction.Reading!;
        reading.Bytes += reply.Payload.Length;
        if (_options.ResultLimit > 0 && reading.Bytes > _options.ResultLimit)
        {
            AbandonCopies(transaction, BufferBudget.DescribeTooLarge("the data to copy from other partitions", _options.ResultLimit));
            return;
        }

        asked.Key!.Take(asked.Operation, reply);
        if (!reading.IsDone)
        {
            return;
        }

        if (!reading.IsSound)
        {
            BeginAttempt(transaction);
            return;
        }

        Compute(transaction, reading);
    }

    private void Compute(Transaction transaction, KeyReading reading)
    {
        (TransactionId id, uint level) = (transaction.Id, transaction.Home.Machine.State.FeatureLevel);
        if (reading.Keys.Sum(static key => key.Type == KeyType.String ? 0L : key.Value.Length) <= _options.SliceSteps)
        {
            PrepareComputed(transaction, Compute(_newScratch(), transaction.Request.Decode(), reading, id, level));
            return;
        }

        // Large collections: another attempt would only repeat the work. The request may be released while the job runs.
        transaction.NextMicros = transaction.Request.DeadlineMicros;
        byte[] request = transaction.Request.Bytes.ToArray();
        Computation computed = default;
        _table.LongWork.Add(new LongJob(
            _newScratch,
            scratch =>
            {
                _ = Request.TryRead(request, out Request batch, out _);
                computed = Compute(scratch, batch, reading, id, level);
            },
            isWanted: () => transaction.Id == id && transaction.Phase == TransactionPhase.Reads,
            done: () =>
            {
                PrepareComputed(transaction, computed);
                Send();
            }));
    }

    private Computation Compute(KeyspaceState scratch, in Request batch, KeyReading reading, TransactionId id, uint level)
    {
        using var run = new ScratchRun(scratch, reading, _table.PartitionBy, _options.Self, _clock) { FeatureLevel = level };
        ReadOnlyMemory<byte> reply = run.Run(batch, reading, id);
        return new Computation(reply, run.DescribeChanges(reading), run.Scope, run.Database);
    }

    private void PrepareComputed(Transaction transaction, Computation computed)
    {
        Request batch = transaction.Request.Decode();
        int maxOperations = Limits.MaxBatchOperationsAt(transaction.Home.Machine.State.FeatureLevel);
        if (computed.Changes is not { } changes || changes.Count > maxOperations)
        {
            AbandonCopies(transaction, LimitErrors.ChangesTooLarge(maxOperations));
            return;
        }

        SpreadBatch operations = changes.Count == 0
            ? SpreadBatch.Everywhere(transaction.Home.Group.Partition, _table.Ranges!.Partitions)
            : SpreadBatch.TrySplit(changes.ToRequest(batch.Key), transaction.Home.Group.Partition, _table.Ranges!, _table.PartitionBy)
                ?? throw Invariant.Unreachable("a computed operation is about one key");
        if (computed.Scope != TransactionFlags.None)
        {
            operations.ReachAll(_table.Ranges!.Partitions);
        }

        transaction.Compute(operations, computed.Scope, computed.Reply, computed.Database);
        Prepare(transaction);
    }

    private ScratchRun NewRun(KeyReading reading, uint level) =>
        new(_newScratch(), reading, _table.PartitionBy, _options.Self, _clock) { FeatureLevel = level };

    /// <summary>The copies exceed a limit. A plan that copies nothing can still succeed; otherwise the request is refused.</summary>
    private void AbandonCopies(Transaction transaction, string limit)
    {
        transaction.ExceededLimit ??= limit;
        if (transaction.Plan is { CopiesKeys: false })
        {
            BeginAttempt(transaction);
            return;
        }

        var refusal = new Reply { Fault = FaultCode.ValueTooLarge, Outcome = Outcome.NotApplied, Flags = ReplyFlags.AsWhole };
        refusal.Payload = Encoding.UTF8.GetBytes(transaction.ExceededLimit);
        RefuseUnprepared(transaction, refusal);
    }

    /// <summary>What a batch gave on copies of its keys, and what it changed; no changes if they exceed the limit of a batch.</summary>
    private readonly record struct Computation(ReadOnlyMemory<byte> Reply, BatchBuilder? Changes, TransactionFlags Scope, byte Database);
}
