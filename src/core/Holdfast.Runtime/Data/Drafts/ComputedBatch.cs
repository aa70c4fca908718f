using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Drafts.Remote;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>A batch with data flow across partitions, or with a flush, as a program on a draft (docs/adr/0073).</summary>
internal sealed class ComputedBatch : DraftJob
{
    // The steps of EngineOptions.SliceSteps that one element or key takes.
    private const int ElementSteps = 16;

    // Copying so many bytes takes about as long.
    private const int ElementBytes = 512;

    private readonly EngineOptions _options;
    private readonly byte[] _request;
    private readonly ReplyHandler _onReply;
    private readonly ArrayBufferWriter<byte> _reply = new();
    private readonly BatchBuilder _next = new();
    private ArrayBufferWriter<byte> _items = new();
    private int _done;
    private ulong _lastId;

    // Set while it runs on a draft that it shares with other transactions.
    private Action<bool>? _endChange;

    /// <summary>A job that has not run yet.</summary>
    /// <param name="options">The engine's options.</param>
    /// <param name="batch">The encoded batch, which was validated.</param>
    /// <param name="onReply">Takes the reply to the batch once it is committed, or the reason why it was not.</param>
    public ComputedBatch(EngineOptions options, ReadOnlySpan<byte> batch, ReplyHandler onReply)
    {
        (_options, _request, _onReply) = (options, batch.ToArray(), onReply);
        Keys = RequestNames.KeysOf(Batch);
    }

    /// <summary>The transaction that names the snapshot, if the batch requests one.</summary>
    public TransactionId Id { get; init; }

    /// <summary>What the last run does to all keys, before its other changes.</summary>
    public TransactionFlags Scope { get; private set; }

    /// <summary>The databases that the last run flushes, if any.</summary>
    public FlushScope? Flush { get; private set; }

    /// <summary>The listings of the last run. The partitions run them before its changes.</summary>
    public List<ListingMerge> Listings { get; } = [];

    /// <summary>The encoded reply of the last run, without what only the partitions know: new revisions, and listed keys.</summary>
    public ReadOnlyMemory<byte> EncodedReply => _reply.WrittenMemory;

    /// <summary>False if the last run has reached a limit, or has failed after a write, which a draft can't always undo.</summary>
    public bool CanShareDraft { get; private set; }

    /// <inheritdoc/>
    public override long ResultBytes => _reply.WrittenCount;

    private Request Batch
    {
        get
        {
            _ = Request.TryRead(_request, out Request batch, out _);
            return batch;
        }
    }

    /// <summary>
    /// Runs it as one change, or a pack as one change for each of its requests. <paramref name="endChange"/> is called after each, and
    /// learns whether the request was a batch.
    /// </summary>
    public void RunInChanges(Workspace workspace, Action<bool> endChange)
    {
        _endChange = endChange;
        Run(workspace);
        endChange(_lastId != 0);
    }

    /// <inheritdoc/>
    public override void End(in Reply outcome)
    {
        if (outcome.Fault == FaultCode.None)
        {
            _ = Reply.TryRead(_reply.WrittenSpan, out Reply reply, out _);
            _onReply(reply);
            return;
        }

        // Rounds and their limits word their errors for scripts.
        string detail = Encoding.UTF8.GetString(outcome.Payload).Replace("script", "command", StringComparison.Ordinal);
        _onReply(outcome with { Id = Batch.Id, Number = -1, Payload = Encoding.UTF8.GetBytes(detail) });
    }

    /// <inheritdoc/>
    protected override void Run(Workspace workspace)
    {
        CanShareDraft = false;
        if (workspace.Slices is null && EstimateElements(workspace) > _options.SliceSteps / ElementSteps)
        {
            workspace.Interrupt();
            return;
        }

        workspace.IsEstimated = true;
        _items.ResetWrittenCount();
        Listings.Clear();
        (_done, Scope, Flush) = (0, TransactionFlags.None, null);
        Reply reply = Execute(workspace, Batch);
        if (reply is { Fault: FaultCode.ValueTooLarge, Outcome: Outcome.Done } || _items.WrittenCount > workspace.MaxReplyBytes)
        {
            reply = TransactionReplies.ReplyTooLong;
        }
        else if (ReplyLimits.Exceeds(_items.WrittenCount, Batch.ReplyLimit))
        {
            reply = TransactionReplies.OverBudget(Batch.ReplyLimit);
        }

        CanShareDraft = reply.Fault == FaultCode.None || (reply.Fault != FaultCode.ValueTooLarge && !HasWriteBefore(reply.Number));
        if (reply.Fault == FaultCode.None)
        {
            reply.Payload = _items.WrittenSpan;
            Listings.AddRange(workspace.OnDatabases?.Listings ?? []);
            if (workspace.OnDatabases?.Flush is { } flush)
            {
                (Scope, Flush) = (Scope | flush.Flags, flush);
            }
        }
        else
        {
            // The commit still checks the keys, since the failure follows from them.
            Scope = TransactionFlags.None;
            workspace.GiveUp();
        }

        (reply.Id, reply.ServedBy) = (Batch.Id, _options.Self);
        reply.Revision = reply.Fault == FaultCode.None || Workspace.IsOwn(reply.Revision) ? Revision.None : reply.Revision;
        _reply.ResetWrittenCount();
        reply.Write(_reply);
        Scratch.ReleaseIfLarge(ref _items);
    }

