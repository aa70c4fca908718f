using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>A step that a transaction waits for.</summary>
/// <param name="Operation">Which step it is.</param>
/// <param name="Transaction">The transaction.</param>
/// <param name="Attempt">The attempt that sent it.</param>
/// <param name="Part">The part whose partition gets it.</param>
internal readonly record struct PendingStep(Operation Operation, Transaction Transaction, TransactionId Attempt, SpreadBatch.Part Part);

/// <summary>
/// Encodes the steps of <see cref="TwoPhaseCommit"/>, submits them together, and matches replies to them. No transaction waits for an
/// abort or for the removal of its record, so those are delayed and retried here.
/// </summary>
internal sealed class StepSender(IRequestRouter router, IReplySink sink, AttemptTimers timers)
{
    private const uint FinishTimeoutMs = 1_000;

    /// <summary>Records are removed in groups, which share one disk sync.</summary>
    private const long RemovalDelayMicros = 10_000;

    private readonly Dictionary<ulong, PendingStep> _pending = [];
    private readonly Dictionary<ulong, AttemptRecord> _pendingAborts = [];
    private readonly List<(long RetryMicros, AttemptRecord Abort)> _failedAborts = [];
    private readonly List<AttemptRecord> _removals = [];
    private readonly Queue<PooledBuffer> _hugeSteps = new();
    private PooledBuffer _steps = NewBuffer();
    private PooledBuffer? _spareSteps;
    private ulong _lastId;
    private long _removalMicros;

    /// <summary>The session that sends the steps.</summary>
    public EngineSession Session { get; } = new(router, sink, isForwarder: false) { IsCounted = false, IsOfTransactions = true };

    /// <summary>Whether <see cref="Tick"/> has steps to send.</summary>
    public bool HasDelayed => _failedAborts.Count + _removals.Count > 0;

    /// <summary>Lets a partition try its operations and lock their keys.</summary>
    public void Prepare(Transaction transaction, SpreadBatch.Part part)
    {
        TransactionBody body = transaction.Describe(ModeOf(transaction) | transaction.Scope);
        body.Members = transaction.Round is { } round ? round.Describe(part) : default;
        var options = new Request { Argument = transaction.Claim.Argument, TimeMs = transaction.TimeMs, SlotVersion = part.SlotVersion };
        (options.Revision, options.Writer) = (new Revision(transaction.Rank), transaction.Writer);
        ulong id = Track(Operation.Prepare, transaction, part);
        Write(Operation.Prepare, part.Partition, id, timers.TimeoutMs(transaction.NextMicros), body, options, part.Operations);
    }

    /// <summary>Lets the home partition confirm its quorum, as for a read.</summary>
    public void ConfirmQuorum(Transaction transaction) => new Request
    {
        Operation = Operation.ReadIndex,
        Partition = transaction.HomePart.Partition,
        Id = Track(Operation.ReadIndex, transaction, transaction.HomePart),
        TimeoutMs = timers.TimeoutMs(timers.DeadlineOf(transaction)),
    }.Write(_steps);

    /// <summary>Lets the home partition commit, or store the failure. False if the decision is too large for a request.</summary>
    public bool TryDecide(Transaction transaction)
    {
        SpreadBatch.Part home = transaction.HomePart;
        bool fails = !transaction.Failure.IsEmpty;
        TransactionBody body = transaction.Describe(ModeOf(transaction)
            | (fails ? TransactionFlags.Fails : TransactionFlags.None)
            | (transaction.IsComputed ? TransactionFlags.Computed : TransactionFlags.None)
            | (transaction.NeedsAllPrepares ? TransactionFlags.HomePrepared : transaction.Scope));
        var answer = new ArrayBufferWriter<byte>();
        KeptAnswer.Write(transaction, answer);
        body.Participants = EncodeParticipants(transaction.Batch);
        body.Answer = answer.WrittenSpan;
        body.Members = transaction.Round is { } round ? round.Describe(home) : default;
        ChunkedBuffer? operations = fails || transaction.NeedsAllPrepares ? null : home.Operations;
        long operationBytes = operations?.Length ?? 0;

        // The home partition's results are known only when it applies the decision, so it checks the size of the whole reply.
        body.OtherResultBytes = operationBytes > 0 ? (uint)transaction.OtherResultBytes : 0;
        Request options = transaction.Request.Decode();
        (options.Flags, options.Argument, options.TimeMs) = (RequestFlags.None, transaction.Claim.Argument, 0);
        options.Revision = new Revision(transaction.Rank);
        options.SlotVersion = body.IsAboutAll || operations is not null ? home.SlotVersion : null;
        options.Messages = DecisionMessages.Of(transaction);

        // A computed reply was checked already, and is not made of the decision's results.
        options.ReplyLimit = transaction.IsComputed ? 0 : options.ReplyLimit;
        if (!StepRequest.Fits(body, operationBytes + options.Messages.Length))
        {
            return false;
        }

        ulong id = Track(Operation.Decide, transaction, home);
        Write(Operation.Decide, home.Partition, id, timers.TimeoutMs(timers.DeadlineOf(transaction)), body, options, operations);
        return true;
    }

