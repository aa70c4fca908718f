using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Calls: functions on values, which write their results themselves.</content>
public sealed partial class KeyspaceState
{
    // What a long value needed is not kept for the next call.
    private const int KeptCallBytes = 1 << 20;

    /// <summary>What a key takes beside its bytes and the value's: the record's head, and its share of the indexes (docs/operating.md).</summary>
    internal const int KeyOverheadBytes = 62;

    private ArrayBufferWriter<byte> _callResult = new();
    private byte[] _callScratch = [];
    private ulong _queryMs;

    /// <summary>What time it is for the call that is carried out.</summary>
    internal ulong CallTimeMs => Math.Max(_actingMs, _queryMs);

    /// <summary>The longest value, in bytes.</summary>
    internal int MaxValueBytes => _options.MaxValueBytes;

    /// <summary>The work of the last call or count, mostly bytes of values that it read and copied. Batches are refused by it, so replicas must agree on it.</summary>
    public long CallWork { get; private set; }

    /// <summary>
    /// Answers a call that changes nothing from the state as it is. What it gives is a result (<see cref="ResultReader"/>), or says in words why
    /// there is none, and is good until the next call or change.
    /// </summary>
    /// <param name="body">A whole <see cref="CallBody"/> of a function that changes nothing.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    /// <param name="result">The result.</param>
    /// <param name="nowMs">The clock, for results that say how long ago something was: group time stands still while nobody writes.</param>
    public ApplyStatus Query(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, out ReadOnlySpan<byte> result, ulong nowMs = 0)
    {
        Invariant.Require(!CallBody.FunctionOf(body).Row().IsWrite, "a query changes nothing");
        _queryMs = nowMs;
        ApplyStatus status = Run(Command.Call(body, slots));
        _queryMs = 0;
        result = _callResult.WrittenSpan;
        return status;
    }

    /// <summary>About how many bytes a call that changes keys would copy now.</summary>
    /// <param name="body">A whole <see cref="CallBody"/>.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    public long EstimateCopying(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots)
    {
        bool read = CallBody.TryRead(body, out CallBody call);
        Invariant.Require(read, "a call was read before");
        if (FunctionBodies.FirstStringOf(call.Function) == int.MaxValue)
        {
            // Collections are changed in place, and their records not worth a look in memory.
            return 0;
        }

        long reach = ArgumentCounts.Suffice(call) ? FunctionBodies.ReachOf(call.Function, new CallContext(this, call, slots, _callResult)) : 0;
        return Math.Max(ValueBytesOf(call, slots), reach <= MaxValueBytes ? reach : 0);
    }

    /// <summary>A buffer for a new value, whose content is anything; good until the call ends.</summary>
    internal Span<byte> CallScratch(int length)
    {
        CountCallWork(length);
        if (_callScratch.Length < length)
        {
            _callScratch = GC.AllocateUninitializedArray<byte>(length);
        }

        return _callScratch.AsSpan(0, length);
    }

    /// <summary>Adds to <see cref="CallWork"/>.</summary>
    internal void CountCallWork(long steps) => CallWork += steps;

    /// <summary>Sets a key as a call asks; its deadline stays, unless it is to last.</summary>
    internal void PutInCall(Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool lasting)
    {
        var target = new Target(this, slot, key);
        PutInCall(slot, key, value, lasting || target.Record.IsNone ? 0 : target.Record.DeadlineMs);
    }

    /// <summary>Sets a key as a call asks, with a deadline; zero for none.</summary>
    internal void PutInCall(Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong deadlineMs)
    {
        ApplyResult unused = default;
        Store(new Target(this, slot, key), value, deadlineMs, showOld: false, ref unused);
    }

    /// <summary>The revision that a key would get if it were set now: where the one before has expired and is still stored, that it went is a change of its own.</summary>
    internal Revision NextRevisionOf(in CallKey key)
    {
        var target = new Target(this, key.Slot, key.Key);
        return target.Record.IsNone && !target.Stored.IsNone ? Revision.Next.Next : Revision.Next;
    }

    /// <summary>When something expires that begins to live now.</summary>
    internal ulong DeadlineInCall(Lifetime lifetime, out bool isPast)
    {
        isPast = lifetime.IsPast(_actingMs);
        return lifetime.DeadlineAt(_actingMs, present: 0);
    }

    /// <summary>Removes a key as a call asks.</summary>
    internal void RemoveInCall(Slot slot, ReadOnlySpan<byte> key)
    {
        var target = new Target(this, slot, key);
        if (!target.Record.IsNone)
        {
            ApplyResult unused = default;
            RemoveTarget(target, show: false, ref unused);
        }
    }

    private ApplyStatus Call(in Command command, ref ApplyResult result)
    {
        ApplyStatus status = Run(command);
        result.Payload = _callResult.WrittenSpan;
        return status;
    }

    private ApplyStatus Run(in Command command)
    {
        if (_callResult.Capacity > KeptCallBytes)
        {
            _callResult = new ArrayBufferWriter<byte>();
        }

        _callResult.ResetWrittenCount();
        CallWork = 0;
        bool read = CallBody.TryRead(command.Value, out CallBody body);
        Invariant.Require(read, "a call was read before");
        var call = new CallContext(this, body, command.Slots, _callResult);
        ApplyStatus status = !ArgumentCounts.Suffice(body) ? call.Refuse("wrong number of arguments"u8)
            : !HasStrings(body, command.Slots) ? ApplyStatus.WrongType
            : ValuesFit(body, command.Slots) ? FunctionBodies.Of(body.Function)(ref call)
            : call.Refuse("the values of all keys together exceed 64 MiB"u8);
        EndEdits(status);
        if (_callScratch.Length > KeptCallBytes)
        {
            _callScratch = [];
        }

        return status;
    }

    // Whether the keys whose strings the function works with hold no other type.
    private bool HasStrings(in CallBody body, ReadOnlySpan<byte> slots)
    {
        int first = _state.Collections == 0 ? int.MaxValue : FunctionBodies.FirstStringOf(body.Function);
        ArgumentReader arguments = body.Arguments;
        for (int i = 0; i < body.KeyCount; i++)
        {
            ReadOnlySpan<byte> key = arguments.Next();
            var slot = new Slot(BinaryPrimitives.ReadUInt16LittleEndian(slots[(i * sizeof(ushort))..]));
            if (i >= first && TryGet(slot, key, out ValueView value) && value.Type != KeyType.String)
            {
                return false;
            }
        }

        return true;
    }

    // Whether the keys can be keys, and their values are together no more than one entry may look at.
    private bool ValuesFit(in CallBody body, ReadOnlySpan<byte> slots) => body.KeyCount == 1 || ValueBytesOf(body, slots) <= MaxBatchBytes;

    private long ValueBytesOf(in CallBody body, ReadOnlySpan<byte> slots)
    {
        long bytes = 0;
        ArgumentReader arguments = body.Arguments;
        for (int i = 0; i < body.KeyCount; i++)
        {
            var slot = new Slot(BinaryPrimitives.ReadUInt16LittleEndian(slots[(i * sizeof(ushort))..]));
            bytes += TryGet(slot, arguments.Next(), out ValueView value) ? value.Value.Length : 0;
        }

        return bytes;
    }
}
