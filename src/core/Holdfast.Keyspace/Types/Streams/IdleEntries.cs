using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Finds the pending entries that XREADGROUP CLAIM takes. No index orders them by time, so it scans those of the group.</summary>
internal static class IdleEntries
{
    private static readonly Comparer<(ulong, StreamId)> NewestFirst = Comparer<(ulong, StreamId)>.Create(static (x, y) => y.CompareTo(x));

    /// <summary>The IDs of up to so many entries that still exist and have been idle for long enough, the longest idle first.</summary>
    public static List<StreamId> Find(in CallContext call, StreamView stream, ReadOnlySpan<byte> group, long minIdleMs, long count)
    {
        var oldest = new PriorityQueue<StreamId, (ulong, StreamId)>(NewestFirst);
        foreach (StreamItem pending in stream.In(stream.PendingOf(group)))
        {
            call.Meter.Add(8);
            bool isOlder = oldest.Count < count
                || (oldest.TryPeek(out _, out (ulong TimeMs, StreamId) newest) && pending.TimeMs < newest.TimeMs);
            if (isOlder && IdleMsOf(call, pending) >= minIdleMs && Exists(call, stream, pending.Id))
            {
                oldest.Enqueue(pending.Id, (pending.TimeMs, pending.Id));
                _ = oldest.Count > count && oldest.TryDequeue(out _, out _);
            }
        }

        List<StreamId> ids = [];
        while (oldest.TryDequeue(out StreamId id, out _))
        {
            ids.Add(id);
        }

        ids.Reverse();
        return ids;
    }

    /// <summary>In how many ms an entry can be claimed if nothing changes; zero if one can be claimed now.</summary>
    public static long DelayMs(in CallContext call, StreamView stream, ReadOnlySpan<byte> group, long minIdleMs)
    {
        long delayMs = long.MaxValue;
        for (StreamCursor items = stream.In(stream.PendingOf(group)); delayMs > 0 && items.MoveNext();)
        {
            call.Meter.Add(8);
            long left = Math.Max(minIdleMs - IdleMsOf(call, items.Current), 0);
            delayMs = left < delayMs && Exists(call, stream, items.Current.Id) ? left : delayMs;
        }

        return delayMs;
    }

    /// <summary>A released entry counts as delivered at the Unix epoch.</summary>
    public static long IdleMsOf(in CallContext call, scoped in StreamItem pending) =>
        call.IdleSince(pending.IsReleased ? 0 : pending.TimeMs);

    private static bool Exists(in CallContext call, StreamView stream, StreamId id)
    {
        call.Meter.Add(WorkMeter.TreeSteps);
        return stream.TryGetEntry(id, out _);
    }
}
