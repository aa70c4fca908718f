using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Scripts;

/// <summary>A script of a transaction, and its place.</summary>
/// <param name="OperationBytes">The bytes of the operations that come before it.</param>
/// <param name="Run">The script.</param>
/// <param name="Cache">Where the script is cached after the commit, if it came with EVAL.</param>
internal readonly record struct QueuedScript(int OperationBytes, ScriptRun Run, ScriptStore? Cache)
{
    /// <summary>Caches the script if it came with EVAL.</summary>
    public void AddToCache() => Cache?.Add(Run.Script, isKept: false);
}

/// <summary>A transaction whose scripts, swaps and other operations run on the same copies.</summary>
/// <param name="operations">The operations of its batch, those that check what is watched first.</param>
/// <param name="key">One of their keys.</param>
/// <param name="scripts">The scripts, in their order.</param>
/// <param name="messages">The messages that are queued between them.</param>
internal sealed class TransactionRun(byte[] operations, byte[] key, IReadOnlyList<QueuedScript> scripts, QueuedMessages? messages)
    : IKeyProgram
{
    // The positions of the queued messages among all messages of the last run.
    private readonly List<int> _positions = [];
    private ArrayBufferWriter<byte> _batch = new();
    private ArrayBufferWriter<byte> _reply = new();
    private ArrayBufferWriter<byte> _items = new();

    // Where the results of the listings belong in the items.
    private readonly List<int> _listingsAt = [];
    private ScriptBudget? _budget;
    private int _swapsDone;
    private byte[] _operations = operations;
    private (byte[] Operations, int MaxResultBytes)? _fallback;

    /// <summary>Each SWAPDB. A deletion of <see cref="SwapPlan.Aside"/> marks its position.</summary>
    public IReadOnlyList<SwapProgram> Swaps { get; init; } = [];

    /// <summary>The operations of its batch.</summary>
    public ReadOnlySpan<byte> Operations => _operations;

    /// <summary>Whether a key that was watched had changed.</summary>
    public bool IsOvertaken { get; private set; }

    /// <summary>Why nothing took effect; empty when it did.</summary>
    public ReadOnlyMemory<byte> Failure { get; private set; }

    /// <summary>Whether the operations of the last run exceeded a limit, so that nothing took effect.</summary>
    public bool ExceedsLimit { get; private set; }

    /// <inheritdoc/>
    public string Name => string.Join(' ', scripts.Select(static script => script.Run.Name));

    /// <inheritdoc/>
    public bool Searches => scripts.Any(static script => script.Run.IsQueuedSearch);

    /// <inheritdoc/>
    public long Cost => _budget?.Cost ?? 0;

    /// <inheritdoc/>
    public long ResultBytes => _items.WrittenCount + scripts.Sum(static script => script.Run.ResultBytes);

    /// <summary>
    /// Runs other operations of the same lengths first. They exceed a limit if the results have more than so many bytes.
    /// </summary>
    public void TryFirst(byte[] larger, int maxResultBytes) => (_fallback, _operations) = ((_operations, maxResultBytes), larger);

    /// <summary>Undoes <see cref="TryFirst"/>, and halves the scripts' reads of streams. False if neither changes anything.</summary>
    public bool TryFallBack()
    {
        int halved = scripts.Count(static script => script.Run.TryHalveStreamReads());
        if (_fallback is null && halved == 0)
        {
            return false;
        }

        (_operations, _fallback) = (_fallback?.Operations ?? _operations, null);
        DropResult();
        return true;
    }

    /// <inheritdoc/>
    public void DropResult()
    {
        (_reply, _items) = (new(), new());
        foreach (QueuedScript script in scripts)
        {
            script.Run.DropResult();
        }
    }

    /// <inheritdoc/>
    public void Run(IKeyCopies copies)
    {
        (_budget, _swapsDone) = (null, 0);
        _items.ResetWrittenCount();
        _listingsAt.Clear();
        (IsOvertaken, ExceedsLimit, Failure) = (false, false, default);
        int done = 0;
        foreach (QueuedScript script in scripts)
        {
            if (!CarryOut(copies, _operations.AsSpan(done..script.OperationBytes)))
            {
                return;
            }

            done = script.OperationBytes;
            script.Run.Run(copies, _budget ??= script.Run.NewBudget(copies));
            if (copies.LacksKey)
            {
                return;
            }

            if (copies.IsGivenUp)
            {
                // The script tells why, as an error.
                Failure = script.Run.Error.ToArray();
                return;
            }
        }

        _ = CarryOut(copies, _operations.AsSpan(done)) && CheckResult(copies, ResultBytes);
    }

    /// <summary>The results of the operations, as a batch has them. Those of the listings come from the commit.</summary>
    public ReadOnlySpan<byte> GetItems(ReadOnlySpan<byte> listings)
    {
        if (_listingsAt.Count == 0)
        {
            return _items.WrittenSpan;
        }

        var all = new ArrayBufferWriter<byte>(_items.WrittenCount + listings.Length);
        int done = 0;
        foreach (int at in _listingsAt)
        {
            Invariant.Require(BatchItem.TryRead(ref listings, out BatchItem listing), "a commit reports the result of each listing");
            all.Write(_items.WrittenSpan[done..at]);
            listing.Write(all);
            done = at;
        }

        all.Write(_items.WrittenSpan[done..]);
        return all.WrittenSpan;
    }

    /// <inheritdoc/>
    public void MoveMessages(IBufferWriter<byte> commit)
    {
        _positions.Clear();
        IReadOnlyList<QueuedMessage> queued = messages?.All ?? [];
        var ofScripts = new ArrayBufferWriter<byte>();
        int position = 0;
        for (int script = 0; script <= scripts.Count && Failure.IsEmpty; script++)
        {
            while (_positions.Count < queued.Count && queued[_positions.Count].Scripts == script)
            {
                queued[_positions.Count].Write(commit);
                _positions.Add(position++);
            }

            if (script < scripts.Count)
            {
                ofScripts.ResetWrittenCount();
                scripts[script].Run.MoveMessages(ofScripts);
                commit.Write(ofScripts.WrittenSpan);
                position += CountRequests(ofScripts.WrittenSpan);
            }
        }
    }

    /// <inheritdoc/>
    public void OnPublished(ReadOnlySpan<byte> receivers)
    {
        foreach (int position in _positions)
        {
            ReadOnlySpan<byte> rest = receivers[(position * BatchItem.HeaderBytes)..];
            Invariant.Require(BatchItem.TryRead(ref rest, out BatchItem item), "a commit reports the receivers of each message");
            messages!.Receivers.Add(item.Number);
        }
    }

    private static int CountRequests(ReadOnlySpan<byte> requests)
    {
        int count = 0;
        for (; Request.TryRead(requests, out _, out int used) == OperationStatus.Done; requests = requests[used..])
        {
            count++;
        }

        return count;
    }

    private bool Swap(IKeyCopies copies, SwapProgram swap)
    {
        bool isDone = swap.TryRun(copies, _budget ??= swap.NewBudget(copies));
        if (swap.Error is { } error)
        {
            Failure = (byte[])[.. error, .. FaultText.TransactionAborted];
        }

        return isDone;
    }

    // A batch on copies holds only operations on keys.
    private bool CarryOut(IKeyCopies copies, ReadOnlySpan<byte> part)
    {
        int start = 0;
        for (int at = 0; Request.TryRead(part[at..], out Request operation, out int used) == OperationStatus.Done; at += used)
        {
            bool isSwap = _swapsDone < Swaps.Count && operation.Key.SequenceEqual(SwapPlan.Aside);
            if (operation.Operation.HasKey() && !isSwap)
            {
                continue;
            }

            if (!RunBatch(copies, part[start..at]) || !(isSwap ? Swap(copies, Swaps[_swapsDone++]) : TrySend(copies, operation)))
            {
                return false;
            }

            start = at + used;
            if (operation.Operation == Operation.Listing)
            {
                _listingsAt.Add(_items.WrittenCount);
            }
            else
            {
                default(BatchItem).Write(_items);
            }
        }

        return RunBatch(copies, part[start..]);
    }

    private bool RunBatch(IKeyCopies copies, ReadOnlySpan<byte> part)
    {
        if (part.IsEmpty)
        {
            return true;
        }

        const RequestFlags Flags = RequestFlags.Sequential | RequestFlags.AnySlot;
        bool isDone = TrySend(copies, new Request { Operation = Operation.Batch, Flags = Flags, Key = key, Value = part });
        ReadOnlySpan<byte> items = isDone ? _reply.WrittenSpan[Reply.HeaderBytes..] : default;
        items.CopyTo(_items.GetSpan(items.Length));
        _items.Advance(items.Length);
        Scratch.ReleaseIfLarge(ref _batch);
        Scratch.ReleaseIfLarge(ref _reply);
        return isDone && CheckResult(copies, _items.WrittenCount);
    }

    // The copies limit only the reply of one batch, and scripts and swaps split the operations into several.
    private bool CheckResult(IKeyCopies copies, long bytes)
    {
        bool fits = !(bytes > _fallback?.MaxResultBytes);
        if (!fits)
        {
            Fail(copies, new Reply { Fault = FaultCode.ValueTooLarge });
        }

        return fits;
    }

    /// <summary>Leaves the reply in <see cref="_reply"/>. False if the run has to end.</summary>
    private bool TrySend(IKeyCopies copies, in Request request)
    {
        _batch.ResetWrittenCount();
        _reply.ResetWrittenCount();
        request.Write(_batch);
        copies.SetFullMemoryRule(FullMemoryRule.RefusesGrowth);
        copies.CarryOut(_batch.WrittenSpan, _reply);
        Invariant.Require(Reply.TryRead(_reply.WrittenSpan, out Reply reply, out _) == OperationStatus.Done, "copies answer at once");
        if (reply.Fault == FaultCode.None)
        {
            return !copies.LacksKey;
        }

        if (!copies.LacksKey)
        {
            Fail(copies, reply);
        }

        return false;
    }

    private void Fail(IKeyCopies copies, in Reply reply)
    {
        copies.GiveUp();
        IsOvertaken = reply.Fault == FaultCode.ConditionFailed;
        ExceedsLimit = LimitErrors.IsLimit(reply.Fault, reply.Payload);
        Failure = FaultText.OfTransaction(reply with { Outcome = Outcome.NotApplied }, isWrite: true);
    }
}
