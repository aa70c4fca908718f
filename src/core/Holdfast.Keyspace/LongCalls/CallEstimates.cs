using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Judges from the stored keys whether a call may take longer than a slice. A wrong answer only costs time.</summary>
public sealed class CallEstimates
{
    // A call with more arguments takes longer than a slice.
    private const int ManyArguments = KeyspaceOptions.DefaultSliceSteps / WorkMeter.TreeSteps;

    // A query of a batch is tried for this fraction of a slice, because most are far shorter than their keys suggest.
    private const int TriedFraction = 8;

    // Storing so many bytes takes about as long as changing a tree.
    private const int BytesPerElement = 64 * WorkMeter.TreeSteps;

    private readonly KeyspaceState _state;
    private readonly CallScope _scope;
    private readonly RecordStore _store;

    internal CallEstimates(KeyspaceState state) => (_state, _scope, _store) = (state, state.Scope, state.Store);

    /// <inheritdoc cref="KeyspaceOptions.SliceSteps"/>
    public int SliceSteps => _store.Options.SliceSteps;

    /// <summary>How many elements a slice can change.</summary>
    internal int ManyElements => SliceSteps / WorkMeter.TreeSteps;

    private long LargeKeyBytes => 2L * SliceSteps * WorkMeter.BytesPerStep;

    /// <summary>Whether a function's work grows with the size of its keys or of a payload, not only with its arguments.</summary>
    /// <remarks>XADD doesn't count. It is frequent, and trims much only once after its threshold was lowered.</remarks>
    public static bool IsUnbounded(Function function) =>
        function != Function.XAdd && FunctionBodies.Find(function)?.Effort is { GrowsWithRequest: false };

    /// <summary>Whether a call may take long, because of the size of its keys or its number of arguments.</summary>
    public static bool MayBeLong(ReadOnlySpan<byte> body) =>
        WriteEffort.Of(body, CallBody.ArgumentCountOf(body) > ManyArguments ? 0 : int.MaxValue) is not null;

    /// <summary>Whether a call's work depends on what its keys hold, and not only on its arguments.</summary>
    public static bool GrowsWithKeys(ReadOnlySpan<byte> body) =>
        CallBody.FunctionOf(body).Row().IsWrite ? WriteEffort.Of(body, int.MaxValue) is not null : CallRunner.GainsFromSlices(body);

    /// <summary>About how many steps a call takes on the current keys. A query is tried, for at most <paramref name="maxSteps"/>.</summary>
    public long EstimateSteps(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, long maxSteps)
    {
        var call = Command.Call(body, slots);
        if (CallBody.FunctionOf(body).Row().IsWrite)
        {
            return EstimateOf(call) is { } estimate ? Math.Min(ElementsOf(call, estimate), int.MaxValue) * WorkMeter.TreeSteps : 0;
        }

        long before = _scope.Meter.Steps;
        _ = _state.Calls.TryQuery(body, slots, nowMs: 0, out _, out _, maxSteps);
        return _scope.Meter.Steps - before;
    }

    /// <summary>Whether a call is a write that its function and size show to be short, whatever its keys hold.</summary>
    public bool IsShortWrite(ReadOnlySpan<byte> body) =>
        WriteEffort.Of(body, SliceSteps) is null && CallBody.FunctionOf(body).Row().IsWrite;

    /// <summary>Whether a call may take long on the current keys.</summary>
    public bool MayTakeLong(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots) => MayTakeLong(Command.Call(body, slots), isInPlace: false);

