using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>A batch whose keys are in several partitions, taken apart by them. What they answer becomes one answer again, in the order of the operations.</summary>
internal sealed class SpreadBatch
{
    private const int MomentBytes = BatchItem.HeaderBytes + TransactionId.Size;
    private const int MinPartBytes = 64;

    private readonly List<Part> _parts = [];
    private readonly List<int> _cuts = [];

    // By the index that the parts know them by.
    private Dictionary<int, ListingMerge>? _listings;
    private int _count;
    private int _leastPartBytes = MinPartBytes;
    private List<int>? _flushIndexes;

    private SpreadBatch()
    {
    }

    /// <summary>A batch without operations.</summary>
    public static SpreadBatch Nothing { get; } = new();

    /// <summary>What goes to each partition, that of the home first; there it may be nothing.</summary>
    public IReadOnlyList<Part> Parts => _parts;

    /// <summary>Whether the operations say in their place that they failed.</summary>
    public bool IsSequential { get; private init; }

    /// <summary>Whether it asks for the moment before it.</summary>
    public bool Cuts => _cuts.Count > 0;

    /// <summary>Whether it has an <see cref="Operation.Listing"/>.</summary>
    public bool HasListings => _listings is not null;

    /// <summary>The flush of a transaction with scripts; null if there is none. Other batches with a flush run on a draft.</summary>
    public FlushScope? Flush { get; private set; }

    /// <summary>Whether its reply is made of the results of the prepares, because the commit doesn't give them again.</summary>
    public bool NeedsAllPrepares => HasListings || Flush is not null;

    /// <summary>Whether the work of a listing grows with the number of keys.</summary>
    public bool WalksKeys => _listings?.Values.Any(static listing => listing.WalksKeys) == true;

    /// <summary>The bytes of the reply without the home partition's results, once the other partitions have prepared.</summary>
    public long OtherResultBytes => (_cuts.Count * (long)MomentBytes) + _parts.Skip(1).Sum(static part => (long)part.Items.Length);

    /// <summary>The length of the results that the parts hold.</summary>
    public long ItemBytes => _parts.Sum(static part => (long)part.Items.Length);

    /// <summary>The length of all operations.</summary>
    public long OperationBytes => _parts.Sum(static part => part.Operations.Length);

    /// <summary>
    /// Whether the results of a part would take those of all parts past a limit; zero is no limit. Parts below their even share of the
    /// limit always pass, so that small transactions skip the sum.
    /// </summary>
    public bool WouldExceed(int limit, Part part, int resultBytes) => limit > 0 && resultBytes > limit / _parts.Count
        && resultBytes + _parts.Sum(other => other == part ? 0L : other.Items.Length) > limit;

    /// <summary>Frees the results of an attempt that is aborted.</summary>
    public void DropItems() => _parts.ForEach(static part => part.Items = default);

    /// <summary>Splits a valid batch at its coordinator; null if the <see cref="StrategyClassifier"/> chooses a draft for it.</summary>
    public static SpreadBatch? TrySplit(in Request batch, PartitionId home, SlotLayout layout, PartitionBy partitionBy)
    {
        if (StrategyClassifier.Classify(batch, isSpread: true, layout, partitionBy, takesLocks: true) == RequestStrategy.Computed)
        {
            return null;
        }

        var spread = new SpreadBatch { IsSequential = (batch.Flags & RequestFlags.Sequential) != RequestFlags.None };

        // Most parts stay below one and a half times an even share, and then never have to grow.
        spread._leastPartBytes = Math.Clamp(batch.Value.Length / layout.Owners.Count * 3 / 2, MinPartBytes, ChunkedBuffer.ChunkBytes);
        spread.PartOf(home);
        ReadOnlySpan<byte> rest = batch.Value;
        bool isShared = SharedArrays.TryFind(rest, out ArraySegment<byte> shared);
        while (Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done)
        {
            if (operation.Operation == Operation.Cut)
            {
                spread._cuts.Add(spread._count++);
            }
            else if (operation.Operation == Operation.Listing)
            {
                var query = ListingQuery.Read(operation, layout);
                spread.Add(new ListingMerge(query, spread._count, new DraftChanges()), layout, partitionBy);
            }
            else if (operation.Operation == Operation.Flush)
            {
                spread.Flush = FlushScope.Of(operation).Union(spread.Flush);
                (spread._flushIndexes ??= []).Add(spread._count++);
            }
            else
            {
                Part part = spread.PartOf(KeysPlace.Of(operation, layout, partitionBy) ?? throw Invariant.Unreachable("no data flows"));
                if (operation is { Operation: Operation.Effects, SlotVersion: { } version })
                {
                    part.RequireVersion(version);
                }

                if (isShared)
                {
                    part.Operations.Keep(shared.AsMemory(shared.Count - rest.Length, consumed));
                    part.Indexes.Add(spread._count++);
                }
                else
                {
                    part.Add(rest[..consumed], spread._count++);
                }
            }

            rest = rest[consumed..];
        }

        if (spread.Cuts || spread.Flush is not null)
        {
            spread.ReachAll(layout);
        }

        return spread;
    }

