using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// Computes one partition's share of the listings in a prepare's trial (docs/adr/0057). Only the replica that replies runs them. So a
/// listing never fails its batch: its item reports a limit, and the coordinator then aborts the transaction.
/// </summary>
internal sealed class ListingRunner(RecordStore store, KeyReader reader, CallScope scope)
{
    /// <summary>The steps (<see cref="WorkMeter"/>) that the listings of one batch may take.</summary>
    private const long MaxSteps = 1 << 25;

    /// <summary>In a large partition, KEYS may search this many times as long for each limit share. Its matches count in full.</summary>
    private const int LargeKeysFactor = 8;

    /// <summary>The steps of examining a key, without matching it.</summary>
    private const int StepsPerKey = 3;

    private const int PrefetchedKeys = 32;
    private const int ScannedAtOnce = 256;
    private const int RandomDraws = 16;

    /// <summary>How many other keys SCAN and RANDOMKEY pass over, if their database has few of the partition's keys.</summary>
    private const int MaxPassedOver = 5_000;

    private long _steps;
    private long _room;
    private int _resultLimit;

    private static ReadOnlySpan<byte> TooMuchWork =>
        "KEYS or SCAN would examine too many keys in one partition; start the pattern with a longer literal prefix"u8;

    private KeyView View => new(store.Clock.Revision, store.Clock.ActingMs);

    /// <summary>Starts a batch whose results may have this many bytes.</summary>
    public void Begin(int resultLimit) => (_steps, _room, _resultLimit) = (0, resultLimit, resultLimit);

    /// <summary>Runs an encoded <see cref="ListingQuery"/> on the keys as the batch has left them so far. Returns its steps.</summary>
    public long Run(ReadOnlySpan<byte> encoded, ref ApplyResult item)
    {
        long before = _steps;
        var names = new ListedNames();
        if (!IsOverLimit(names, steps: 0))
        {
            Run(ListingQuery.Read(encoded), names, ref item);
        }

        _room -= names.Payload.Length;
        item.Status = _room < 0 || _steps > MaxSteps ? ApplyStatus.InvalidArgument : ApplyStatus.Applied;
        item.Payload = item.Status == ApplyStatus.Applied ? names.Payload
            : _room >= 0 ? TooMuchWork
            : _resultLimit == store.MaxReplyBytes ? StoredErrors.ResultTooLong
            : StoredErrors.ResultOverBudget(_resultLimit);
        return _steps - before;
    }

    private void Run(ListingQuery query, ListedNames names, ref ApplyResult item)
    {
        long stored = store.Table.Databases.KeysIn(query.Database);
        if (stored == 0)
        {
            return;
        }

        if (query.Kind is ListingKind.Count or ListingKind.Random)
        {
            long[] counts = UnexpiredKeys.Count(store.Table, store.Clock);
            _steps += WorkMeter.KeySteps + (StepsPerKey * (store.Table.VisibleCount - counts.Sum()));
            item.Number = counts[query.Database];
        }

        switch (query.Kind)
        {
            case ListingKind.Keys:
                List(query, names, skipped: 0, query.MaxKeys + 1L);
                break;
            case ListingKind.Scan:
                Scan(query, names, ref item);
                break;
            case ListingKind.Random when item.Number > 0:
                Draw(query, names, item.Number);
                break;
            default:
                break;
        }
    }

    private bool IsOverLimit(ListedNames names, long steps) => _steps + steps > MaxSteps || names.Payload.Length > _room;

