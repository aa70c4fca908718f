using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The deadlines of the keys that have expired last, which are no longer stored. Not replicated: an answer may be too late, but is never
/// too early.
/// </summary>
internal sealed class RecentExpiries(SipHash13 hasher, ulong startMs)
{
    /// <summary>At least so many keys are remembered, unless they expired more than <see cref="KeptMs"/> ago.</summary>
    public const int KeptKeys = 1_900;

    public const ulong KeptMs = 10_000;

    // Two generations, by the hashes of their keys.
    private Dictionary<ulong, ulong> _newer = [];
    private Dictionary<ulong, ulong> _older = [];

    // The latest deadline so far, before the newer generation, and before the older one.
    private ulong _latestMs = startMs;
    private ulong _olderMs = startMs;
    private ulong _forgottenMs = startMs;

    public void Add(ReadOnlySpan<byte> key, ulong deadlineMs)
    {
        if (_newer.Count >= KeptKeys || _latestMs - _olderMs >= KeptMs)
        {
            (_newer, _older, _forgottenMs, _olderMs) = (_older, _newer, _olderMs, _latestMs);
            _newer.Clear();
            _newer.TrimExcess(2 * _older.Count);
        }

        ulong hash = HashOf(key);
        _newer[hash] = Math.Max(deadlineMs, _newer.GetValueOrDefault(hash));
        _latestMs = Math.Max(_latestMs, deadlineMs);
    }

    /// <summary>The latest time at which a key may have expired.</summary>
    public ulong LatestOf(ReadOnlySpan<byte> key)
    {
        ulong hash = HashOf(key);
        return Math.Max(_forgottenMs, Math.Max(_newer.GetValueOrDefault(hash), _older.GetValueOrDefault(hash)));
    }

    private ulong HashOf(ReadOnlySpan<byte> key) => KeyPlace.Of(hasher, default, key).Hash;
}
