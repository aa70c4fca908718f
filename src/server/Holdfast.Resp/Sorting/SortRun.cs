using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Commands;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Sorting;

/// <summary>One run of a <see cref="SortProgram"/>. It works in small steps, and its budget may pause or end it after each.</summary>
internal sealed class SortRun(IKeyCopies copies, ScriptBudget budget, SortOptions options, int database)
{
    // Pages grow, because each page of a set on another node takes a run.
    private const int MinPageElements = 4_096;
    private const int MaxPageElements = 128 << 10;

    private const int ValueOverheadBytes = 32;

    /// <summary>In estimated nanoseconds.</summary>
    private const int ComparisonCost = 30;

    private readonly SortedElements _elements = new();
    private readonly ArrayBufferWriter<byte> _request = new();
    private readonly ArrayBufferWriter<byte> _reply = new();
    private long _heldBytes;

    /// <summary>Takes the missing keys that patterns name; null if <c>keymiss</c> is off.</summary>
    public KeyMissBatch? Misses { get; init; }

    /// <summary>The error that Redis returns too, if there is one.</summary>
    public byte[]? Error { get; private set; }

    /// <summary>About the size of the values that <see cref="Sort"/> has returned.</summary>
    public long ResultBytes { get; private set; }

    /// <summary>The values to return or store. They mean nothing if there is an <see cref="Error"/>.</summary>
    public List<byte[]?> Sort(byte[] key)
    {
        bool isSet = ReadElements(key, out bool isWindow) == KeyType.Set;
        for (int i = 0; i < _elements.Count && options is { By: { } by, KeepsOrder: false }; i++)
        {
            bool exists = TryLookUp(by, i, out ReadOnlySpan<byte> weight);
            _elements.AddWeight(exists, weight);
            Hold(weight.Length);
        }

        int[]? order = isWindow
            ? SortWindow.OrderOf(_elements, options)
            : _elements.Sort(
                options, isSet, static text => DoubleText.ParseSortKey(text, isLegacy: false),
                comparisons => budget.Charge((long)comparisons * ComparisonCost));
        Error ??= order is null ? "ERR One or more scores can't be converted into double"u8.ToArray() : null;
        IReadOnlyList<byte[]> patterns = options.Gets.Count > 0 ? options.Gets : ["#"u8.ToArray()];
        List<byte[]?> values = [];
        foreach (int index in order ?? [])
        {
            foreach (byte[] pattern in patterns)
            {
                byte[]? value = pattern is [(byte)'#'] ? _elements[index].ToArray()
                    : TryLookUp(pattern, index, out ReadOnlySpan<byte> found) ? found.ToArray()
                    : null;
                values.Add(value);
                ResultBytes += ValueOverheadBytes + (value?.Length ?? 0);
                budget.RequireOutputFits(ResultBytes);
                Hold(value?.Length ?? 0);
            }
        }

        return values;
    }

    /// <summary>Whether a key holds a set.</summary>
    public bool IsSet(byte[] key) => Send(new Request { Operation = Operation.Measure, Key = key }).Payload is [(byte)KeyType.Set, ..];

    /// <summary>Replaces a key with a list of the values.</summary>
    public void Store(byte[] destination, List<byte[]?> values)
    {
        var batch = new BatchBuilder();
        if (values.Count == 0)
        {
            batch.Add(new Request { Operation = Operation.Delete, Key = destination });
        }
        else
        {
            var log = new ArrayBufferWriter<byte>();
            EditLog.Begin(KeyType.List, log);
            EditLog.Add(new EditItem { Step = EditStep.Clear }, log);
            for (int i = 0; i < values.Count; i++)
            {
                EditLog.Add(new EditItem { Step = EditStep.Insert, Index = i, Value = values[i] }, log);
            }

            byte[] cause = new byte[ChangeCause.Size];
            new ChangeCause(KeyEvent.SortStore).Write(cause);
            batch.Add(NotifyCall.Of(destination, cause, operations: 1));
            batch.Add(new CallArguments(Function.Edit, [destination], [log.WrittenSpan.ToArray(), new byte[sizeof(ulong)]]).ToRequest());
        }

        NoteError(Send(batch.ToRequest(destination)));
    }

    /// <summary>Takes its memory off the budget. A script counts the keys and the reply of a command itself.</summary>
    public void ReleaseMemory() => Charge(-_heldBytes);

