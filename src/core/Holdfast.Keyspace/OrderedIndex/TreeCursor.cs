namespace Holdfast.Keyspace;

/// <summary>Goes through records in key order.</summary>
internal interface IRecordCursor
{
    /// <summary>The record here, or none at the end.</summary>
    Record Current { get; }

    /// <summary>Goes to the next one.</summary>
    void MoveNext();
}

/// <summary>A place among the records in key order, good until the tree's next change.</summary>
internal unsafe struct TreeCursor : IRecordCursor
{
    private TreeLeaf* _leaf;
    private int _index;

    public TreeCursor(TreeLeaf* leaf, int index)
    {
        _leaf = leaf;
        _index = index;
        SkipFinishedLeaves();
    }

    /// <inheritdoc/>
    public readonly Record Current => _leaf == null ? Record.None : (*_leaf)[_index];

    /// <inheritdoc/>
    public void MoveNext()
    {
        _index++;
        SkipFinishedLeaves();
    }

    /// <summary>Points the index at a record that takes the place of the current one, with the same key. A postponed tree points at none.</summary>
    public readonly void PointTo(Record replacement)
    {
        if (_leaf != null)
        {
            (*_leaf)[_index] = replacement;
        }
    }

    private void SkipFinishedLeaves()
    {
        while (_leaf != null && _index >= _leaf->Node.Count)
        {
            _leaf = _leaf->Next;
            _index = 0;
        }
    }
}