    /// <summary>A batch of listings, followed by operations that are split already. It keeps their memory.</summary>
    public static SpreadBatch Of(
        PartitionId home, List<ListingMerge> listings, IEnumerable<(PartitionId Partition, ReadOnlyMemory<byte> Operations)> parts,
        SlotLayout layout, PartitionBy partitionBy)
    {
        SpreadBatch spread = Empty(home);
        listings.ForEach(listing => spread.Add(listing, layout, partitionBy));
        foreach ((PartitionId partition, ReadOnlyMemory<byte> operations) in parts.Where(static part => !part.Operations.IsEmpty))
        {
            spread._count += spread.PartOf(partition).Adopt(operations, firstIndex: spread._count);
        }

        return spread;
    }

    /// <summary>A batch with only an empty part for its home.</summary>
    public static SpreadBatch Empty(PartitionId home)
    {
        var spread = new SpreadBatch();
        spread.PartOf(home);
        return spread;
    }

    /// <summary>A partition's part, which is added if there is none.</summary>
    public Part PartOf(PartitionId partition)
    {
        foreach (Part part in _parts)
        {
            if (part.Partition == partition)
            {
                return part;
            }
        }

        _parts.Add(new Part(partition, _leastPartBytes));
        return _parts[^1];
    }

    /// <summary>Makes all partitions take part with all their keys, even the idle ones.</summary>
    public void ReachAll(SlotLayout layout)
    {
        for (uint i = 0; i < layout.Partitions; i++)
        {
            var partition = new PartitionId(i);
            PartOf(partition).RequireVersion(layout.VersionOf(partition));
        }
    }

    /// <summary>Computes the listings' results, once each part has its items. Returns the error if one exceeds a limit.</summary>
    public byte[]? MergeListings()
    {
        if (_listings is null)
        {
            return null;
        }

        foreach (ListingMerge listing in _listings.Values)
        {
            listing.Shares.Clear();
        }

        foreach (Part part in _parts.OrderBy(static part => part.Partition.Value))
        {
            ReadOnlyMemory<byte> items = part.Items;
            foreach (int index in part.Indexes)
            {
                ReadOnlyMemory<byte> item = TakeItem(ref items);
                _listings.GetValueOrDefault(index)?.Shares.Add((part.Partition, item));
            }
        }

        return _listings.Values.Select(listing => listing.Merge()).FirstOrDefault(static error => error is not null);
    }

    /// <summary>The items that a draft has computed, with the results of <see cref="MergeListings"/> in their places.</summary>
    public ReadOnlyMemory<byte> WithListings(ReadOnlyMemory<byte> drafted)
    {
        List<ReadOnlyMemory<byte>> items = [];
        while (!drafted.IsEmpty)
        {
            items.Add(TakeItem(ref drafted));
        }

        return Join([.. items]);
    }

