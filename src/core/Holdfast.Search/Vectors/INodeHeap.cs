namespace Holdfast.Search;

/// <summary>Native memory that counts toward the node's limit.</summary>
public interface INodeHeap
{
    nint Allocate(int bytes);

    void Free(nint piece, int bytes);

    /// <summary>Moves a piece if a compaction wants that, and returns where it is.</summary>
    nint Evacuate(nint piece, int bytes, ref long budget);

    /// <summary>Takes a table that is no longer used, to call <see cref="NodeTable.Reclaim"/> until that is done.</summary>
    void Discard(NodeTable table);
}
