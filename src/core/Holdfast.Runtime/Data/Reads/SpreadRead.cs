using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// The state of one read-only batch over several partitions (<see cref="ReadOnlyTransactions"/>). Its operations stay in the request, and
/// the object is reused, so a part costs no allocation.
/// </summary>
internal sealed class SpreadRead(RequestBuffers buffers)
{
    // The lists of a larger batch are not worth keeping.
    private const int MaxReusedOperations = 128;

    private readonly List<Part> _parts = [];
    private readonly List<Place> _operations = [];

    /// <summary>The batch.</summary>
    public PendingRequest Request { get; set; }

    /// <summary>A part for each partition. The first is the home's, which may have no operations.</summary>
    public Span<Part> Parts => CollectionsMarshal.AsSpan(_parts);

    /// <summary>The partitions of the parts.</summary>
    public IEnumerable<PartitionId> Partitions => _parts.Select(static part => part.Partition);

    /// <summary>The length of all results that the parts have.</summary>
    public long ItemBytes { get; private set; }

    public int Passes { get; private set; }

    /// <summary>The part that this pass doesn't read again; -1 if it reads all.</summary>
    public int Kept { get; private set; } = -1;

    /// <summary>How many parts of this pass have no result yet.</summary>
    public int Outstanding { get; set; }

    /// <summary>The parts whose keys may have changed after their <see cref="Part.Since"/>, as far as this pass knows.</summary>
    public List<int> Changed { get; } = [];

    public bool IsOver { get; private set; }

    /// <summary>Whether this pass has dropped its results, so that the next one starts from the beginning.</summary>
    public bool LacksMemory { get; private set; }

    /// <summary>Whether it can take another batch. A reply that is still in flight would be taken for one to that batch.</summary>
    public bool IsReusable => IsOver && Outstanding == 0 && _operations.Count <= MaxReusedOperations;

