using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Combines the partitions' shares of one <see cref="Operation.Listing"/> into its result (docs/adr/0057).</summary>
/// <param name="query">The listing.</param>
/// <param name="index">Its index in its batch.</param>
/// <param name="draft">What a draft has changed before it. Empty if the partitions run the earlier operations themselves.</param>
internal sealed class ListingMerge(ListingQuery query, int index, DraftChanges draft)
{
    // The slots from the position of a SCAN on. Empty if the only share is a page that another node has merged already.
    private (SlotRange Slots, PartitionId Owner)[] _scanned = [];
    private PartitionBy _partitionBy;

    public int Index => index;

    /// <summary>False if the draft has flushed the database before it.</summary>
    public bool ReadsStoredKeys => !draft.IsFlushed;

    /// <summary>Whether its work grows with the number of keys.</summary>
    public bool WalksKeys => query.Kind == ListingKind.Keys && !draft.IsFlushed;

    /// <summary>The partitions' items in the current attempt, in the order of the partitions.</summary>
    public List<(PartitionId Partition, ReadOnlyMemory<byte> Item)> Shares { get; } = [];

    /// <summary>The encoded item, after <see cref="Merge"/> has succeeded.</summary>
    public ReadOnlyMemory<byte> Result { get; private set; }

    /// <summary>Returns the partitions that have a share, in order.</summary>
    public IEnumerable<PartitionId> Split(SlotLayout layout, PartitionBy partitionBy)
    {
        if (draft.IsFlushed)
        {
            return [];
        }

        if (query.Kind != ListingKind.Scan)
        {
            return layout.Owners.Where(query.Covers);
        }

        Slot first = new ScanCursor((ulong)query.Position).Slot;
        (_scanned, _partitionBy) = ([.. layout.Runs.Where(run => run.Slots.Last >= first && query.Covers(run.Owner))], partitionBy);
        return _scanned.Select(static run => run.Owner).Distinct().Order();
    }

    /// <summary>The encoded operation for the partitions. Its limits leave room for the names that the draft replaces.</summary>
    /// <param name="layoutVersion">For a coordinator, the version of the layout that the query's partitions refer to.</param>
    public ReadOnlySpan<byte> EncodeStep(uint? layoutVersion = null)
    {
        ListingQuery step = query.Kind == ListingKind.Scan || draft.Replaced.Count == 0 ? query : query with
        {
            MaxKeys = (int)Math.Min((long)query.MaxKeys + draft.Replaced.Count, int.MaxValue),
            MaxBytes = long.CreateSaturating((Int128)query.MaxBytes + draft.Replaced.Sum(static name => (long)name.Length)),
        };
        var encoded = new ArrayBufferWriter<byte>();
        (step.ToRequest() with { SlotVersion = query.Partitions.Count > 0 ? layoutVersion : null }).Write(encoded);
        return encoded.WrittenSpan;
    }

    /// <summary>Computes <see cref="Result"/>. Returns the error if the listing exceeds a limit, and otherwise null.</summary>
    public byte[]? Merge()
    {
        foreach ((_, ReadOnlyMemory<byte> share) in Shares)
        {
            if (ItemOf(share) is { Fault: not FaultCode.None } failed)
            {
                return StoredErrors.Explain(failed.Payload).ToArray();
            }
        }

        var names = new ListedNames(Shares.Sum(static share => share.Item.Length));
        long number = query.Kind switch
        {
            ListingKind.Count => Shares.Sum(static share => ItemOf(share.Item).Number) + draft.Difference,
            ListingKind.Keys => MergeKeys(names),
            ListingKind.Scan => MergeScan(names),
            _ => MergeRandom(names),
        };
        if (query.Kind == ListingKind.Keys && names.Exceeds(query))
        {
            return Encoding.UTF8.GetBytes(query.TooManyKeys);
        }

        var result = new ArrayBufferWriter<byte>(BatchItem.HeaderBytes + names.Payload.Length);
        new BatchItem { Flags = BatchItemFlags.HasPayload, Number = number, Payload = names.Payload }.Write(result);
        Result = result.WrittenMemory;
        return null;
    }

