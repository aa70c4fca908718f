using System.Collections.Immutable;
using System.Text;
using Holdfast.Api;
using Keys = System.Collections.Immutable.ImmutableSortedDictionary<string, Holdfast.Api.SpaceKeyValue>;

namespace Holdfast.Keyspace.Tests.Spaces;

/// <summary>etcd's rules in the simplest form: a copy of all keys for each revision.</summary>
internal sealed class SpaceModel
{
    private static readonly Keys Empty = ImmutableSortedDictionary.Create<string, SpaceKeyValue>(StringComparer.Ordinal);

    private readonly List<Keys> _states = [Empty, Empty];
    private readonly List<SpaceEvent> _pending = [];
    private Keys _keys = Empty;

    public long Revision => _states.Count - 1;

    public long Compacted { get; private set; } = -1;

    public List<SpaceEvent> Events { get; } = [];

    public Dictionary<long, (long Seconds, long DeadlineMs)> Leases { get; } = [];

    private long RevisionInTxn => Revision + Math.Sign(_pending.Count);

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);

    public SpaceError Run(SpaceTxn txn, out SpaceResult? result)
    {
        SpaceOperation[] chosen = [.. Chosen(txn)];
        HashSet<string> written = new(StringComparer.Ordinal);
        SpaceError error = chosen.OfType<SpacePut>()
            .Select(put => written.Add(Text(put.Key)) ? Check(put) : SpaceError.DuplicateKey)
            .Concat(chosen.OfType<SpaceRange>().Select(Check))
            .FirstOrDefault(static found => found != SpaceError.None);
        result = null;
        try
        {
            result = error == SpaceError.None ? Apply(txn) : null;
        }
        catch (KeyNotFoundException)
        {
            // The transaction itself deleted the key whose value or lease a put was to keep.
            (error, _keys) = (SpaceError.KeyNotFound, _states[^1]);
            _pending.Clear();
        }

        Commit();
        return error;
    }

    public SpaceError Compact(long revision)
    {
        SpaceError error = revision <= Compacted ? SpaceError.Compacted : revision > Revision ? SpaceError.FutureRevision : SpaceError.None;
        Compacted = error == SpaceError.None ? revision : Compacted;
        return error;
    }

    public SpaceKeyValue[] KeysOf(long lease) => [.. _keys.Values.Where(item => item.Lease == lease)];

    public SpaceError Revoke(long lease)
    {
        if (!Leases.Remove(lease))
        {
            return SpaceError.LeaseNotFound;
        }

        Delete(KeysOf(lease));
        Commit();
        return SpaceError.None;
    }

    private static SpaceKeyValue[] Within(Keys state, SpaceKeys keys) => [.. state.Values.Where(item => keys.Contains(item.Key.Span))];

    private static bool Holds(SpaceCompare compare, SpaceKeyValue item)
    {
        int order = compare.Field == SpaceCompareField.Value
            ? item.Value.Span.SequenceCompareTo(compare.Value.Span)
            : new[] { item.Version, item.CreateRevision, item.ModRevision, 0, item.Lease }[(int)compare.Field].CompareTo(compare.Number);
        return new[] { order == 0, order > 0, order < 0, order != 0 }[(int)compare.Relation];
    }

    private bool Succeeds(SpaceTxn txn) => txn.Compares.All(compare => Within(_states[^1], compare.Keys) is { Length: > 0 } items
        ? items.All(item => Holds(compare, item))
        : compare.Field != SpaceCompareField.Value && Holds(compare, new(default, default, 0, 0, 0, 0)));

    private IEnumerable<SpaceOperation> Chosen(SpaceTxn txn) =>
        (Succeeds(txn) ? txn.Success : txn.Failure).SelectMany(operation => operation is SpaceTxn nested ? Chosen(nested) : [operation]);

    private SpaceError Check(SpacePut put) =>
        (put.KeepsValue || put.KeepsLease) && !_keys.ContainsKey(Text(put.Key)) ? SpaceError.KeyNotFound
        : put is { Lease: not 0, KeepsLease: false } && !Leases.ContainsKey(put.Lease) ? SpaceError.LeaseNotFound
        : SpaceError.None;

    private SpaceError Check(SpaceRange range) =>
        range.Revision > Revision ? SpaceError.FutureRevision
        : range.Revision > 0 && range.Revision < Compacted ? SpaceError.Compacted
        : SpaceError.None;

    private SpaceResult Apply(SpaceOperation operation)
    {
        switch (operation)
        {
            case SpaceRange range:
                return Read(range);
            case SpacePut put:
                return Put(put);
            case SpaceDelete delete:
                SpaceKeyValue[] items = Within(_keys, delete.Keys);
                Delete(items);
                return new SpaceDeleteResult(RevisionInTxn, items.Length, delete.ReturnsPrevious ? items : []);
            default:
                var txn = (SpaceTxn)operation;
                SpaceResult[] results = [.. (Succeeds(txn) ? txn.Success : txn.Failure).Select(Apply)];
                return new SpaceTxnResult(RevisionInTxn, Succeeds(txn), results);
        }
    }

    private SpaceRangeResult Read(SpaceRange range)
    {
        SpaceKeyValue[] all = Within(range.Revision > 0 ? _states[(int)range.Revision] : _keys, range.Keys);
        string SortKey(SpaceKeyValue item) => range.SortBy switch
        {
            SpaceSortField.Key => Text(item.Key),
            SpaceSortField.Version => $"{item.Version:D9}",
            SpaceSortField.CreateRevision => $"{item.CreateRevision:D9}",
            SpaceSortField.ModRevision => $"{item.ModRevision:D9}",
            _ => Text(item.Value),
        };
        IEnumerable<SpaceKeyValue> items =
            all.Where(item => !range.CountOnly && range.Modified.Contains(item.ModRevision) && range.Created.Contains(item.CreateRevision));
        items = range.IsDescending
            ? items.OrderByDescending(SortKey, StringComparer.Ordinal)
            : items.OrderBy(SortKey, StringComparer.Ordinal);
        SpaceKeyValue[] left = [.. items.Skip((int)range.Skip).Select(item => range.KeysOnly ? item with { Value = default } : item)];
        int limit = range.Limit > 0 ? (int)range.Limit : int.MaxValue;
        return new SpaceRangeResult(RevisionInTxn, [.. left.Take(limit)], left.Length > limit, all.Length);
    }

    private SpacePutResult Put(SpacePut put)
    {
        string key = Text(put.Key);
        SpaceKeyValue? former = _keys.GetValueOrDefault(key);
        var item = new SpaceKeyValue(
            put.Key,
            put.KeepsValue ? _keys[key].Value : put.Value,
            former?.CreateRevision ?? Revision + 1,
            Revision + 1,
            (former?.Version ?? 0) + 1,
            put.KeepsLease ? _keys[key].Lease : put.Lease);
        _keys = _keys.SetItem(key, item);
        _pending.Add(new SpaceEvent(item, former));
        return new SpacePutResult(RevisionInTxn, put.ReturnsPrevious ? former : null);
    }

    private void Delete(SpaceKeyValue[] items)
    {
        foreach (SpaceKeyValue item in items)
        {
            _keys = _keys.Remove(Text(item.Key));
            _pending.Add(new SpaceEvent(new(item.Key, default, 0, Revision + 1, 0, 0), _states[^1].GetValueOrDefault(Text(item.Key))));
        }
    }

    private void Commit()
    {
        if (_pending.Count > 0)
        {
            _states.Add(_keys);
            Events.AddRange(_pending);
            _pending.Clear();
        }
    }
}
