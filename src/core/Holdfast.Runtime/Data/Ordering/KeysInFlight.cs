using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>The keys of a connection's requests in flight, for <see cref="RequestOrder.SharedKeys"/>.</summary>
internal sealed class KeysInFlight
{
    private readonly Dictionary<ulong, KeySet> _inLane = [];
    private readonly Dictionary<ulong, KeySet> _alone = [];

    public int Count => _inLane.Count + _alone.Count;

    /// <summary>Adds a request, unless it shares a key with one in flight and either of them is in no lane.</summary>
    public bool TryAdd(ulong id, in KeySet keys, Lane lane)
    {
        if ((_alone.Count > 0 && Overlaps(keys, _alone)) || (lane == Lane.None && Overlaps(keys, _inLane)))
        {
            return false;
        }

        (lane == Lane.None ? _alone : _inLane)[id] = keys;
        return true;
    }

    public void Remove(ulong id) => _ = _inLane.Remove(id) || _alone.Remove(id);

    private static bool Overlaps(in KeySet keys, Dictionary<ulong, KeySet> requests)
    {
        foreach (KeySet other in requests.Values)
        {
            if (keys.Overlaps(other))
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>The hashes of a request's keys: <paramref name="Hashes"/>, or just <paramref name="Hash"/> where that is null.</summary>
internal readonly record struct KeySet(uint Hash, HashSet<uint>? Hashes, bool HasAllKeys)
{
    /// <summary>The keys of a request, which needn't be valid. One that names no key, such as a listing, may use any.</summary>
    public static KeySet Of(ReadOnlySpan<byte> encoded, in Request request)
    {
        bool hasAllKeys = !request.Operation.HasKey();
        if (request.Operation != Operation.Batch && !new OtherKeys(request).MoveNext())
        {
            return new KeySet(Crc32C.Compute(request.Key), null, hasAllKeys);
        }

        HashSet<uint> hashes = [];
        ReadOnlySpan<byte> rest = request.Operation == Operation.Batch ? request.Value : encoded;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            hasAllKeys |= !operation.Operation.HasKey();
            hashes.Add(Crc32C.Compute(operation.Key));
            foreach (ReadOnlySpan<byte> key in new OtherKeys(operation))
            {
                hashes.Add(Crc32C.Compute(key));
            }
        }

        return new KeySet(0, hashes, hasAllKeys);
    }

    public bool Overlaps(in KeySet other) => HasAllKeys || other.HasAllKeys || (Hashes, other.Hashes) switch
    {
        (null, null) => Hash == other.Hash,
        (null, { } theirs) => theirs.Contains(Hash),
        ({ } ours, null) => ours.Contains(other.Hash),
        ({ } ours, { } theirs) => ours.Count < theirs.Count ? theirs.Overlaps(ours) : ours.Overlaps(theirs),
    };
}