    /// <summary>
    /// Returns the encoded item if the draft is not the coordinator's. It takes the coordinator's result for <see cref="EncodeStep"/>
    /// from the items of the commit. Nothing may fail any more, so the keys that the draft has added don't count toward the limits.
    /// </summary>
    public ReadOnlySpan<byte> MergeCommitted(scoped ref ReadOnlySpan<byte> items)
    {
        ListingQuery unlimited = query.Kind == ListingKind.Keys ? query with { MaxKeys = int.MaxValue, MaxBytes = long.MaxValue } : query;
        var last = new ListingMerge(unlimited, index, draft);
        if (ReadsStoredKeys)
        {
            ReadOnlySpan<byte> stored = items;
            Invariant.Require(BatchItem.TryRead(ref items, out _), "a commit has an item for each listing");
            last.Shares.Add((default, stored[..^items.Length].ToArray()));
        }

        Invariant.Require(last.Merge() is null, "a listing without limits doesn't fail");
        return last.Result.Span;
    }

    private static BatchItem ItemOf(ReadOnlyMemory<byte> share)
    {
        ReadOnlySpan<byte> encoded = share.Span;
        _ = BatchItem.TryRead(ref encoded, out BatchItem item);
        return item;
    }

    private void AddStored(ReadOnlySpan<byte> payload, ListedNames names, int maxNames = int.MaxValue, SlotRange? within = null)
    {
        HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> replaced = draft.Replaced.GetAlternateLookup<ReadOnlySpan<byte>>();
        while (names.Count < maxNames && ListedNames.TryRead(ref payload, out ReadOnlySpan<byte> name))
        {
            if (!replaced.Contains(name) && within?.Contains(SlotHash.Of(KeyDatabase.KeyOf(query.Database, name), _partitionBy)) != false)
            {
                names.Add(name);
            }
        }
    }

    private long MergeKeys(ListedNames names)
    {
        draft.Shown.ForEach(key => names.Add(key.Name));
        for (int i = 0; i < Shares.Count && !names.Exceeds(query); i++)
        {
            AddStored(ItemOf(Shares[i].Item).Payload, names);
        }

        return names.Count;
    }

    // A page continues into the next ranges until it has examined COUNT keys.
    private long MergeScan(ListedNames names)
    {
        (long next, long examined) = (0, 0);
        if (_scanned.Length == 0 && Shares is [var merged])
        {
            AddStored(ItemOf(merged.Item).Payload, names);
            next = ItemOf(merged.Item).Number;
        }

        for (int i = 0; i < _scanned.Length && next == 0; i++)
        {
            // A partition's page can include keys of several ranges.
            (SlotRange slots, PartitionId owner) = _scanned[i];
            BatchItem share = ItemOf(Shares.Find(share => share.Partition == owner).Item);
            AddStored(share.Payload, names, within: _scanned.Count(run => run.Owner == owner) > 1 ? slots : null);
            examined += share.Length;
            if (share.Number != 0 && (ulong)share.Number < ScanCursor.AfterSlot(slots.Last).Value)
            {
                next = Math.Max(share.Number, (long)ScanCursor.AtSlot(slots.First).Value);
            }
            else if (i + 1 < _scanned.Length && (examined >= query.MaxKeys || names.Bytes >= Limits.PageBytes))
            {
                next = (long)ScanCursor.AtSlot(_scanned[i + 1].Slots.First).Value;
            }
        }

        foreach ((byte[] name, long position) in draft.Shown)
        {
            if (position >= query.Position && (next == 0 || position < next))
            {
                names.Add(name);
            }
        }

        return next;
    }

    // Draws a partition or the draft by the number of its keys, and tries the others if it has no key left. Returns the number of keys.
    private long MergeRandom(ListedNames names)
    {
        // Another node's draft needs all candidates, since it may have deleted some.
        int maxNames = query.MaxKeys > 1 ? int.MaxValue : 1;
        var random = new SeededRandom(~(ulong)query.Position);
        long total = Shares.Sum(static share => ItemOf(share.Item).Number) + draft.Shown.Count;
        long drawn = (long)(random.NextUInt64() % (ulong)Math.Max(total, 1));
        int first = 0;
        while (first < Shares.Count && (drawn -= ItemOf(Shares[first].Item).Number) >= 0)
        {
            first++;
        }

        for (int i = 0; i <= Shares.Count && names.Count < maxNames; i++)
        {
            int source = (first + i) % (Shares.Count + 1);
            if (source < Shares.Count)
            {
                AddStored(ItemOf(Shares[source].Item).Payload, names, maxNames);
            }
            else if (draft.Shown.Count > 0)
            {
                names.Add(draft.Shown[random.Next(draft.Shown.Count)].Name);
            }
        }

        return total;
    }
}
