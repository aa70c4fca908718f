using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A call that runs in slices while the keyspace is used for other things (docs/adr/0052). It works on copies of its keys' records, which
/// share their blocks with the keys, so it sees one moment and changes nothing that others see. The edits of a write are stored in one
/// step when its command is applied.
/// </summary>
public sealed class LongCall : IDisposable
{
    private readonly CallScope _scope;
    private readonly byte[] _slots;
    private readonly Dictionary<byte[], Input> _inputs = new(BytesComparer.Instance);
    private readonly uint _featureLevel;
    private readonly int _maxValueBytes;
    private readonly long _spaceFloor;
    private Coroutine _coroutine;
    private bool _isAborted;
    private bool _isDisposed;

    internal LongCall(CallScope scope, ReadOnlyMemory<byte> body, ReadOnlySpan<byte> slots, ulong actingMs, int resultLimit)
    {
        (_scope, Table, ActingMs) = (scope, scope.Store.Tables.Acquire(), actingMs);
        scope.CopyHolders.Add(this);
        (_featureLevel, _maxValueBytes, _spaceFloor) = (scope.Store.FeatureLevel, scope.Store.MaxValueBytes, scope.Store.SpaceFloor);
        Body = body;
        _slots = slots.ToArray();
        _coroutine = new Coroutine(Run);
        Frame = new CallFrame(this) { ResultLimit = resultLimit };
        _ = CallBody.TryRead(body.Span, out CallBody call);
        ArgumentReader names = call.Arguments;
        for (int at = 0; at < slots.Length; at += sizeof(ushort))
        {
            Pin(new CallKey(new Slot(BinaryPrimitives.ReadUInt16LittleEndian(slots[at..])), names.Next()));
        }
    }

    /// <summary>Whether <see cref="Status"/> and <see cref="Result"/> are there.</summary>
    public bool IsDone { get; private set; }

    /// <summary>How the call ended.</summary>
    public ApplyStatus Status { get; private set; }

    /// <summary>The result, or why there is none.</summary>
    public ReadOnlySpan<byte> Result => Frame.Result.WrittenSpan;

    /// <inheritdoc cref="CallRunner.Work"/>
    public long Work => Frame.Work;

    /// <summary>About how much of the heap it has taken, and frees by finishing.</summary>
    public long WorkingBytes => IsDone ? 0 : Frame.Result.Capacity + Frame.Meter.AllocatedBytes;

    /// <summary>The call. It may be replaced by the same bytes in another place.</summary>
    internal ReadOnlyMemory<byte> Body { get; set; }

    internal CallFrame Frame { get; }

    /// <summary>The table that has its records and blocks. A flush leaves it to the call.</summary>
    internal RecordTable Table { get; }

    /// <summary>The group time at which it runs.</summary>
    internal ulong ActingMs { get; }

    /// <summary>
    /// Whether the function tried to set or remove a key directly, which only applying can do. Then its work is discarded.
    /// </summary>
    internal bool NeedsKeyspace { get; set; }

    /// <summary>Whether the result depends on <see cref="ActingMs"/>, other than by which keys had expired.</summary>
    internal bool UsesTime { get; set; }

    /// <summary>The earliest time that the call has found to be in the future.</summary>
    internal ulong ValidBeforeMs { get; set; } = ulong.MaxValue;

    /// <summary>The collection that got a lifetime, if any.</summary>
    internal (CollectionEdit Edit, Lifetime Lifetime)? Expiring { get; set; }

    /// <summary>Runs one slice; true once the call is done.</summary>
    public bool Step()
    {
        if (!IsDone)
        {
            Frame.Meter.AtLimit ??= Suspend;
            Frame.Meter.Allow(_scope.Store.Options.SliceSteps);
            _scope.RunIn(this, () => _coroutine.Resume());
        }

        return IsDone;
    }

    /// <summary>Replaces a query that is done by another one with the same keys, which sees them as the first one did.</summary>
    public void Restart(ReadOnlyMemory<byte> body)
    {
        Invariant.Require(IsDone, "a query is done before the next one starts");
        DiscardEdits();
        _coroutine.Dispose();
        _coroutine = new Coroutine(Run);
        (Body, IsDone, Frame.HasOmittedElement) = (body, false, false);
    }

