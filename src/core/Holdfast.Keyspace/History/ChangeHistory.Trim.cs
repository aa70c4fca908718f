using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Letting changes go.</content>
internal sealed unsafe partial class ChangeHistory
{
    // So many changes go at once, and enough for twice the bytes that came: what is too much shrinks, and no command does much more than its own work.
    private const int LetGoAtOnce = 32;

    // What it costs to let a change go, in bytes of a budget.
    private const long CostOfLettingGo = 256;

    /// <summary>How much was added, and how much fits.</summary>
    public HistoryUse Use => new(Bytes + _droppedBytes, _shareBytes, _ceilingBytes);

    /// <summary>The group time of the oldest change; the maximum if there is none.</summary>
    public ulong OldestMs => Count == 0 ? ulong.MaxValue : _blocks.At(_blocks.Settle(_first)).Fields.TimeMs;

    /// <summary>
    /// Lets the oldest changes go that are too many bytes or too old at that time, some tens after a small command, and frees the memory of some that
    /// were let go before. Called after each command.
    /// </summary>
    public void Trim(ulong timeMs)
    {
        long budget = LetGoAtOnce + (2 * _added);
        _added = 0;
        LetGo(budget, timeMs);
        if (_oldest < _first)
        {
            Free(budget + LetGoAtOnce);
        }

        if (Count > 0)
        {
            // The next command looks at it, and it was written long ago.
            CacheLine.Fetch(_blocks.At(_first).Address);
        }
    }

    /// <summary>Lets all changes go that are too many bytes.</summary>
    public void TrimAll()
    {
        LetGo(int.MaxValue, timeMs: 0);
        Free(int.MaxValue);
        _added = 0;
    }

    /// <summary>Goes on after a later revision. Between the two there is nothing to tell, so all that came before is let go.</summary>
    public void SkipTo(Revision revision)
    {
        _first = _blocks.Settle(_first);
        while (Count > 0)
        {
            LetFirstGo();
        }

        Floor = Last = revision;
    }

    /// <summary>Keeps so many bytes from now on, up to the ceiling.</summary>
    public void Keep(long bytes) => _maxBytes = Math.Min(bytes, _ceilingBytes);

    /// <summary>Sets the ceiling of <see cref="Keep"/>. It is never below the share.</summary>
    public void SetLimits(long shareBytes, long ceilingBytes)
    {
        _isShrinking = (_isShrinking || shareBytes < _shareBytes) && Bytes > Math.Max(ceilingBytes, shareBytes);
        (_shareBytes, _ceilingBytes) = (shareBytes, Math.Max(ceilingBytes, shareBytes));
    }

    /// <summary>
    /// Frees changes that were let go while a snapshot walk needed them, and those beyond what is to be kept now. Returns whether there are more.
    /// </summary>
    public bool Reclaim(ref long budget)
    {
        while (budget > 0 && HasTooMany)
        {
            LetGo(LetGoAtOnce, timeMs: 0);
            budget -= LetGoAtOnce * CostOfLettingGo;
        }

        long before = MemoryBytes;
        while (budget > 0 && Free(LetGoAtOnce))
        {
            budget -= Change.HeadSize + Math.Max(0, before - MemoryBytes);
            before = MemoryBytes;
        }

        _blocks.Release(_oldest);
        return HasTooMany || _oldest < Releasable;
    }

    // At the ceiling, only commands trim the history. But a partition that has given all its slots gets none.
    private bool HasTooMany => (_maxBytes < _ceilingBytes || _isShrinking) && Bytes > _maxBytes;

    // No reader needs what is before this, nor does the walk.
    private long Releasable => _blocks.Settle(Math.Min(_first, _walk?.Needed ?? long.MaxValue));

    private void LetGo(long budget, ulong timeMs)
    {
        _first = _blocks.Settle(_first);
        while (budget > 0 && Count > 0 && (Bytes > _maxBytes || IsTooOld(_blocks.At(_first).Fields.TimeMs, timeMs)))
        {
            // Changes that share a revision go together. The one after is not looked at: it, too, was written long ago.
            bool goesOn;
            do
            {
                goesOn = LetFirstGo();
                budget--;
            }
            while (goesOn);
        }
    }

    private bool IsTooOld(ulong changeMs, ulong timeMs) => timeMs > changeMs && timeMs - changeMs > _maxAgeMs;

    // Returns whether the next one has the same revision.
    private bool LetFirstGo()
    {
        Change change = _blocks.At(_first);
        int size = change.Size;
        long kept = Bytes;
        if (change.IsLong)
        {
            ValueChain* chain = change.Chained.Chain;
            long before = chain->Bytes;
            chain->Kept--;
            Bytes += chain->Bytes - before - change.DeltaBytes;
        }

        Bytes -= size;
        _droppedBytes += kept - Bytes;
        Count--;
        _first = _blocks.After(_first, size);
        Floor = change.Revision;
        return change.GoesOn;
    }

    // Frees some changes that nobody needs any more; false when there are none.
    private bool Free(long budget)
    {
        long end = Releasable;
        if (_oldest >= end)
        {
            return false;
        }

        _oldest = _blocks.Settle(_oldest);
        for (; budget > 0 && _oldest < end; budget--)
        {
            Change change = _blocks.At(_oldest);
            int size = change.Size;
            if (change.IsLong)
            {
                Drop(change.Chained.Chain);
            }

            _oldest = _blocks.After(_oldest, size);
        }

        // If a value is larger than the history, each of its changes empties the history, and would allocate a page.
        _blocks.ReleaseFullPages(_oldest);
        return true;
    }

    private void Drop(ValueChain* chain)
    {
        if (--chain->Held == 0)
        {
            _chains.End(chain);
        }
    }
}
