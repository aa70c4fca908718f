using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The result of OBJECT ENCODING for collections.</summary>
internal static class RedisEncoding
{
    // The default limits of Redis 7.0 for a listpack and an intset.
    private const int MaxListpackEntries = 128;
    private const int MaxListpackValueBytes = 64;
    private const int MaxIntsetEntries = 512;

    /// <summary>Goes by the current elements. Redis also remembers longer ones that are gone.</summary>
    public static ReadOnlySpan<byte> Of(Record record, KeyType type)
    {
        if (type is KeyType.List or KeyType.Stream)
        {
            return type == KeyType.List ? "quicklist"u8 : "stream"u8;
        }

        ItemCursor items = CollectionItems.Of(record);
        bool isShort = true;
        bool areNumbers = type == KeyType.Set;
        int count = 0;
        while (items.MoveNext() && count <= MaxIntsetEntries && (isShort || areNumbers))
        {
            count++;
            ReadOnlySpan<byte> member = CollectionItems.Split(type, items.Current, out ReadOnlySpan<byte> value);
            isShort &= count <= MaxListpackEntries && member.Length <= MaxListpackValueBytes && value.Length <= MaxListpackValueBytes;
            areNumbers = areNumbers && DecimalInteger.TryParse(member, out _);
        }

        return type == KeyType.Set ? areNumbers && count <= MaxIntsetEntries ? "intset"u8 : "hashtable"u8
            : isShort ? record.HasFieldDeadlines ? "listpackex"u8 : "listpack"u8
            : type == KeyType.Hash ? "hashtable"u8
            : "skiplist"u8;
    }
}