    /// <summary>The items of all operations, in their order, once each part has its own.</summary>
    /// <param name="id">The transaction, which names the moment if one was asked for.</param>
    public ReadOnlyMemory<byte> Merge(TransactionId id)
    {
        ReadOnlyMemory<byte>[] items = PlaceOtherItems(id);
        Place(_parts[0], _parts[0].Items, items);
        return Join(items);
    }

    /// <summary>An item for each operation, which is empty for those of the home partition.</summary>
    public ReadOnlyMemory<byte>[] PlaceOtherItems(TransactionId id)
    {
        var items = new ReadOnlyMemory<byte>[_count];
        if (Cuts)
        {
            var moment = new ArrayBufferWriter<byte>(MomentBytes);
            WriteMoment(id, moment);
            _cuts.ForEach(index => items[index] = moment.WrittenMemory);
        }

        if (_flushIndexes is not null)
        {
            var flushed = new ArrayBufferWriter<byte>(BatchItem.HeaderBytes);
            default(BatchItem).Write(flushed);
            _flushIndexes.ForEach(index => items[index] = flushed.WrittenMemory);
        }

        for (int i = 1; i < _parts.Count; i++)
        {
            Place(_parts[i], _parts[i].Items, items);
        }

        return items;
    }

    /// <summary>The items of all operations, in their order, from a kept result. False if that belongs to another request.</summary>
    /// <param name="home">Those of the home partition.</param>
    /// <param name="answer">Those of the others, as <see cref="WriteAnswer"/> wrote them.</param>
    /// <param name="merged">The items.</param>
    public bool TryMerge(ReadOnlyMemory<byte> home, ReadOnlyMemory<byte> answer, out ReadOnlyMemory<byte> merged)
    {
        merged = default;
        var items = new ReadOnlyMemory<byte>[_count];
        int momentBytes = Cuts ? MomentBytes : 0;
        if (answer.Length < momentBytes || !TryPlace(_parts[0], home, items))
        {
            return false;
        }

        _cuts.ForEach(index => items[index] = answer[..momentBytes]);
        answer = answer[momentBytes..];
        foreach (Part part in _parts.Skip(1))
        {
            if (!BinaryPrimitives.TryReadInt32LittleEndian(answer.Span, out int length) || (uint)length > answer.Length - sizeof(int)
                || !TryPlace(part, answer.Slice(sizeof(int), length), items))
            {
                return false;
            }

            answer = answer[(sizeof(int) + length)..];
        }

        merged = ItemJoin.Of(items);
        return true;
    }

