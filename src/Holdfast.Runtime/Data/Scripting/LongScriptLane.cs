namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Admits one long script at a time, since each may hold much memory, and one slice of it in each turn of the engine (docs/adr/0060).
/// </summary>
internal sealed class LongScriptLane
{
    private const ulong Free = 0;

    private ulong _owner;
    private bool _isReleased;
    private bool _hasRunSlice;
    private bool _hasStored;

    /// <summary>Whether the owner's script is paused, and can continue in the next turn.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Whether the next turn has something to do.</summary>
    public bool HasWork => IsPaused || _isReleased || _hasStored;

    /// <summary>The lane becomes free only here, so that the oldest waiting round gets it, and not the one after its last owner.</summary>
    public void BeginTurn() => (_owner, _isReleased, _hasRunSlice, _hasStored) = (_isReleased ? Free : _owner, false, false, false);

    /// <summary>Whether the round with this number owns the lane now.</summary>
    public bool TryClaim(ulong round)
    {
        _owner = _owner == Free ? round : _owner;
        return _owner == round && !_isReleased;
    }

    /// <summary>Gives up the lane, if the round owns it.</summary>
    public void Release(ulong round) => _isReleased |= _owner == round;

    /// <summary>Whether a slice may still run in this turn.</summary>
    public bool TryTakeSlice()
    {
        bool isAllowed = !_hasRunSlice;
        _hasRunSlice = true;
        return isAllowed;
    }

    /// <summary>Whether a part of a fetched collection may still be stored in this turn. Another turn follows in any case.</summary>
    public bool TryTakeStoreSlice()
    {
        bool isAllowed = !_hasStored;
        _hasStored = true;
        return isAllowed;
    }
}
