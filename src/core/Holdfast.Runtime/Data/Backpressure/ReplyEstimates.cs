using System.Buffers;
using System.Numerics;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>The expected size of a reply.</summary>
/// <param name="KnownBytes">The strings that it returns.</param>
/// <param name="GuessedBytes">The results of its calls.</param>
/// <param name="Kind">Identifies calls with similar results; zero if it has no call on large data.</param>
internal readonly record struct ReplyEstimate(long KnownBytes, long GuessedBytes, int Kind)
{
    /// <summary>Zero if the reply is small.</summary>
    public long Bytes => KnownBytes + GuessedBytes >= ReplyEstimates.LargeBytes ? KnownBytes + GuessedBytes : 0;
}

/// <summary>
/// Estimates a partition's replies, and counts those of its writes in flight. A write's reply can't be dropped and computed again, so it
/// has to fit before the write is proposed. A write is expected to return as much as the last ones of its kind, and at first all its keys.
/// </summary>
internal sealed class ReplyEstimates(PartitionMachine machine)
{
    /// <summary>Smaller replies are not counted.</summary>
    public const int LargeBytes = 16 << 10;

    /// <summary>A longer etcd transaction is not decoded, which would copy it.</summary>
    private const int MaxDecodedBytes = 4 << 10;

    private const int MaxKinds = 1024;

    private readonly Queue<(LogIndex Index, ReplyEstimate Estimate)> _inFlight = new();
    private readonly Dictionary<int, long> _recentBytes = [];
    private Term _term;
    private long _bytes;

    /// <summary>Whether no proposal in flight has an estimate.</summary>
    public bool IsEmpty => _inFlight.Count == 0;

    /// <summary>The expected bytes of the replies to the writes that were proposed in a term.</summary>
    public long BytesIn(Term term) => term == _term ? _bytes : 0;

    /// <summary>Estimates the reply of a write from the current state.</summary>
    public ReplyEstimate Estimate(in Request write)
    {
        ReplyEstimate estimate = write.Operation switch
        {
            Operation.Batch => MeasureAll(write.Value),
            Operation.Prepare or Operation.Decide => MeasureAll(StepRequest.BodyOf(write).Operations),
            _ => Measure(write),
        };
        return estimate.Kind != 0 && _recentBytes.TryGetValue(estimate.Kind, out long recent)
            ? estimate with { GuessedBytes = recent }
            : estimate;
    }

    /// <summary>Adds a write that was proposed.</summary>
    public void Add(EntryId entry, in ReplyEstimate estimate)
    {
        if (estimate is { Kind: 0, Bytes: 0 })
        {
            return;
        }

        if (entry.Term != _term)
        {
            _inFlight.Clear();
            (_term, _bytes) = (entry.Term, 0);
        }

        _inFlight.Enqueue((entry.Index, estimate));
        _bytes += estimate.Bytes;
    }

    /// <summary>Removes the writes up to an applied entry, and learns from its reply, if it has a successful one.</summary>
    public void Applied(EntryId entry, int? replyBytes)
    {
        while (_inFlight.TryPeek(out (LogIndex Index, ReplyEstimate Estimate) first) && first.Index <= entry.Index)
        {
            _bytes -= _inFlight.Dequeue().Estimate.Bytes;
            if (first.Estimate.Kind != 0 && replyBytes is { } bytes && entry == new EntryId(_term, first.Index))
            {
                Learn(first.Estimate.Kind, bytes - first.Estimate.KnownBytes);
            }
        }
    }

    private static int ScaleOf(long bytes) => BitOperations.Log2((ulong)bytes) / 2;

    private static bool ReturnsData(SpaceOperation operation) => operation switch
    {
        SpaceRange range => !range.CountOnly,
        SpacePut put => put.ReturnsPrevious,
        SpaceDelete delete => delete.ReturnsPrevious,
        SpaceTxn txn => txn.Success.Any(ReturnsData) || txn.Failure.Any(ReturnsData),
        _ => false,
    };

    private static ReplyEstimate OfCall(Function function, long dataBytes, int shape) =>
        dataBytes < LargeBytes ? default : new(0, dataBytes, ((int)function << 16) | (ScaleOf(dataBytes) << 8) | shape);

    private void Learn(int kind, long bytes)
    {
        if (_recentBytes.Count >= MaxKinds)
        {
            _recentBytes.Clear();
        }

        // It falls slowly, because large and small results may alternate.
        _recentBytes[kind] = Math.Max(bytes, _recentBytes.GetValueOrDefault(kind) * 7 / 8);
    }

    // The kind of a batch is derived from its call on the most data.
    private ReplyEstimate MeasureAll(ReadOnlySpan<byte> operations)
    {
        (long known, long guessed) = (0, 0);
        ReplyEstimate largest = default;
        while (Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done)
        {
            operations = operations[consumed..];
            ReplyEstimate one = Measure(operation);
            (known, guessed) = (known + one.KnownBytes, guessed + one.GuessedBytes);
            largest = one.GuessedBytes > largest.GuessedBytes ? one : largest;
        }

        return new ReplyEstimate(known, guessed, -largest.Kind);
    }

    private ReplyEstimate Measure(in Request operation)
    {
        if (operation.Operation is not (Operation.Call or Operation.Query))
        {
            bool returnsValue = operation.Operation == Operation.Get || (operation.Flags & RequestFlags.ReturnOld) != RequestFlags.None;
            return returnsValue && machine.State.TryGet(SlotOf(operation.Key), operation.Key, out ValueView value)
                ? new ReplyEstimate(value.Value.Length, 0, 0)
                : default;
        }

        OperationRow row = operation.Row();
        return !CallBody.TryRead(operation.Value, out CallBody call) ? default
            : call.Function.IsOnSpace() ? MeasureOnSpace(call)
            : row.ShowsValues || (row.IsWrite && row.Access == KeyAccess.Both) ? MeasureOnKeys(call)
            : default;
    }

    private ReplyEstimate MeasureOnKeys(in CallBody call)
    {
        (long bytes, long elements) = (0, 0);
        ArgumentReader arguments = call.Arguments;
        for (int i = 0; i < call.KeyCount; i++)
        {
            ReadOnlySpan<byte> key = arguments.Next();
            if (machine.State.TryGet(SlotOf(key), key, out ValueView value))
            {
                (bytes, elements) = (bytes + value.Bytes, elements + value.Elements);
            }
        }

        return OfCall(call.Function, bytes, ScaleOf(bytes / Math.Max(elements, 1)));
    }

    private ReplyEstimate MeasureOnSpace(in CallBody call)
    {
        if (call is not { Function: Function.SpaceTxn or Function.SpaceDelete, ArgumentCount: 2 })
        {
            return default;
        }

        ArgumentReader arguments = call.Arguments;
        ReadOnlySpan<byte> key = arguments.Next();
        ReadOnlySpan<byte> encoded = arguments.Next();
        long bytes = machine.State.SpaceUsageOf(SlotOf(key), key).Bytes;
        if (bytes < LargeBytes || encoded.Length > MaxDecodedBytes)
        {
            return OfCall(call.Function, bytes, shape: 0);
        }

        return SpaceTxnCodec.Read(encoded.ToArray()) is { } txn && ReturnsData(txn)
            ? OfCall(call.Function, bytes, shape: txn.Success.Any(static step => step is SpaceRange) ? 1 : 2)
            : default;
    }

    private Slot SlotOf(ReadOnlySpan<byte> key) => SlotHash.Of(key, machine.PartitionBy);
}