    /// <summary>Writes what the partitions other than the home answered, after the moment that was asked for.</summary>
    /// <param name="id">The transaction, by which that is known.</param>
    /// <param name="output">Where it is written.</param>
    public void WriteAnswer(TransactionId id, IBufferWriter<byte> output)
    {
        if (Cuts)
        {
            WriteMoment(id, output);
        }

        foreach (Part part in _parts.Skip(1))
        {
            BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(sizeof(int)), part.Items.Length);
            output.Advance(sizeof(int));
            output.Append(part.Items.Span);
        }
    }

    /// <summary>Writes the item of a <see cref="Operation.Cut"/>.</summary>
    public static void WriteMoment(TransactionId id, IBufferWriter<byte> output)
    {
        Span<byte> name = stackalloc byte[TransactionId.Size];
        id.Write(name);
        new BatchItem { Flags = BatchItemFlags.HasPayload, Payload = name }.Write(output);
    }

    /// <summary>Takes the first of several encoded items; false if there is none.</summary>
    public static bool TryTakeItem(ref ReadOnlyMemory<byte> items, out ReadOnlyMemory<byte> item)
    {
        ReadOnlySpan<byte> rest = items.Span;
        bool isRead = BatchItem.TryRead(ref rest, out _);
        item = items[..^rest.Length];
        items = items[^rest.Length..];
        return isRead;
    }

    private static ReadOnlyMemory<byte> TakeItem(ref ReadOnlyMemory<byte> items) => TryTakeItem(ref items, out ReadOnlyMemory<byte> item)
        ? item
        : throw Invariant.Unreachable("a partition returns an item for each operation");

    private static void Place(Part part, ReadOnlyMemory<byte> items, ReadOnlyMemory<byte>[] all) =>
        Invariant.Require(TryPlace(part, items, all), "a partition answers each operation that it has carried out");

    private static bool TryPlace(Part part, ReadOnlyMemory<byte> items, ReadOnlyMemory<byte>[] all)
    {
        foreach (int index in part.Indexes)
        {
            ReadOnlySpan<byte> rest = items.Span;
            if (!BatchItem.TryRead(ref rest, out _))
            {
                return false;
            }

            all[index] = items[..^rest.Length];
            items = items[^rest.Length..];
        }

        return true;
    }

    private ReadOnlyMemory<byte> Join(ReadOnlyMemory<byte>[] items)
    {
        foreach (ListingMerge listing in _listings?.Values ?? Enumerable.Empty<ListingMerge>())
        {
            items[listing.Index] = listing.Result;
        }

        return ItemJoin.Of(items);
    }

    private void Add(ListingMerge listing, SlotLayout layout, PartitionBy partitionBy)
    {
        ReadOnlySpan<byte> step = listing.EncodeStep();
        foreach (PartitionId partition in listing.Split(layout, partitionBy))
        {
            Part part = PartOf(partition);
            part.Add(step, _count);
            part.RequireVersion(layout.VersionOf(partition));
        }

        (_listings ??= []).Add(_count++, listing);
    }

    /// <summary>The operations of one partition.</summary>
    internal sealed class Part(PartitionId partition, int leastBytes)
    {
        /// <summary>The partition.</summary>
        public PartitionId Partition => partition;

        /// <summary>The operations, in chunks of whole requests. Those of a huge batch stay within it.</summary>
        public ChunkedBuffer Operations { get; } = new(leastBytes);

        /// <summary>Where they stand in the batch.</summary>
        public List<int> Indexes { get; } = [];

        /// <summary>What the partition answered.</summary>
        public ReadOnlyMemory<byte> Items { get; set; }

        /// <summary>The <see cref="Request.SlotVersion"/> of its step, if that is about all keys.</summary>
        public uint? SlotVersion { get; private set; }

        /// <summary>Whether the present step is done there.</summary>
        public bool IsDone { get; set; }

        /// <summary>Sets <see cref="SlotVersion"/>. A script and its coordinator may disagree, and then the step must fail.</summary>
        public void RequireVersion(uint version) => SlotVersion = (SlotVersion ?? version) == version ? version : uint.MaxValue;

        /// <summary>The index in the whole batch of one of its operations; -1 if it has no such operation.</summary>
        public int IndexInBatch(long index) => index >= 0 && index < Indexes.Count ? Indexes[(int)index] : -1;

        /// <summary>Adds the operations of a merged round's member without a copy. The member keeps their indexes itself.</summary>
        public void Append(Part member)
        {
            for (int i = 0; i < member.Operations.Count; i++)
            {
                Operations.Keep(member.Operations[i]);
            }
        }

        /// <summary>Adds operations that never change without a copy, and returns their number.</summary>
        public int Adopt(ReadOnlyMemory<byte> operations, int firstIndex)
        {
            int before = Indexes.Count;
            Operations.Keep(operations);
            ReadOnlySpan<byte> rest = operations.Span;
            for (; Request.TryRead(rest, out _, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
            {
                Indexes.Add(firstIndex + Indexes.Count - before);
            }

            return Indexes.Count - before;
        }

        /// <summary>Adds a copy of an operation, with its place in the batch.</summary>
        public void Add(ReadOnlySpan<byte> operation, int index)
        {
            Operations.WriteWhole(operation);
            Indexes.Add(index);
        }

        /// <summary>Sets <see cref="Items"/> from a reply's payload. A shared one needs no copy.</summary>
        public void KeepItems(ReadOnlySpan<byte> items) =>
            Items = items.Length < LargeCopies.MinBytes ? items.ToArray() : SharedArrays.Keep(items).AsMemory();
    }
}