    private static byte[] Text(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    private KeyType ReadElements(byte[] key, out bool isWindow)
    {
        Reply measure = Send(new Request { Operation = Operation.Measure, Key = key });
        (KeyType type, long count) = (measure.Payload.IsEmpty ? KeyType.String : (KeyType)measure.Payload[0], measure.Number);
        var window = SortWindow.Of(options, type, count);
        isWindow = window is not null;
        bool hasMore = measure.Flags.HasFlag(ReplyFlags.Found) && window is not { Count: 0 };
        byte[] cursor = Text(0);
        long first = window?.Start ?? 0;
        long end = first + (window?.Count ?? count);
        for (long start = first, length; hasMore; start += length)
        {
            length = Math.Clamp(start - first, MinPageElements, MaxPageElements);
            length = isWindow ? Math.Min(length, end - start) : length;

            // A key of another type gets its error from LRANGE.
            CallArguments read = type == KeyType.Set
                ? new(Function.SScan, [key], [cursor, "COUNT"u8.ToArray(), Text(length)])
                : new(type == KeyType.SortedSet ? Function.ZRange : Function.LRange, [key], [Text(start), Text(start + length - 1)]);
            Reply page = Send(read.ToRequest());
            NoteError(page);
            cursor = Error is null ? AddElements(page.Payload, hasCursor: type == KeyType.Set) : [];
            hasMore = Error is null && (type == KeyType.Set ? cursor is not [(byte)'0'] : start + length < end);
        }

        return type;
    }

    private byte[] AddElements(ReadOnlySpan<byte> page, bool hasCursor)
    {
        var reader = new ResultReader(page);
        byte[] cursor = hasCursor && reader.TryRead(out _) && reader.TryRead(out ResultNode next) ? next.Bytes.ToArray() : [];
        _ = reader.TryRead(out _);
        while (reader.TryRead(out ResultNode element))
        {
            Hold(element.Bytes.Length);
            _elements.Add(element.Bytes);
        }

        return cursor;
    }

    // A key that holds another type than the pattern asks for has no value. The value is valid until the next request.
    private bool TryLookUp(byte[] pattern, int index, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (SortOptions.KeyOf(pattern, _elements[index]) is not var (name, field)
            || KeyDatabase.KeyOf(database, name) is not { Length: <= Limits.MaxKeyBytes } key)
        {
            return false;
        }

        if (Misses is not null && !Send(new Request { Operation = Operation.Measure, Key = key }).Flags.HasFlag(ReplyFlags.Found))
        {
            Misses.Add(key);
            return false;
        }

        Reply reply = Send(field is null
            ? new Request { Operation = Operation.Get, Key = key }
            : new CallArguments(Function.HGet, [key], [field]).ToRequest());
        if (reply.Fault != FaultCode.None || !reply.Flags.HasFlag(ReplyFlags.Found))
        {
            return false;
        }

        if (field is null)
        {
            value = reply.Payload;
            return true;
        }

        _ = new ResultReader(reply.Payload).TryRead(out ResultNode result);
        value = result.Bytes;
        return result.Kind == ResultKind.Bytes;
    }

    private Reply Send(scoped in Request request)
    {
        _request.ResetWrittenCount();
        _reply.ResetWrittenCount();
        request.Write(_request);
        long copiesBytes = copies.MemoryBytes;
        copies.CarryOut(_request.WrittenSpan, _reply);
        if (copies.LacksKey)
        {
            throw new RunDiscardedException();
        }

        Invariant.Require(Reply.TryRead(_reply.WrittenSpan, out Reply reply, out _) == OperationStatus.Done, "copies answer at once");
        if (LimitErrors.IsLimit(reply.Fault, reply.Payload))
        {
            throw new ScriptLimitException(Encoding.UTF8.GetString(StoredErrors.Explain(reply.Payload)));
        }

        Charge(copies.MemoryBytes - copiesBytes);
        return reply;
    }

    private void NoteError(in Reply reply) =>
        Error ??= reply.Fault == FaultCode.None ? null : FaultText.Of(reply.Fault, Outcome.NotApplied, reply.Payload, isWrite: false);

    private void Hold(int valueBytes) => Charge(ValueOverheadBytes + (long)valueBytes);

    private void Charge(long addedBytes)
    {
        _heldBytes += addedBytes;
        budget.ChargeCommand(Math.Max(0, addedBytes), keyspaceCost: 0, addedBytes);
        if (_heldBytes > Array.MaxLength)
        {
            throw new ScriptLimitException(Encoding.UTF8.GetString(StoredErrors.SortTooLarge));
        }
    }
}