    // Goes one name beyond the limits of KEYS, so that the coordinator sees that they are exceeded.
    private void List(ListingQuery query, ListedNames names, long skipped, long maxNames)
    {
        var filter = new ListingFilter(query);
        byte[] end = KeyRange.EndOfPrefix(query.Prefix);
        long maxBytes = query.Kind == ListingKind.Keys ? query.MaxBytes : long.MaxValue;
        bool isLarge = query.Kind == ListingKind.Keys && store.Table.Count > store.Options.SliceSteps / WorkMeter.TreeSteps;
        (int factor, int stepsPerMatch) = isLarge ? (LargeKeysFactor * store.LimitShares, WorkMeter.TreeSteps) : (1, 0);
        long steps = filter.Steps;
        KeyCursor<TreeCursor> cursor = View.Over(store.Table.Seek(query.Prefix, exclusive: false));
        for (long i = 0; names.Count < maxNames && names.Bytes <= maxBytes && cursor.IsBefore(end); i++, cursor.MoveNext())
        {
            if (i % PrefetchedKeys == 0)
            {
                cursor.Prefetch(PrefetchedKeys);
            }

            if (IsOverLimit(names, (steps / factor) + ((long)names.Count * stepsPerMatch)))
            {
                break;
            }

            long before = filter.Steps;
            if (cursor.TryGet(out Record record) && filter.MatchesKey(record.Key) && skipped-- <= 0)
            {
                names.Add(KeyDatabase.NameOf(record.Key));
            }

            // The meter reports progress, which keeps the heartbeats flowing.
            long keySteps = StepsPerKey + filter.Steps - before;
            scope.Meter.Add(keySteps);
            steps += keySteps;
        }

        _steps += (steps / factor) + ((long)names.Count * stepsPerMatch);
    }

    // The item's length is the number of the database's keys that were examined, which is what COUNT limits.
    private void Scan(ListingQuery query, ListedNames names, ref ApplyResult item)
    {
        var page = new ScanVisitor(this, query.Database, new ListingFilter(query), names);
        var next = new ScanCursor((ulong)query.Position);
        long left = Math.Max(query.MaxKeys, MaxPassedOver);
        do
        {
            int count = Math.Clamp(query.MaxKeys - page.Examined, 1, ScannedAtOnce);
            next = reader.Scan(next, ScanCursor.End, count, ref page);
            _steps += (count + 1) * WorkMeter.TreeSteps;
            left -= count;
        }
        while (next != ScanCursor.Zero && page.Examined < query.MaxKeys && left > 0 && names.Bytes < Limits.PageBytes
            && !IsOverLimit(names, page.Filter.Steps));

        _steps += page.Filter.Steps;
        (item.Number, item.Length) = ((long)next.Value, page.Examined);
    }

    // The first name is the random one. The others replace it if the transaction has deleted it on a draft.
    private void Draw(ListingQuery query, ListedNames names, long count)
    {
        var random = new SeededRandom((ulong)query.Position);
        for (int i = 0; i < RandomDraws && names.Count == 0; i++)
        {
            _steps += WorkMeter.TreeSteps;
            Record record = store.Table.Hashes.At((long)(random.NextUInt64() % (ulong)store.Table.Count));
            if (View.Shows(record) && KeyDatabase.Of(record.Key) == query.Database)
            {
                names.Add(KeyDatabase.NameOf(record.Key));
            }
        }

        if (names.Count == 0)
        {
            List(query, names, skipped: random.Next((int)Math.Min(count, MaxPassedOver)), maxNames: 1);
        }

        if (names.Count == 0 || query.MaxKeys > 1)
        {
            List(query, names, skipped: 0, names.Count + Math.Min(query.MaxKeys, count));
        }
    }

    private struct ScanVisitor(ListingRunner runner, int database, ListingFilter filter, ListedNames names) : IPairVisitor
    {
        public readonly ListingFilter Filter => filter;

        public int Examined { get; private set; }

        public void Visit(PairView pair)
        {
            if (KeyDatabase.Of(pair.Key) != database)
            {
                return;
            }

            Examined++;
            if (!runner.IsOverLimit(names, filter.Steps) && filter.Accepts(pair.Entry.Type) && filter.Matches(KeyDatabase.NameOf(pair.Key)))
            {
                names.Add(KeyDatabase.NameOf(pair.Key));
            }
        }
    }
}