    /// <summary>Hands over the array that holds the result.</summary>
    public ArraySegment<byte> TakeResult() => Frame.Result.Take();

    /// <summary>Appends the result to a buffer, which may take over its array.</summary>
    public void MoveResultTo(ResultBuffer output) => Frame.Result.MoveTo(output);

    /// <summary>Aborts the call if it is not done, and frees what it holds.</summary>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = _isAborted = true;
        if (_coroutine.IsSuspended)
        {
            _scope.RunIn(this, () => _coroutine.Resume());
        }

        _coroutine.Dispose();
        DiscardEdits();
        foreach (Input input in _inputs.Values.Where(static input => !input.Copy.IsNone))
        {
            Table.Records.Free(input.Copy);
        }

        _scope.CopyHolders.Remove(this);
        _scope.Store.Tables.Release(Table);
    }

    /// <summary>Tries to finish within so many steps on the caller's stack, which saves starting a coroutine.</summary>
    internal void TryAtOnce(int maxSteps)
    {
        Frame.Meter.Allow(maxSteps);
        _scope.RunIn(this, Run);
    }

    /// <summary>What a key held when the call began.</summary>
    internal Record Find(ReadOnlySpan<byte> key)
    {
        Input input = _inputs.GetAlternateLookup<ReadOnlySpan<byte>>()[key];
        input.IsRead = true;
        return input.Copy;
    }

    /// <summary>Whether running a call on the stored keys would give exactly what this one gave.</summary>
    internal bool StandsFor(ReadOnlySpan<byte> body, ulong actingMs, int resultLimit) =>
        IsDone && !NeedsKeyspace && Table == _scope.Store.Table && (!UsesTime || actingMs == ActingMs) && resultLimit == Frame.ResultLimit
        && body.SequenceEqual(Body.Span) && _featureLevel == _scope.Store.FeatureLevel && _maxValueBytes == _scope.Store.MaxValueBytes
        && _spaceFloor == _scope.Store.SpaceFloor && actingMs < ValidBeforeMs && _inputs.All(input => !input.Value.IsRead
            || AreSame(input.Value.Copy, Table.FindLive(new CallKey(input.Value.Slot, input.Key), actingMs)));

    /// <summary>Makes the result that of a call at this time. <see cref="StandsFor"/> must hold.</summary>
    internal void RestartLifetime(ulong actingMs)
    {
        if (Expiring is var (edit, lifetime))
        {
            edit.ExpireAt(lifetime.DeadlineAt(actingMs, present: 0));
        }
    }

    private static bool AreSame(Record read, Record now) =>
        read.IsNone || now.IsNone ? read.IsNone && now.IsNone : read.Revision == now.Revision;

    private void Pin(in CallKey key)
    {
        if (!_inputs.GetAlternateLookup<ReadOnlySpan<byte>>().ContainsKey(key.Key))
        {
            Record record = Table.FindLive(key, ActingMs);
            _inputs.Add(key.Key.ToArray(), new Input(key.Slot, record.IsNone ? Record.None : Table.Records.Clone(record)));
        }
    }

    private void Run()
    {
        try
        {
            Frame.Result.ResetWrittenCount();
            Frame.Work = 0;
            _ = CallBody.TryRead(Body.Span, out CallBody body);
            var call = new CallContext(_scope, body, _slots, Frame.Result);
            Status = FunctionBodies.Of(body.Function).Run(ref call);
            IsDone = true;
        }
        catch (CallAbortedException)
        {
            DiscardEdits();
        }

        Frame.Meter.RemoveLimit();
    }

    private void Suspend()
    {
        _coroutine.Yield();
        if (_isAborted)
        {
            throw new CallAbortedException();
        }
    }

    private void DiscardEdits()
    {
        foreach (CollectionEdit edit in Frame.Edits.Open)
        {
            edit.End(isStored: false);
        }

        Frame.Edits.Close();
        Expiring = null;
    }

    private sealed record Input(Slot Slot, Record Copy)
    {
        /// <summary>Whether the result depends on it. A destination is only overwritten.</summary>
        public bool IsRead { get; set; }
    }
}
