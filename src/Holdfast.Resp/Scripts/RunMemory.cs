using Holdfast.Buffers;

namespace Holdfast.Resp.Scripts;

/// <summary>
/// Counts a running script in the node's budget. Once the scripts' share is full, only one large script of the node may continue.
/// That script waits for nothing, so its CPU limit bounds how long the others wait.
/// </summary>
internal sealed class RunMemory(BufferBudget budget) : IDisposable
{
    private readonly Reservation _held = new(budget.Scripts);
    private bool _isLarge;

    /// <summary>Sets how much the run holds. False if it has to wait for another script first.</summary>
    public bool TryHold(long bytes)
    {
        _held.Add(Math.Min(bytes, budget.MaxScriptBytes) - _held.Bytes);
        if (_isLarge || bytes <= budget.Scripts.LimitBytes / 4 || budget.Scripts.UsedBytes <= budget.Scripts.LimitBytes)
        {
            return true;
        }

        return _isLarge = budget.TryBeginLargeScript();
    }

    /// <summary>Ends a run. The next one can use this object again.</summary>
    public void Release()
    {
        _held.Add(-_held.Bytes);
        if (_isLarge)
        {
            _isLarge = false;
            budget.EndLargeScript();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Release();
        _held.Dispose();
    }
}
