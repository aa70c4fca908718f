using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>What the results of a round mean for a <see cref="BatchPlan"/>.</summary>
internal enum RoundOutcome : byte
{
    /// <summary>The prepared steps have the effect of the batch, so they can be committed.</summary>
    Confirmed,

    /// <summary>Other steps must be prepared.</summary>
    Revised,

    /// <summary>The batch can't be expressed as steps.</summary>
    Failed,
}

/// <summary>
/// A sequential batch that pops or moves elements, rewritten so that each operation stays in one partition (docs/adr/0051). The steps are
/// prepared in rounds until their results confirm them. No collection is copied to take an element from it. A <see cref="PipelinePack"/>
/// with operations across partitions always runs this way (docs/adr/0057).
/// </summary>
internal sealed class BatchPlan
{
    /// <summary>After this many rounds, one attempt runs on a draft: a long chain of dependent moves is cheaper that way.</summary>
    private const int MaxRounds = 32;

    /// <summary>The limit for a plan that copies keys, and for a pack. Copies of values that depend on the time never match.</summary>
    private const int MaxCopyingRounds = 6;

    /// <summary>A pack is refused after this many attempts, so that one unavailable partition doesn't fail all its requests.</summary>
    private const int MaxPackAttempts = 2;

    // Each operation either passes through as it was encoded, or is split.
    private readonly List<(byte[]? Encoded, SplitOperation? Split, ulong Id)> _operations = [];

    // Reads that lock every key of a pack in each round. A retry thereby waits until an earlier attempt is applied everywhere.
    private readonly ArrayBufferWriter<byte> _lockingReads = new();
    private readonly bool _isPack;
    private readonly RoutingTable _table;
    private readonly SlotLayout _layout;
    private readonly ArrayBufferWriter<byte> _items = new();
    private bool _hasStarted;

    private BatchPlan(RoutingTable table, bool isPack) => (_table, _layout, _isPack) = (table, table.Layout!, isPack);

    /// <summary>Whether an operation needs its keys whole.</summary>
    public bool CopiesKeys { get; private set; }

    /// <summary>The results of the batch's own operations, once a round is confirmed.</summary>
    public ReadOnlySpan<byte> Items => _items.WrittenSpan;

    /// <summary>Plans a batch that was validated; null if it takes no elements, or has to run on a draft.</summary>
    public static BatchPlan? TryCreate(in Request batch, ScriptServices services)
    {
        RoutingTable table = services.Table;
        bool isPack = PipelinePack.IsPack(batch);
        bool isSequential = batch.Operation == Operation.Batch && (batch.Flags & RequestFlags.Sequential) != RequestFlags.None;
        if (!isSequential || !(isPack ? MergeRules.CanMerge(batch) : CanPlan(batch.Value)))
        {
            return null;
        }

        var plan = new BatchPlan(table, isPack);
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (operation.Operation is Operation.Cut or Operation.Listing
                || KeysPlace.Of(operation, plan._layout, table.PartitionBy) is not null)
            {
                plan._operations.Add((rest[..consumed].ToArray(), null, operation.Id));
                continue;
            }

            if ((TrySplit(operation) ?? CopiedOperation.TryCreate(operation, services)) is not { } split)
            {
                return null;
            }

            plan.CopiesKeys |= split is CopiedOperation;
            plan._operations.Add((null, split, operation.Id));
            if (isPack && split is not CopiedOperation)
            {
                foreach (byte[] key in RequestNames.KeysOf(operation))
                {
                    new Request { Operation = Operation.Deadline, Key = key }.Write(plan._lockingReads);
                }
            }
        }

