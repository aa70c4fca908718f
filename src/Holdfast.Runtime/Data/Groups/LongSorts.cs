using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>
/// The long SORT commands of a read-only batch. They run in slices, on their keys as they were when the rest of the batch was read.
/// </summary>
internal sealed class LongSorts : IDisposable
{
    // The steps of EngineOptions.SliceSteps that sorting takes for one element, at least.
    private const int ElementSteps = 16;

    // The sorts of one key take turns in one query, which holds the key as it was.
    private readonly Dictionary<byte[], LongCall> _queries = new(BytesComparer.Instance);
    private readonly List<(int Index, LongCall Query, byte[] Body)> _sorts = [];
    private readonly List<(ApplyStatus Status, ArraySegment<byte> Bytes)> _results = [];
    private readonly ArrayBufferWriter<byte> _operations = new();
    private readonly int _maxResultBytes;
    private long _resultBytes;
    private long _budget;

    private LongSorts(int resultLimit, long budget) =>
        (_maxResultBytes, _budget) = (resultLimit is > 0 and < Limits.MaxReplyBytes ? resultLimit : Limits.MaxReplyBytes, budget);

    /// <summary>The operations of the batch, in which each long SORT only measures its key.</summary>
    public ReadOnlySpan<byte> Operations => _operations.WrittenSpan;

    /// <summary>Whether an operation is a SORT, whose first key is its source.</summary>
    public static bool IsSort(in Request operation) => operation.Operation is Operation.Query or Operation.Call
        && CallBody.FunctionOf(operation.Value) is Function.Sort or Function.SortStore;

    /// <summary>Whether a SORT of a key with so many elements takes more than a slice.</summary>
    /// <remarks>A set has no order, so it is read whole even for a short window.</remarks>
    public static bool IsLong(in Request sort, long elements, bool mayBeSet, int sliceSteps) => elements > sliceSteps / ElementSteps
        && SortOptions.Read(KeyContent.ArgumentsOf(sort.Value).Others, mayStore: true, out _) is { } options
        && (mayBeSet || options is not { KeepsOrder: true, Count: >= 0 } || options.Count > sliceSteps / ElementSteps);

    /// <summary>Starts the long SORT commands of a <see cref="Operation.ReadBatch"/>; null if it has none.</summary>
    public static LongSorts? TryBegin(PartitionMachine machine, in Request batch, int sliceSteps)
    {
        KeyspaceState state = machine.State;
        if (state.FeatureLevel < FeatureLevels.LargerCalls || (batch.Flags & RequestFlags.Sequential) == RequestFlags.None)
        {
            return null;
        }

        LongSorts? sorts = null;
        int copied = 0;
        ReadOnlySpan<byte> operations = batch.Value;
        for (int i = 0, at = 0; Request.TryRead(operations[at..], out Request operation, out int used) == OperationStatus.Done; i++)
        {
            if (IsSort(operation)
                && state.TryGet(SlotHash.Of(operation.Key, machine.PartitionBy), operation.Key, out ValueView value)
                && value.Type is KeyType.List or KeyType.Set or KeyType.SortedSet
                && IsLong(operation, value.Elements, value.Type == KeyType.Set, sliceSteps))
            {
                sorts ??= new LongSorts(state.WriteResultLimit, state.Calls.ReadBudget);
                sorts.Add(machine, i, operation);
                sorts._operations.Write(operations[copied..at]);
                new Request { Operation = Operation.Measure, Key = operation.Key, Argument = (long)UseMeasure.Touch }
                    .Write(sorts._operations);
                copied = at + used;
            }

            at += used;
        }

        sorts?._operations.Write(operations[copied..]);
        return sorts;
    }

    /// <summary>Runs a slice; true once <paramref name="reply"/>, which is that to <see cref="Operations"/>, is complete.</summary>
    public bool Step(ref Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            return true;
        }

        (int index, LongCall query, byte[] body) = _sorts[_results.Count];
        if (_budget <= 0)
        {
            Fail(StoredErrors.Explain(StoredErrors.BudgetUsed).ToArray(), index, ref reply);
            return true;
        }

        if (query.IsDone)
        {
            query.Restart(body);
        }

        if (!query.Step())
        {
            return false;
        }

        ArraySegment<byte> result = query.TakeResult();
        _results.Add((query.Status, result));
        _resultBytes += result.Count;
        _budget -= query.Work + result.Count;
        if (query.Status == ApplyStatus.InvalidArgument && StoredErrors.IsLimit(result))
        {
            Fail(StoredErrors.Explain(result).ToArray(), index, ref reply);
        }
        else if (_resultBytes + reply.Payload.Length > _maxResultBytes)
        {
            Fail(StoredErrors.ResultOverBudget(_maxResultBytes), index, ref reply);
        }
        else if (_results.Count < _sorts.Count)
        {
            return false;
        }
        else
        {
            reply.Payload = WithResults(reply.Payload);
        }

        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (LongCall query in _queries.Values)
        {
            query.Dispose();
        }
    }

    private static void Fail(byte[] detail, int index, ref Reply reply)
    {
        (reply.Fault, reply.Outcome, reply.Flags, reply.Number) = (FaultCode.ValueTooLarge, Outcome.NotApplied, ReplyFlags.None, index);
        reply.Payload = detail;
    }

    private void Add(PartitionMachine machine, int index, in Request sort)
    {
        var byKey = _queries.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (!byKey.TryGetValue(sort.Key, out LongCall? query))
        {
            byKey[sort.Key] = query = machine.BeginLongQuery(sort);
        }

        _sorts.Add((index, query, sort.Value.ToArray()));
    }

    private ReadOnlySpan<byte> WithResults(scoped ReadOnlySpan<byte> items)
    {
        var all = new ArrayBufferWriter<byte>(items.Length + (int)_resultBytes);
        for (int i = 0, next = 0; BatchItem.TryRead(ref items, out BatchItem item); i++)
        {
            if (next < _sorts.Count && _sorts[next].Index == i)
            {
                Reply sorted = default;
                PartitionMachine.SetResult(_results[next].Status, _results[next].Bytes, ref sorted);
                (item.Fault, item.Flags, item.Length) = (sorted.Fault, item.Flags | BatchItemFlags.HasPayload, 0);
                item.Payload = sorted.Payload;
                next++;
            }

            item.Write(all);
        }

        return all.WrittenSpan;
    }
}
