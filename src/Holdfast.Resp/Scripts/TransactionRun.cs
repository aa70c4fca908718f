using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Scripts;

/// <summary>A script of a transaction, and its place.</summary>
/// <param name="OperationBytes">The bytes of the operations that come before it.</param>
/// <param name="Run">The script.</param>
internal readonly record struct QueuedScript(int OperationBytes, ScriptRun Run);

/// <summary>A transaction with scripts: they and the operations between them run on the same copies.</summary>
/// <param name="operations">The operations of its batch, those that check what is watched first.</param>
/// <param name="key">One of their keys.</param>
/// <param name="scripts">The scripts, in their order.</param>
/// <param name="messages">The messages that are queued between them.</param>
internal sealed class TransactionRun(byte[] operations, byte[] key, IReadOnlyList<QueuedScript> scripts, QueuedMessages? messages)
    : IKeyProgram
{
    // The positions of the queued messages among all messages of the last run.
    private readonly List<int> _positions = [];
    private readonly ArrayBufferWriter<byte> _batch = new();
    private readonly ArrayBufferWriter<byte> _reply = new();
    private readonly ArrayBufferWriter<byte> _items = new();
    private ScriptBudget? _budget;

    /// <summary>The databases of each SWAPDB. These commands come last.</summary>
    public IReadOnlyList<(int One, int Other)> Swaps { get; init; } = [];

    /// <summary>What came of the operations, as of those of a batch.</summary>
    public ReadOnlySpan<byte> Items => _items.WrittenSpan;

    /// <summary>Whether a key that was watched had changed.</summary>
    public bool IsOvertaken { get; private set; }

    /// <summary>Why nothing took effect; empty when it did.</summary>
    public ReadOnlyMemory<byte> Failure { get; private set; }

    /// <inheritdoc/>
    public string Name => string.Join(' ', scripts.Select(static script => script.Run.Name));

    /// <inheritdoc/>
    public long Cost => _budget?.Cost ?? 0;

    /// <inheritdoc/>
    public long ResultBytes => _items.WrittenCount + scripts.Sum(static script => script.Run.ResultBytes);

    /// <inheritdoc/>
    public void Run(IKeyCopies copies)
    {
        _budget = null;
        _items.ResetWrittenCount();
        (IsOvertaken, Failure) = (false, default);
        int done = 0;
        foreach (QueuedScript script in scripts)
        {
            if (!CarryOut(copies, operations.AsSpan(done..script.OperationBytes)))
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
                Failure = script.Run.Result[1..^2].ToArray();
                return;
            }
        }

        bool isRunning = CarryOut(copies, operations.AsSpan(done));
        for (int i = 0; isRunning && i < Swaps.Count; i++)
        {
            isRunning = Swap(copies, new SwapPlan(Swaps[i].One, Swaps[i].Other));
        }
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

    private bool Swap(IKeyCopies copies, SwapPlan plan)
    {
        for (int side = 0; side < 2; side++)
        {
            if (!TrySend(copies, plan.ListingOf(side)))
            {
                return false;
            }

            plan.AddPage(side, _reply.WrittenSpan[Reply.HeaderBytes..]);
        }

        if (plan.Error is { } error)
        {
            copies.GiveUp();
            Failure = (byte[])[.. Encoding.UTF8.GetBytes(error), .. FaultText.TransactionAborted];
            return false;
        }

        var renames = new BatchBuilder();
        plan.AddRenames(renames);
        return renames.Count == 0 || CarryOut(copies, renames.ToRequest(key).Value);
    }

    private bool CarryOut(IKeyCopies copies, ReadOnlySpan<byte> part)
    {
        if (part.IsEmpty)
        {
            return true;
        }

        const RequestFlags Flags = RequestFlags.Sequential | RequestFlags.AnySlot;
        bool isDone = TrySend(copies, new Request { Operation = Operation.Batch, Flags = Flags, Key = key, Value = part });
        _items.Write(isDone ? _reply.WrittenSpan[Reply.HeaderBytes..] : default);
        return isDone;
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
            return true;
        }

        if (!copies.LacksKey)
        {
            copies.GiveUp();
            IsOvertaken = reply.Fault == FaultCode.ConditionFailed;
            Failure = FaultText.OfTransaction(reply with { Outcome = Outcome.NotApplied }, isWrite: true);
        }

        return false;
    }
}
