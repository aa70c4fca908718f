using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Drawing records, and finding them again.</content>
internal sealed unsafe partial class HashTrie
{
    /// <summary>The record with a number below their count. Each has one, until the next change.</summary>
    public Record At(long index)
    {
        HashChild child = _root;
        while (child.IsNode)
        {
            HashChild* next = child.Node->Child(0);
            for (; index >= CountOf(*next); next++)
            {
                index -= CountOf(*next);
            }

            child = *next;
        }

        return HashBucket.RecordOf(child.Bucket->Entries[index]);
    }

    /// <summary>The record at a place that has a revision, or none.</summary>
    public Record Find(KeyPlace place, Revision revision)
    {
        HashChild child = BucketOf(place);
        for (int i = 0; i < CountOf(child); i++)
        {
            ulong entry = child.Bucket->Entries[i];
            if (HashBucket.TagOf(entry) == place.Tag && HashBucket.RecordOf(entry).Revision == revision)
            {
                return HashBucket.RecordOf(entry);
            }
        }

        return Record.None;
    }

    private static long CountOf(HashChild child) => child.IsNone ? 0 : child.IsNode ? child.Node->Keys : child.Bucket->Count;
}