    /// <summary>Lets a partition apply what it has prepared.</summary>
    public void Finish(Transaction transaction, SpreadBatch.Part part)
    {
        var options = new Request { Flags = transaction.HasAllResults ? RequestFlags.WithoutRevisions : RequestFlags.None };
        ulong id = Track(Operation.Finish, transaction, part);
        Write(Operation.Finish, part.Partition, id, FinishTimeoutMs, transaction.Describe(TransactionFlags.Commits), options);
    }

    /// <summary>Lets a partition drop what it has prepared. It is retried, because the keys stay locked until it arrives.</summary>
    public void Abort(Transaction transaction, SpreadBatch.Part part) => Abort(part.Partition, transaction.Describe());

    /// <summary>Lets the home partition drop its record of a transaction that all others have applied.</summary>
    public void RemoveRecord(Transaction transaction)
    {
        _removalMicros = _removals.Count == 0 ? timers.NowMicros + RemovalDelayMicros : _removalMicros;
        _removals.Add(new AttemptRecord(transaction.HomePart.Partition, transaction.Id, transaction.EndMs));
    }

    /// <summary>The step that a reply belongs to; null if no current attempt waits for it.</summary>
    public PendingStep? TakePending(in Reply reply)
    {
        if (_pendingAborts.Remove(reply.Id, out AttemptRecord abort) && reply.Fault != FaultCode.None && abort.EndMs > timers.UnixMs)
        {
            _failedAborts.Add((timers.NowMicros + AttemptTimers.ResendMicros, abort));
        }

        return _pending.Remove(reply.Id, out PendingStep step) && step.Attempt == step.Transaction.Id ? step : null;
    }

    /// <summary>Writes the aborts and removals that are due.</summary>
    public void Tick()
    {
        int due = 0;
        for (; due < _failedAborts.Count && _failedAborts[due].RetryMicros <= timers.NowMicros; due++)
        {
            AttemptRecord abort = _failedAborts[due].Abort;
            Abort(abort.Partition, new TransactionBody { Id = abort.Id, EndMs = abort.EndMs });
        }

        _failedAborts.RemoveRange(0, due);
        if (timers.NowMicros >= _removalMicros)
        {
            foreach ((PartitionId home, TransactionId id, ulong endMs) in _removals)
            {
                var body = new TransactionBody { Id = id, EndMs = endMs, Flags = TransactionFlags.Commits };
                Write(Operation.Finish, home, ++_lastId, FinishTimeoutMs, body, options: default);
            }

            _removals.Clear();
        }
    }

    /// <summary>Submits the steps that were written. An immediate reply may cause further steps, and another call.</summary>
    public void Submit()
    {
        if (_steps.Written.Length > 0)
        {
            PooledBuffer steps = _steps;
            (_steps, _spareSteps) = (_spareSteps ?? NewBuffer(), null);
            Session.SubmitAndClear(steps);
            _spareSteps = steps;
        }

        while (_hugeSteps.TryDequeue(out PooledBuffer? step))
        {
            Session.SubmitAndClear(step);
        }
    }

    private static PooledBuffer NewBuffer() => new(leastBytes: 4 << 10, keptBytes: 64 << 10);

    private static TransactionFlags ModeOf(Transaction transaction) =>
        transaction.Batch.IsSequential ? TransactionFlags.Sequential : TransactionFlags.None;

    private static byte[] EncodeParticipants(SpreadBatch batch)
    {
        byte[] participants = new byte[(batch.Parts.Count - 1) * sizeof(uint)];
        for (int i = 1; i < batch.Parts.Count; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(participants.AsSpan((i - 1) * sizeof(uint)), batch.Parts[i].Partition.Value);
        }

        return participants;
    }

    private ulong Track(Operation operation, Transaction transaction, SpreadBatch.Part part)
    {
        _pending.Add(++_lastId, new PendingStep(operation, transaction, transaction.Id, part));
        return _lastId;
    }

    private void Abort(PartitionId partition, in TransactionBody body)
    {
        _pendingAborts.Add(++_lastId, new AttemptRecord(partition, body.Id, body.EndMs));
        Write(Operation.Finish, partition, _lastId, FinishTimeoutMs, body, options: default);
    }

    private void Write(
        Operation operation, PartitionId partition, ulong id, uint timeoutMs, in TransactionBody body, scoped in Request options,
        ChunkedBuffer? operations = null)
    {
        // A huge step has a buffer of its own, which would otherwise be copied when the next step is added.
        bool isHuge = operations?.Length >= SharedArrays.MinBytes;
        PooledBuffer output = isHuge ? NewBuffer() : _steps;
        StepRequest.Write(operation, partition, id, timeoutMs, body, options, output, operations);
        if (isHuge)
        {
            _hugeSteps.Enqueue(output);
        }
    }

    /// <summary>What a partition keeps of an attempt until its end, in ms since the Unix epoch.</summary>
    private readonly record struct AttemptRecord(PartitionId Partition, TransactionId Id, ulong EndMs);
}
