using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Admits one long script at a time, since each may hold much memory, and one slice of it in each turn of the engine (docs/adr/0060).
/// </summary>
internal sealed class LongScriptLane
{
    private const ulong Free = 0;

    private ulong _owner;
    private TransactionAge _ownerAge;
    private HashSet<byte[]>? _ownerKeys;
    private string? _ownerScript;
    private TurnRest _rest;
    private bool _isReleased;
    private bool _hasRunSlice;
    private bool _hasStored;

    /// <summary>Whether the owner's script is paused, and can continue in the next turn.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Whether the next turn has something to do.</summary>
    public bool HasWork => (IsPaused && !_rest.IsResting) || _isReleased || _hasStored;

    /// <summary>The lane becomes free only here, so that the oldest waiting round gets it, and not the one after its last owner.</summary>
    public void BeginTurn(long nowMicros)
    {
        _rest.BeginTurn(nowMicros, wasBusy: _hasRunSlice && IsPaused);
        (_owner, _isReleased, _hasRunSlice, _hasStored) = (_isReleased ? Free : _owner, false, false, false);
    }

    /// <summary>Whether the round with this number owns the lane now.</summary>
    public bool TryClaim(ulong round, TransactionAge age, ScriptCall call)
    {
        if (_owner == Free)
        {
            (_owner, _ownerAge, _ownerKeys, _ownerScript) = (round, age, call.UsedKeys, call.Program?.Name);
        }

        return _owner == round && !_isReleased;
    }

    /// <summary>Gives up the lane, if the round owns it.</summary>
    public void Release(ulong round)
    {
        if (_owner == round)
        {
            (_isReleased, _ownerKeys) = (true, null);
        }
    }

    /// <summary>
    /// Whether a call that is not known to be long must wait for the owner, because it runs the same script on one of its keys. It would
    /// probably repeat the owner's work.
    /// </summary>
    public bool Blocks(string script, BlockedAccess access) => _ownerKeys?.Contains(access.Key) == true && IsAheadOf(script, access.Age);

    /// <summary>Finds the first key of a script's request that <see cref="Blocks"/> it; null if there is none.</summary>
    public Obstacle? FindObstacle(IKeyProgram? program, in Request request, TransactionAge age)
    {
        if (_ownerKeys is null || program?.Name is not { } script || !IsAheadOf(script, age))
        {
            return null;
        }

        var search = new Search(_ownerKeys.GetAlternateLookup<ReadOnlySpan<byte>>());
        RequestNames.Visit(request, ref search);
        return search.Found is { } key ? new Obstacle(Partition: null, new BlockedAccess(key, Writes: false, age), script) : null;
    }

    /// <summary>Whether a slice may still run in this turn.</summary>
    public bool TryTakeSlice()
    {
        bool isAllowed = !_hasRunSlice && !_rest.IsResting;
        _hasRunSlice |= isAllowed;
        return isAllowed;
    }

    /// <summary>Whether a part of a fetched collection may still be stored in this turn. Another turn follows in any case.</summary>
    public bool TryTakeStoreSlice()
    {
        bool isAllowed = !_hasStored;
        _hasStored = true;
        return isAllowed;
    }

    private bool IsAheadOf(string script, TransactionAge age) => script == _ownerScript && SlowHolders.Blocks(_ownerAge, age);

    private struct Search(HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> keys) : INameVisitor
    {
        public byte[]? Found { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => Found ??= keys.TryGetValue(name, out byte[]? key) ? key : null;

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // A listing reads no value.
        }
    }
}
