using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Deletes the keys of one numbered database in key order, each with a revision of its own.</summary>
internal static unsafe class DatabaseFlush
{
    private const int BatchKeys = 64;

    /// <summary>Deletes the keys of all databases, for a table that can't be replaced because it also holds spaces.</summary>
    public static void RunAll(KeyspaceState keyspace, ref ApplyResult result)
    {
        for (int database = 0; database < KeyDatabase.Count; database++)
        {
            Run(keyspace, database, ref result);
        }
    }

    /// <summary>Deletes all keys of the database.</summary>
    public static void Run(KeyspaceState keyspace, int database, ref ApplyResult result)
    {
        RecordTable table = keyspace.Table;
        Span<Record> batch = stackalloc Record[BatchKeys];
        Span<KeyPlace> places = stackalloc KeyPlace[BatchKeys];
        Record lastSpared = Record.None;
        for (long left = table.Databases.KeysIn(database); left > 0;)
        {
            TreeCursor cursor = table.Seek(lastSpared.IsNone ? KeyDatabase.Prefix(database) : lastSpared.Key, !lastSpared.IsNone);
            int count = (int)Math.Min(left, BatchKeys);
            for (int i = 0; i < count; cursor.MoveNext())
            {
                Invariant.Require(!cursor.Current.IsNone, "a database has as many keys as were counted");
                if (KeyDatabase.Of(cursor.Current.Key) == database && cursor.Current.Type != KeyType.Space)
                {
                    (batch[i], places[i]) = (cursor.Current, table.PlaceOf(cursor.Current));
                    i++;
                }
                else
                {
                    lastSpared = cursor.Current;
                }
            }

            // Neighbors in key order are scattered in memory. The cache misses of a batch overlap if they are all started first.
            for (int i = 0; i < BatchKeys && !cursor.Current.IsNone; i++, cursor.MoveNext())
            {
                CacheLine.Fetch(cursor.Current.Address);
                CacheLine.Fetch(cursor.Current.Address + CacheLine.Size);
            }

            table.Hashes.Prefetch(places[..count], forWrites: true);
            for (int i = 0; i < count; i++)
            {
                keyspace.Delete(places[i], batch[i], keyspace.NextRevision(), ref result);
            }

            left -= count;
        }

        result.Revision = keyspace.Revision;
    }
}