    /// <summary>Assigns the operations of a valid batch to their partitions.</summary>
    public void Split(in Request batch, SlotLayout ranges, PartitionBy partitionBy)
    {
        _parts.Clear();
        _operations.Clear();
        (Passes, Kept, IsOver, LacksMemory) = (0, -1, false, false);
        Changed.Clear();
        IndexOf(ranges.PartitionOf(SlotHash.Of(batch.Key, partitionBy)));
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Api.Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            PartitionId partition = KeysPlace.Of(operation, ranges, partitionBy) ?? throw Invariant.Unreachable("a read has no data flow");
            Add(IndexOf(partition), batch.Value.Length - rest.Length, consumed);
        }
    }

    public void BeginPass()
    {
        if (LacksMemory)
        {
            (Passes, LacksMemory) = (0, false);
            Changed.Clear();
        }

        // A part can be kept only if it was read in the same pass that found all the others unchanged.
        Kept = Kept < 0 && Changed is [var only] && _parts.Count - (_parts[0].HasOperations ? 0 : 1) > 1 ? only : -1;
        Changed.Clear();
        Passes++;
    }

    /// <summary>Copies a part's operations from those of the batch.</summary>
    public void WriteOperations(in Part part, ReadOnlySpan<byte> operations, PooledBuffer output)
    {
        for (int i = part.First; i >= 0; i = _operations[i].Next)
        {
            output.Append(operations.Slice(_operations[i].Start, _operations[i].Length));
        }
    }

    /// <summary>The index in the whole batch of one of a part's operations; -1 if it has no such operation.</summary>
    public int IndexInBatch(in Part part, long index)
    {
        int found = index < 0 ? -1 : part.First;
        for (; found >= 0 && index > 0; index--)
        {
            found = _operations[found].Next;
        }

        return found;
    }

    /// <inheritdoc cref="SpreadBatch.WouldExceed"/>
    public bool WouldExceed(int limit, in Part part, int resultBytes) =>
        limit > 0 && resultBytes > limit / _parts.Count && ItemBytes - part.Items.Count + resultBytes > limit;

    /// <summary>Keeps a part's results until <see cref="End"/>, in a pooled array unless they are large.</summary>
    public void KeepItems(ref Part part, ReadOnlySpan<byte> items)
    {
        ReleaseItems(ref part);
        part.IsPooled = items.Length < LargeCopies.MinBytes;
        if (part.IsPooled)
        {
            part.Items = new ArraySegment<byte>(buffers.Rent(items.Length), 0, items.Length);
            items.CopyTo(part.Items.AsSpan());
        }
        else
        {
            part.Items = SharedArrays.Keep(items);
        }

        ItemBytes += items.Length;
    }

    /// <summary>Copies the results in the order of the operations. Call this or <see cref="JoinLarge"/>, once.</summary>
    public void JoinItems(PooledBuffer output)
    {
        output.GetSpan(checked((int)ItemBytes));
        foreach (Place operation in _operations)
        {
            output.Append(TakeItem(operation).AsSpan());
        }
    }

    /// <summary>The same in a new array, which is shared if it is huge.</summary>
    public ReadOnlyMemory<byte> JoinLarge() => ItemJoin.Of([.. _operations.Select(operation => (ReadOnlyMemory<byte>)TakeItem(operation))]);

    /// <summary>Releases the results, which sets <see cref="LacksMemory"/>.</summary>
    public void DropItems()
    {
        LacksMemory = true;
        foreach (ref Part part in Parts)
        {
            ReleaseItems(ref part);
        }
    }

    /// <summary>Releases the results, and returns the request.</summary>
    public PendingRequest End()
    {
        DropItems();
        PendingRequest request = Request;
        (Request, IsOver) = (default, true);
        return request;
    }

    private int IndexOf(PartitionId partition)
    {
        Span<Part> parts = Parts;
        for (int i = 0; i < parts.Length; i++)
        {
            if (parts[i].Partition == partition)
            {
                return i;
            }
        }

        _parts.Add(new Part(partition));
        return parts.Length;
    }

    private void Add(int index, int start, int length)
    {
        ref Part part = ref Parts[index];
        if (part.HasOperations)
        {
            _operations[part.Last] = _operations[part.Last] with { Next = _operations.Count };
        }
        else
        {
            part.First = _operations.Count;
        }

        part.Last = _operations.Count;
        _operations.Add(new Place(index, start, length, Next: -1));
    }

    private ArraySegment<byte> TakeItem(Place operation)
    {
        ref Part part = ref Parts[operation.Part];
        int start = part.JoinedBytes;
        ReadOnlySpan<byte> rest = part.Items.AsSpan(start);
        Invariant.Require(BatchItem.TryRead(ref rest, out _), "a partition has a result for each operation that it has read");
        part.JoinedBytes = part.Items.Count - rest.Length;
        return part.Items[start..part.JoinedBytes];
    }

    private void ReleaseItems(ref Part part)
    {
        if (part.IsPooled)
        {
            buffers.Return(part.Items.Array!);
        }

        ItemBytes -= part.Items.Count;
        (part.Items, part.IsPooled) = (default, false);
    }

    /// <summary>The operations of one partition, and their results.</summary>
    internal struct Part(PartitionId partition)
    {
        public readonly PartitionId Partition => partition;

        /// <summary>A committed revision of the partition; null if none is known.</summary>
        public Revision? Since { get; set; }

        /// <summary>The index of its first operation; -1 if it has none.</summary>
        public int First { get; set; } = -1;

        public int Last { get; set; }

        public ArraySegment<byte> Items { get; set; }

        public bool IsPooled { get; set; }

        public int JoinedBytes { get; set; }

        public readonly bool HasOperations => First >= 0;
    }

    // Where an operation is in the batch. Next is the index of its part's next operation, or -1.
    private readonly record struct Place(int Part, int Start, int Length, int Next);
}
