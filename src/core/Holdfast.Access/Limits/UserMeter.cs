using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>
/// What a user's connections take of this node together. A second's worth may come at once; what a reply takes is counted after it, against what comes next.
/// Thread-safe.
/// </summary>
public sealed class UserMeter
{
    private const long BurstMicros = 1_000_000;

    private UserLimits _limits;
    private long _requestsUntil;
    private long _bytesUntil;
    private int _connections;

    /// <summary>A meter for limits, which may change.</summary>
    public UserMeter(UserLimits limits) => _limits = limits;

    /// <summary>The meter of who has no limits.</summary>
    public static UserMeter Unlimited { get; } = new(UserLimits.None);

    /// <summary>What is allowed.</summary>
    public UserLimits Limits
    {
        get => Volatile.Read(ref _limits);
        set => Volatile.Write(ref _limits, value);
    }

    /// <summary>Counts a request; or says what it exceeds, and then counts nothing.</summary>
    public string? Refuse(long bytes, long monotonicMs)
    {
        UserLimits limits = Limits;
        return limits.Requests > 0 && !TryTake(ref _requestsUntil, 1, limits.Requests, monotonicMs)
            ? $"the user's rate limit of {limits.Requests} requests per second was reached"
            : limits.Bytes > 0 && !TryTake(ref _bytesUntil, bytes, limits.Bytes, monotonicMs)
                ? $"the user's rate limit of {limits.Bytes} bytes per second was reached"
            : null;
    }

    /// <summary>Counts what a reply took.</summary>
    public void Count(long bytes, long monotonicMs)
    {
        if (Limits.Bytes is > 0 and var rate)
        {
            long now = monotonicMs * 1000;
            long until = Volatile.Read(ref _bytesUntil);
            Interlocked.Add(ref _bytesUntil, Math.Max(now - until, 0) + Cost(bytes, rate));
        }
    }

    /// <summary>Counts a connection; false when it is one too many.</summary>
    public bool TryConnect()
    {
        if (Interlocked.Increment(ref _connections) <= Limits.Connections || Limits.Connections == 0)
        {
            return true;
        }

        Interlocked.Decrement(ref _connections);
        return false;
    }

    /// <summary>A connection that was counted is gone.</summary>
    public void Disconnect() => Interlocked.Decrement(ref _connections);

    /// <summary>Until when what was taken lasts, at the rate that is allowed: a second ahead is as far as it goes.</summary>
    private static bool TryTake(ref long until, long amount, long rate, long monotonicMs)
    {
        long now = monotonicMs * 1000;
        while (true)
        {
            long known = Volatile.Read(ref until);
            long begins = Math.Max(known, now);
            if (begins - now >= BurstMicros)
            {
                return false;
            }

            if (Interlocked.CompareExchange(ref until, begins + Cost(amount, rate), known) == known)
            {
                return true;
            }
        }
    }

    private static long Cost(long amount, long rate) => (long)Math.Ceiling((double)amount * BurstMicros / rate);
}
