using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs an update or a query of an index. The work is first tried on the stored records. If it takes long, it starts again in slices, and
/// then reads copies of the records, which share their blocks with the keys (docs/adr/0052).
/// </summary>
internal sealed class IndexHost(RecordStore store, IndexDefinition definition) : IIndexHost, IDisposable
{
    // Builds and queries can run for seconds, and each request meanwhile waits for several of their slices.
    public const int SliceDivisor = 4;

    private readonly WorkMeter _meter = new();
    private readonly RecordValue _value = new(store.Elements);
    private readonly SipHash13 _hasher = store.Options.Hasher;
    private (Coroutine Work, RecordTable Table, TransactionId Cut)? _sliced;
    private Record _copy;
    private bool _ownsCut;
    private bool _isAborted;

    public long Steps => _meter.Steps;

    public int SliceSteps => Math.Max(1, store.Options.SliceSteps / SliceDivisor);

    /// <summary>Whether work waits for <see cref="Resume"/>.</summary>
    public bool IsSuspended => _sliced is not null;

    /// <summary>The time of the keys that work in slices sees; null if too many of them have changed since.</summary>
    public ulong? FrozenTimeMs => store.Cuts.Find(_sliced!.Value.Cut) is { } cut ? Math.Max(cut.TimeMs, MinTimeMs) : null;

    /// <summary>Keys and fields that expire until this time count as expired.</summary>
    public ulong MinTimeMs { get; init; }

    public bool Covers(Record record) => record.Type == definition.KeyType && definition.Covers(record.Key);

    public void Meter(long steps) => _meter.Add(steps);

    public ulong HashOf(ReadOnlySpan<byte> bytes) => _hasher.Hash(bytes);

    public IStoredValue? Open(ushort slot, ReadOnlySpan<byte> key)
    {
        (Record record, ulong timeMs) = _sliced is not { Cut.IsNone: false } ? (store.Table.Find(new Slot(slot), key), store.Clock.TimeMs)
            : store.Cuts.Find(_sliced.Value.Cut) is { } cut ? (cut.Find(new Slot(slot), key), cut.TimeMs)
            : default;
        return Open(record, Math.Max(timeMs, MinTimeMs));
    }

    /// <summary>Null unless the record has the index's type, and is live at that time.</summary>
    public IStoredValue? Open(Record record, ulong timeMs)
    {
        if (record.IsNone || record.Type != definition.KeyType || record.IsPast(timeMs))
        {
            return null;
        }

        if (_sliced is { Table: var table })
        {
            FreeCopy(table);
            record = _copy = table.Records.Clone(record);
        }

        return _value.Open(record, timeMs);
    }

    /// <summary>Runs work that changes nothing; false if it was aborted after two slices.</summary>
    public bool TryRun<TState, TResult>(Func<TState, TResult> work, TState state, out TResult result)
        where TState : allows ref struct
        where TResult : struct
    {
        try
        {
            _meter.Allow(2L * SliceSteps);
            result = work(state);
            return true;
        }
        catch (CallAbortedException)
        {
            result = default;
            return false;
        }
        finally
        {
            _meter.RemoveLimit();
        }
    }

    /// <summary>Prepares work for <see cref="Resume"/>. It sees each key as it is when opened.</summary>
    public void Begin(Action work) => Begin(work, cut: default, ownsCut: false);

    /// <summary>Prepares work that sees all keys as they are in a cut, or without one as they are now.</summary>
    public void BeginFrozen(Action work, TransactionId cut) => Begin(work, cut.IsNone ? store.Cuts.BeginLocal(Covers) : cut, cut.IsNone);

    /// <summary>Runs a slice; true once the work is done. After an exception, the host must be disposed.</summary>
    public bool Resume()
    {
        _meter.Allow(SliceSteps);
        if (_sliced!.Value.Work.Resume())
        {
            Dispose();
        }

        return !IsSuspended;
    }

    /// <summary>Aborts the work in slices, if there is any.</summary>
    public void Dispose()
    {
        if (_sliced is not var (work, table, cut))
        {
            return;
        }

        _isAborted = true;
        if (work.IsSuspended)
        {
            work.Resume();
        }

        work.Dispose();
        FreeCopy(table);
        store.Cuts.End(_ownsCut ? cut : default);
        store.Tables.Release(table);
        _meter.RemoveLimit();
        (_sliced, _meter.AtLimit) = (null, null);
    }

    private static void RunUntilAborted(Action work)
    {
        try
        {
            work();
        }
        catch (CallAbortedException)
        {
            // Its owner has discarded it.
        }
    }

    private void Begin(Action work, TransactionId cut, bool ownsCut)
    {
        _sliced = (new Coroutine(() => RunUntilAborted(work)), store.Tables.Acquire(), cut);
        (_meter.AtLimit, _isAborted, _ownsCut) = (Suspend, false, ownsCut);
    }

    private void Suspend()
    {
        _sliced!.Value.Work.Yield();
        if (_isAborted)
        {
            throw new CallAbortedException();
        }
    }

    private void FreeCopy(RecordTable table)
    {
        if (!_copy.IsNone)
        {
            table.Records.Free(_copy);
            _copy = Record.None;
        }
    }
}
