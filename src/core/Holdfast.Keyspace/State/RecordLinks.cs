namespace Holdfast.Keyspace;

/// <summary>The references of the indexes to one record; of the deadlines' when it has one.</summary>
internal readonly struct RecordLinks(HashLink hash, TreeCursor key, TreeCursor deadline)
{
    /// <summary>Points all at a record that takes the place of the other, with the same key and deadline.</summary>
    public void PointTo(Record record)
    {
        hash.PointTo(record);
        key.PointTo(record);
        if (record.HasDeadline)
        {
            deadline.PointTo(record);
        }
    }
}
