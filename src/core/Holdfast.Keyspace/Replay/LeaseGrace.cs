namespace Holdfast.Keyspace;

/// <summary>How leases survive a break below level 18, where there is no <see cref="LeaseClock"/>.</summary>
internal static class LeaseGrace
{
    private const long MaxGraceMs = 10_000;

    /// <summary>After a break, a lease lasts for its TTL or ten seconds, whichever is less.</summary>
    public static long EndMsOf(StoredLease lease, long servingSinceMs) => servingSinceMs + Math.Min(lease.Seconds * 1000, MaxGraceMs);

    /// <summary>
    /// The pause with which the clock starts for the leases of an older level. The upgrade was a break of unknown length, so even the first
    /// lease that is due gets the longest grace.
    /// </summary>
    public static long FirstPauseMs(StoredLease first, long nowMs) => Math.Max(0, nowMs - first.DeadlineMs) + MaxGraceMs;
}
