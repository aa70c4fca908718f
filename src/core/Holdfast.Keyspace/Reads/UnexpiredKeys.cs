using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Counts keys without the expired ones that wait to be removed.</summary>
internal static class UnexpiredKeys
{
    private const int MaxCountedExpired = 4096;

    /// <summary>The number of keys in each database. It leaves out only a limited number of expired keys.</summary>
    public static long[] Count(RecordTable table, KeyspaceClock clock)
    {
        long[] counts = [.. Enumerable.Range(0, KeyDatabase.Count).Select(table.Databases.KeysIn)];
        long expired = 0;
        KeyCursor<TreeCursor> next = KeyView.OfStored(clock.Revision).Over(table.ByDeadline());
        for (; expired < MaxCountedExpired && next.IsBefore([]); next.MoveNext())
        {
            if (next.TryGet(out Record record) && !clock.IsPast(record))
            {
                break;
            }

            if (!record.IsNone)
            {
                expired++;
                counts[KeyDatabase.Of(record.Key)]--;
            }
        }

        return counts;
    }
}
