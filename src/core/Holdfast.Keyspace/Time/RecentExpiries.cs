using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The deadlines of the keys that have expired last, which are no longer stored. Not replicated: an answer may be too late, but is never
/// too early.
/// </summary>
internal sealed unsafe class RecentExpiries(SipHash13 hasher, ulong startMs)
{
    public const int KeptKeys = 2_048;

    // A ring of key hashes, followed by their deadlines. Null until a key expires.
    private ulong* _ring;
    private int _next;
    private ulong _forgottenMs = startMs;

    private Span<ulong> Hashes => _ring is null ? default : new(_ring, KeptKeys);

    private Span<ulong> Deadlines => new(_ring + KeptKeys, KeptKeys);

    public void Add(ReadOnlySpan<byte> key, ulong deadlineMs)
    {
        _ring = _ring is null ? (ulong*)NativeMemory.AllocZeroed(2 * KeptKeys, sizeof(ulong)) : _ring;
        _forgottenMs = Math.Max(_forgottenMs, Deadlines[_next]);
        (Hashes[_next], Deadlines[_next]) = (HashOf(key), deadlineMs);
        _next = (_next + 1) % KeptKeys;
    }

    /// <summary>Called when slots arrive, whose keys may have expired elsewhere at any time until then.</summary>
    public void ForgetUntil(ulong timeMs) => _forgottenMs = Math.Max(_forgottenMs, timeMs);

    /// <summary>The latest time at which a key may have expired.</summary>
    public ulong LatestOf(ReadOnlySpan<byte> key)
    {
        (ulong hash, ulong latestMs) = (HashOf(key), _forgottenMs);
        for (int i = Hashes.LastIndexOf(hash); i >= 0; i = Hashes[..i].LastIndexOf(hash))
        {
            latestMs = Math.Max(latestMs, Deadlines[i]);
        }

        return latestMs;
    }

    /// <summary>Frees its memory when the keyspace closes.</summary>
    public void Close()
    {
        NativeMemory.Free(_ring);
        _ring = null;
    }

    private ulong HashOf(ReadOnlySpan<byte> key) => KeyPlace.Of(hasher, default, key).Hash;
}
