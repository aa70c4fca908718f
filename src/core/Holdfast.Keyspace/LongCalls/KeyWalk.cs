using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// Finds the stored keys that match the pattern of a KEYS, in slices and before its prepare is applied. The trial then has to examine only
/// these keys, and those that its batch has added.
/// </summary>
internal sealed class KeyWalk
{
    /// <summary>The steps of examining a key, without matching it.</summary>
    public const int StepsPerKey = 3;

    /// <summary>How many records are loaded into the cache together.</summary>
    public const int PrefetchedKeys = 32;

    private readonly RecordStore _store;
    private readonly ListingQuery _query;
    private readonly ListingFilter _filter;
    private readonly byte[] _encoded;
    private readonly Revision _revision;
    private readonly long _maxBytes;
    private long _examined;

    /// <summary>A walk for an encoded <see cref="ListingQuery"/>. It ends early at the query's limit, or at this size.</summary>
    public KeyWalk(RecordStore store, ReadOnlySpan<byte> encoded, long maxBytes)
    {
        (_store, _encoded, _revision, _maxBytes) = (store, encoded.ToArray(), store.Clock.Revision, maxBytes);
        _query = ListingQuery.Read(encoded);
        _filter = new ListingFilter(_query);
        Next = _query.Prefix;
    }

    /// <summary>The matching keys before <see cref="Next"/>, with their database's prefix. Some may have expired.</summary>
    public ListedNames Keys { get; } = new();

    /// <summary>The first key that was not examined; null once all were.</summary>
    public byte[]? Next { get; private set; }

    public long Steps => (_examined * StepsPerKey) + _filter.Steps;

    public bool IsDone => Next is null || Keys.Count > _query.MaxKeys || Keys.Bytes > _maxBytes;

    /// <summary>Whether it has examined the keys for this query, as they are at a revision.</summary>
    public bool StandsFor(ReadOnlySpan<byte> encoded, Revision revision) => revision == _revision && encoded.SequenceEqual(_encoded);

    /// <summary>Runs one slice.</summary>
    public void Step()
    {
        byte[] end = KeyRange.EndOfPrefix(_query.Prefix);
        long lastStep = Steps + _store.Options.SliceSteps;
        KeyCursor<TreeCursor> cursor = KeyView.OfStored(_revision).Over(_store.Table.Seek(Next, exclusive: false));
        for (; Steps < lastStep && !IsDone && cursor.IsBefore(end); cursor.MoveNext())
        {
            if (_examined++ % PrefetchedKeys == 0)
            {
                cursor.Prefetch(PrefetchedKeys);
            }

            if (cursor.TryGet(out Record record) && _filter.MatchesKey(record.Key))
            {
                Keys.Add(record.Key);
            }
        }

        Next = cursor.IsBefore(end) ? cursor.Position.ToArray() : null;
    }
}
