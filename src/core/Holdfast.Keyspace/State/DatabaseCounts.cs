using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Counts the keys and deadlines of each numbered database as they change, so that no query has to scan. Hidden keys are in no database.
/// </summary>
internal sealed class DatabaseCounts
{
    private readonly (long Keys, long Expiring, Int128 DeadlineSum)[] _counts = new (long, long, Int128)[KeyDatabase.Count];
    private readonly long[] _expiringHashes = new long[KeyDatabase.Count];
    private DatabaseTally[]? _sizes;

    /// <summary>The databases that have keys. Immutable, so other threads may read it.</summary>
    public IReadOnlyList<DatabaseTally> Sizes => _sizes ??= Describe();

    /// <summary>How many keys a database has.</summary>
    public long KeysIn(int database) => _counts[database].Keys;

    /// <summary>Counts a key in (1) or out (-1).</summary>
    public void CountKey(Record record, int change)
    {
        _counts[KeyDatabase.Of(record.Key)].Keys += record.IsHidden ? 0 : change;
        _sizes = null;
    }

    /// <summary>Counts a key's deadline in (1) or out (-1).</summary>
    public void CountDeadline(Record record, int change)
    {
        if (record.IsHidden)
        {
            return;
        }

        ref (long Keys, long Expiring, Int128 DeadlineSum) counts = ref _counts[KeyDatabase.Of(record.Key)];
        counts.Expiring += change;
        counts.DeadlineSum += change > 0 ? record.DeadlineMs : -(Int128)record.DeadlineMs;
        _sizes = null;
    }

    /// <summary>Counts a hash with field deadlines in (1) or out (-1).</summary>
    public void CountExpiringHash(Record record, int change)
    {
        _expiringHashes[KeyDatabase.Of(record.Key)] += change;
        _sizes = null;
    }

    private DatabaseTally[] Describe()
    {
        List<DatabaseTally> sizes = [];
        for (int database = 0; database < _counts.Length; database++)
        {
            (long keys, long expiring, Int128 deadlineSum) = _counts[database];
            if (keys > 0)
            {
                ulong meanMs = expiring == 0 ? 0 : (ulong)(deadlineSum / expiring);
                sizes.Add(new DatabaseTally(database, keys, expiring, meanMs, _expiringHashes[database]));
            }
        }

        return [.. sizes];
    }
}