        return plan;
    }

    /// <summary>Whether another round is worth trying, after this many revised rounds and attempts.</summary>
    public bool AllowsRound(int rounds, int attempts) =>
        rounds < (CopiesKeys || _isPack ? MaxCopyingRounds : MaxRounds) && !(_isPack && attempts > MaxPackAttempts);

    /// <summary>The steps of the next round, by partition.</summary>
    public SpreadBatch NextRound(PartitionId home)
    {
        if (!_hasStarted)
        {
            Start();
        }

        var steps = new ArrayBufferWriter<byte>();
        foreach ((byte[]? encoded, SplitOperation? split, ulong id) in _operations)
        {
            steps.Write(encoded);
            foreach (byte[] step in split?.Steps.OfType<byte[]>() ?? [])
            {
                // In a pack, the id says which request a step belongs to.
                _ = Request.TryRead(step, out Request request, out _);
                request.Id = id;
                request.Write(steps);
            }
        }

        steps.Write(_lockingReads.WrittenSpan);
        var batch = new Request { Operation = Operation.Batch, Flags = RequestFlags.Sequential, Value = steps.WrittenSpan };
        return SpreadBatch.TrySplit(batch, home, _layout, _table.PartitionBy)
            ?? throw Invariant.Unreachable("a step has one partition");
    }

    /// <summary>Takes the results of all steps of a round, in their order.</summary>
    public RoundOutcome TakeResults(ReadOnlyMemory<byte> items, PlantedBugs bugs)
    {
        bool isConfirmed = true;
        _items.ResetWrittenCount();
        foreach ((_, SplitOperation? split, _) in _operations)
        {
            if (split is null)
            {
                _items.Write(StepResult.Take(ref items).Encoded);
                continue;
            }

            isConfirmed &= split.TakeResults(ref items, bugs);
            if (split.HasFailed)
            {
                return RoundOutcome.Failed;
            }

            if (isConfirmed)
            {
                split.WriteItem(_items);
            }
        }

        return isConfirmed ? RoundOutcome.Confirmed : RoundOutcome.Revised;
    }

    /// <summary>Whether operations of a batch pop or move elements, or read streams, and none is a flush.</summary>
    public static bool CanPlan(ReadOnlySpan<byte> rest)
    {
        bool avoidsCopies = false;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (operation.Operation == Operation.Flush)
            {
                return false;
            }

            avoidsCopies |= operation.Operation is Operation.Call or Operation.Query
                && NeedsNoCopy(CallBody.FunctionOf(operation.Value));
        }

        return avoidsCopies;
    }

    private static bool NeedsNoCopy(Function function) => function is Function.LMove or Function.SMove or Function.LMPop or Function.ZMPop
        or Function.LPop or Function.RPop or Function.SPop or Function.ZPopMin or Function.ZPopMax or Function.XRead or Function.XReadGroup
        or Function.MSetNx;

    private static SplitOperation? TrySplit(in Request operation)
    {
        if (operation.Operation is not (Operation.Call or Operation.Query) || !CallBody.TryRead(operation.Value, out CallBody call))
        {
            return null;
        }

        (byte[][] keys, byte[][] others) = KeyContent.ArgumentsOf(operation.Value);
        return (call.Function, keys, others) switch
        {
            (Function.LMove, [var source, var destination], [var from, var to]) => ListMove.Of(source, destination, from, to),
            (Function.SMove, [var source, var destination], [var member]) => new SetMove(source, destination, member),
            (Function.MSetNx, _, _) when others.Length == keys.Length => new SetIfAllAbsent(keys, others),
            (Function.LMPop or Function.ZMPop, _, _) => new FirstPop(call.Function, keys, others),
            (Function.XRead or Function.XReadGroup, _, _) => StreamsRead.TryCreate(call.Function, keys, others),
            _ => null,
        };
    }

    private void Start()
    {
        // Only the first split operation gets a guess: later ones would mostly guess the elements that it has taken.
        LocalReads? reads = new(_table);
        foreach (SplitOperation split in _operations.Select(operation => operation.Split).OfType<SplitOperation>())
        {
            split.Start(reads);
            reads = null;
        }

        _hasStarted = true;
    }
}