    // Moves, pops and reads with a COUNT use only a few elements, however large their keys are.
    private static long MaxElementsPerKey(Function function, ReadOnlySpan<byte> call)
    {
        return function switch
        {
            Function.LMove or Function.SMove => 1,
            Function.LMPop or Function.ZMPop => KeyContent.ArgumentsOf(call).Others is [_, _, var count] ? CountOf(count) : 1,
            Function.XRead => CountOf(KeyContent.ArgumentsOf(call).Others.FirstOrDefault()),
            Function.XReadGroup => CountOf(KeyContent.ArgumentsOf(call).Others.ElementAtOrDefault(2)),
            _ => long.MaxValue,
        };

        static long CountOf(byte[]? text) => Utf8Parser.TryParse(text, out long count, out _) && count > 0 ? count : long.MaxValue;
    }

    private Reply Execute(Workspace workspace, scoped Request batch)
    {
        bool isSequential = batch.Flags.HasFlag(RequestFlags.Sequential);
        bool separatesRequests = _endChange is not null && PipelinePack.IsPack(batch);
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (separatesRequests && _next.Count > 0 && (operation.Id == 0 || operation.Id != _lastId))
            {
                if (ExecuteNext(workspace, isSequential) is { Fault: not FaultCode.None } failed)
                {
                    return failed;
                }

                _endChange!(_lastId != 0);
            }

            _lastId = operation.Id;
            if (operation.Operation is not (Operation.Flush or Operation.Cut or Operation.Listing))
            {
                // No key has such a revision, and it must not be taken for that of a copy.
                operation.Revision = Workspace.IsOwn(operation.Revision) ? CopyConditions.Unmet : operation.Revision;
                _next.Add(operation);
                continue;
            }

            if (ExecuteNext(workspace, isSequential) is { Fault: not FaultCode.None } failure)
            {
                return failure;
            }

            if (operation.Operation == Operation.Cut)
            {
                SpreadBatch.WriteMoment(Id, _items);
                Scope = TransactionFlags.Cuts;
            }
            else if (workspace.ExecuteOnDatabases(operation, _done) is { Fault: not FaultCode.None } refusal)
            {
                return refusal;
            }
            else
            {
                default(BatchItem).Write(_items);
            }

            _done++;
        }

        return ExecuteNext(workspace, isSequential);
    }

    private Reply ExecuteNext(Workspace workspace, bool isSequential)
    {
        if (_next.Count == 0)
        {
            return new Reply { Number = -1 };
        }

        Reply reply = workspace.Execute(_next.ToRequest(Keys[0], isSequential));
        if (reply.Fault == FaultCode.None)
        {
            AddItems(reply.Payload);
        }
        else if (reply.Number >= 0)
        {
            reply.Number += _done;
        }

        _done += _next.Count;
        _next.Reset();
        return reply;
    }

    // A negative index stands for the whole batch.
    private bool HasWriteBefore(long index)
    {
        ReadOnlySpan<byte> rest = Batch.Value;
        for (; index != 0 && Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; index--)
        {
            if (operation.Operation.IsWrite() && !operation.Row().IsCheck)
            {
                return true;
            }

            rest = rest[used..];
        }

        return false;
    }

    private void AddItems(ReadOnlySpan<byte> items)
    {
        Span<byte> copy = _items.GetSpan(items.Length);
        items.CopyTo(copy);
        ReadOnlySpan<byte> rest = items;
        for (int at = 0; BatchItem.TryRead(ref rest, out BatchItem item); at = items.Length - rest.Length)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(
                copy[(at + BatchItem.RevisionAt)..], Workspace.IsOwn(item.Revision) ? 0 : item.Revision.Value);
        }

        _items.Advance(items.Length);
    }

    // A command can pause only if the run has slices from its start. A wrong estimate never changes a result.
    private long EstimateElements(Workspace workspace)
    {
        long elements = Keys.Count;
        ReadOnlySpan<byte> rest = Batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            Function function = KeyRoles.FunctionOf(operation);
            ScriptKey[] keys = operation.Operation.HasKey() ? workspace.KeysOf(operation) : [];
            bool isBounded = keys.Length == 1 && !operation.Row().ShowsValues && !CallEstimates.IsUnbounded(function);
            long maxElements = MaxElementsPerKey(function, operation.Value);
            List<long> sizes = [];
            for (int i = 0; i < keys.Length && !isBounded; i++)
            {
                if (!KeyRoles.IgnoresContent(operation, i))
                {
                    sizes.Add(Math.Min(maxElements, Math.Max(keys[i].Elements, keys[i].Bytes / ElementBytes)));
                }
            }

            elements += sizes.Count == 0 ? 0
                : KeyRoles.IsIntersection(function) ? sizes.Min() * sizes.Count
                : KeyRoles.IsDifference(function) ? Math.Min(sizes.Sum(), sizes[0] * sizes.Count)
                : sizes.Sum();
        }

        return elements;
    }
}