    /// <summary>Whether a step commits what its transaction has prepared here, and one of those operations may take long.</summary>
    public bool MayCommitTakeLong(in TransactionBody step)
    {
        if (!CommitsPrepared(step) || !_state.Sessions.TryFind(step.Id, out TransactionNote note) || note.Body.Operations.IsEmpty
            || !CommandCodec.TryDecodeOuter(note.Body.Operations, out Command batch))
        {
            return false;
        }

        for (var operations = new BatchOperations(batch.Value); !operations.IsAtEnd;)
        {
            ReadOnlySpan<byte> encoded = operations.ReadEncoded();
            if (MayBeLongInBatch(encoded) && (!CommandCodec.TryDecodeOperation(encoded, out Command operation, out _)
                || operation.Kind != CommandKind.Call || MayTakeLong(operation, isInPlace: false)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a query shows elements of its first key, and that is a collection too large to copy in a slice or two.</summary>
    public bool MayShowMuch(ReadOnlySpan<byte> body, Slot slot, ReadOnlySpan<byte> key) =>
        _store.Table.LogicalBytes >= LargeKeyBytes && ShowsElements(body)
        && _store.TryGet(slot, key, out ValueView value) && value.Type != KeyType.String && value.Bytes >= LargeKeyBytes;

    /// <summary>Whether a call is a query such as SUNION, which takes much longer for an element than one that only shows it.</summary>
    public bool MayCombineCollections(ReadOnlySpan<byte> body) => CallBody.KeyCountOf(body) > 1 && _store.Table.Collections > 0
        && CallBody.FunctionOf(body) is var function && FunctionBodies.Find(function) is { IsOfCollection: true }
        && !function.Row().IsWrite;

    internal static CommandKind? KindOf(ReadOnlySpan<byte> stored) => stored.Length > 1 ? (CommandKind)stored[1] : null;

    internal static bool CommitsPrepared(in TransactionBody step) =>
        step.Is(TransactionFlags.Commits) || (step.Is(TransactionFlags.HomePrepared) && !step.Is(TransactionFlags.Fails));

    /// <summary>A quick check of an encoded operation, which spares the short ones from being decoded twice.</summary>
    internal bool MayBeLongInBatch(ReadOnlySpan<byte> operation) => KindOf(operation) switch
    {
        CommandKind.Call => !IsShortWrite(CommandCodec.FieldsOfCall(operation)),
        CommandKind.Effects => !CommandCodec.TryDecodeOperation(operation, out Command effects, out _, validatesContent: false)
            || MayEffectsBeLong(effects.Value),
        null => true,
        _ => false,
    };

    /// <summary>Whether a call is valid and may take long on the current keys.</summary>
    /// <param name="call">The call.</param>
    /// <param name="isInPlace">Whether it can run without a copy of its bytes. Only then do a few large elements gain from slices.</param>
    internal bool MayTakeLong(in Command call, bool isInPlace) => EstimateOf(call) is { } estimate
        ? ElementsOf(call, estimate) + (isInPlace ? call.Value.Length / BytesPerElement : 0) > ManyElements
            && _store.ValuesFit(CallBody.Read(call.Value), call.Slots)
        : MayReadMuch(call);

    /// <summary>Whether a call is a query that ends within a small part of a slice when it is tried.</summary>
    internal bool IsShortQuery(in Command call) =>
        EstimateOf(call) is null && _state.Calls.TryQuery(call.Value, call.Slots, nowMs: 0, out _, out _, SliceSteps / TriedFraction);

    private static bool ShowsElements(ReadOnlySpan<byte> body) => CallBody.FunctionOf(body) is var function
        && FunctionBodies.Find(function) is { FirstString: null } && function.Row() is { IsWrite: false, ShowsValues: true };

    private bool IsLarge(in CallKey key) => _store.TryGet(key.Slot, key.Key, out ValueView value)
        && value.Type != KeyType.String && (value.Elements > ManyElements || value.Bytes >= LargeKeyBytes);

    // The work of a script's commit grows with its size, except where it removes ranges.
    private bool MayEffectsBeLong(ReadOnlySpan<byte> stored)
    {
        if (stored.Length > SliceSteps || !ScriptEffects.TryRead(stored, out ScriptEffects effects))
        {
            return true;
        }

        for (var operations = new BatchOperations(effects.Operations); operations.ReadEncoded() is { IsEmpty: false } encoded;)
        {
            if (KindOf(encoded) == CommandKind.Call && CommandCodec.TryDecodeOperation(encoded, out Command call, out _)
                && CallBody.FunctionOf(call.Value) == Function.Edit && MayTakeLong(call, isInPlace: false))
            {
                return true;
            }
        }

        return false;
    }

    private bool MayReadMuch(in Command query)
    {
        bool combinesKeys = MayCombineCollections(query.Value);
        var body = CallBody.Read(query.Value);
        if ((!combinesKeys && _store.Table.LogicalBytes < LargeKeyBytes) || !body.HasRequiredArguments)
        {
            return false;
        }

        var call = new CallContext(_scope, body, query.Slots, _scope.Frame.Result);
        CallKey key = call.NextKey();
        while (combinesKeys && call.KeysLeft > 0 && !IsLarge(key))
        {
            key = call.NextKey();
        }

        return combinesKeys ? IsLarge(key) : MayShowMuch(query.Value, key.Slot, key.Key);
    }

    private WriteEffort.Estimate? EstimateOf(in Command call) => WriteEffort.Of(call.Value, SliceSteps);

    private long ElementsOf(in Command write, WriteEffort.Estimate estimate)
    {
        var body = CallBody.Read(write.Value);
        long elements = body.HasRequiredArguments ? estimate(new CallContext(_scope, body, write.Slots, _scope.Frame.Result)) : 0;
        _scope.EndEdits(ApplyStatus.Applied);
        return elements;
    }
}
