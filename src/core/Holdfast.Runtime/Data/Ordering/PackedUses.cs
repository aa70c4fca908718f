using Holdfast.Api;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>
/// Keeps the idle times and frequencies in a pack exact (docs/adr/0057). The pack must not write, because the log can't give these
/// results. Nor may it use a key that it measures: it can be read several times, and each time counts as a use.
/// </summary>
internal sealed class PackedUses
{
    // Hashes of keys. A collision only ends the pack early.
    private readonly HashSet<uint> _used = [];
    private readonly HashSet<uint> _measured = [];
    private bool _hasConflict;

    /// <summary>Starts with the requests before the first such read.</summary>
    public PackedUses(IEnumerable<HeldRequest> earlier)
    {
        foreach (HeldRequest request in earlier)
        {
            _ = TryAdd(request);
        }
    }

    /// <summary>Adds the next request. Returns false if the pack must end before it.</summary>
    public bool TryAdd(in HeldRequest next)
    {
        if (next.Packing is Packing.Neutral or Packing.NoTouch)
        {
            return !_hasConflict;
        }

        Request request = next.Decode();
        bool onlyReads = request.Operation == Operation.Batch ? BatchCheck.OnlyReads(request) : !request.Operation.IsWrite();
        _hasConflict |= !onlyReads || next.Packing is Packing.Computed or Packing.Message;

        (HashSet<uint> own, HashSet<uint> others) = next.Packing == Packing.UseRead ? (_measured, _used) : (_used, _measured);
        var keys = KeySet.Of(next.Encoded, request);
        foreach (uint hash in keys.Hashes ?? [keys.Hash])
        {
            own.Add(hash);
            _hasConflict |= others.Contains(hash);
        }

        return !_hasConflict;
    }
}
