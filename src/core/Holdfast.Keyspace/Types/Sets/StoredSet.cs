using Holdfast.Api;

namespace Holdfast.Keyspace;

internal sealed class StoredSet() : StoredMap<MapEdit>(KeyType.Set)
{
    private const int MaxIntsetEntries = 512;

    public override FunctionImplementation[] Functions => [.. SetFunctions.All, .. SetAlgebra.All];

    public override ReadOnlySpan<byte> EncodingOf(Record record, ReplayRules rules)
    {
        bool isIntset = CollectionItems.CountOf(record) <= MaxIntsetEntries;
        for (ItemCursor items = CollectionItems.Of(record); isIntset && items.MoveNext();)
        {
            isIntset = DecimalInteger.TryParse(MapEdit.FieldOf(items.Current), out _);
        }

        return isIntset ? "intset"u8 : "hashtable"u8;
    }
}
