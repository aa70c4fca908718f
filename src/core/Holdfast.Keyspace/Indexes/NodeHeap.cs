using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>Gives vector fields their memory from the heap of the indexes, and frees that of dropped fields in bounded steps.</summary>
internal sealed unsafe class NodeHeap(SlabHeap heap) : INodeHeap
{
    private readonly Queue<NodeTable> _discarded = new();

    public nint Allocate(int bytes) => (nint)heap.Allocate(bytes);

    public void Free(nint piece, int bytes) => heap.Free((byte*)piece, SlabHeap.IsLarge(bytes));

    public nint Evacuate(nint piece, int bytes, ref long budget) =>
        SlabHeap.IsLarge(bytes) ? piece : (nint)heap.Evacuate((byte*)piece, ref budget);

    public void Discard(NodeTable table) => _discarded.Enqueue(table);

    /// <summary>Frees nodes until the budget is used up. Returns whether there are more.</summary>
    public bool Reclaim(ref long budget)
    {
        while (_discarded.TryPeek(out NodeTable? table) && table.Reclaim(ref budget))
        {
            _discarded.Dequeue();
        }

        return _discarded.Count > 0;
    }

    /// <summary>Drops the nodes that wait to be freed, because their whole heap is about to be.</summary>
    public void Forget() => _discarded.Clear();
}
