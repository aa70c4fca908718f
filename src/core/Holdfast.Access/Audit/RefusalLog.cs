using System.Collections.Concurrent;

namespace Holdfast.Access;

/// <summary>Something that users were refused, as ACL LOG shows it.</summary>
/// <param name="Id">Its number, which grows.</param>
/// <param name="Reason">What was missing: <c>auth</c>, <c>command</c>, <c>key</c> or <c>channel</c>.</param>
/// <param name="What">The command, the key or the channel.</param>
/// <param name="User">The user.</param>
/// <param name="Caller">Where it came from, the first time.</param>
/// <param name="FirstMs">When it came first, in ms since the Unix epoch.</param>
public sealed record Refusal(long Id, string Reason, string What, string User, Caller Caller, long FirstMs)
{
    private long _count = 1;
    private long _lastMs = FirstMs;

    /// <summary>How often it came.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>When it came last, in ms since the Unix epoch.</summary>
    public long LastMs => Interlocked.Read(ref _lastMs);

    internal void Again(long nowMs)
    {
        Interlocked.Increment(ref _count);
        Interlocked.Exchange(ref _lastMs, nowMs);
    }
}

/// <summary>The last refusals at this node, the same ones within a minute as one. Thread-safe.</summary>
public sealed class RefusalLog
{
    private const int Most = 128;
    private const long SameMs = 60_000;

    private readonly ConcurrentQueue<Refusal> _refusals = new();
    private long _lastId = -1;

    /// <summary>The refusals, the newest first.</summary>
    public IReadOnlyList<Refusal> Newest => [.. _refusals.Reverse()];

    /// <summary>Takes one; false when it was one like those before.</summary>
    public bool Add(string reason, string what, string user, Caller caller, long nowMs)
    {
        foreach (Refusal known in _refusals)
        {
            if (known.Reason == reason && known.What == what && known.User == user && nowMs - known.LastMs < SameMs)
            {
                known.Again(nowMs);
                return false;
            }
        }

        _refusals.Enqueue(new Refusal(Interlocked.Increment(ref _lastId), reason, what, user, caller, nowMs));
        if (_refusals.Count > Most)
        {
            _refusals.TryDequeue(out _);
        }

        return true;
    }

    /// <summary>Forgets all.</summary>
    public void Clear() => _refusals.Clear();
}
