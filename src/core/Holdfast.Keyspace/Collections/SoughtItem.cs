namespace Holdfast.Keyspace;

/// <summary>What is looked for among items in the order of their bytes: a whole one, or all that one begins with.</summary>
internal readonly ref struct SoughtItem(ReadOnlySpan<byte> sought, bool isBeginning)
{
    private readonly ReadOnlySpan<byte> _sought = sought;
    private readonly ItemPrefix _prefix = ItemPrefix.Of(sought);
    private readonly ItemPrefix _mask = ItemPrefix.Mask(isBeginning ? sought.Length : ItemPrefix.Size);

    /// <summary>The last branch that doesn't begin after it, or the first.</summary>
    public int ChildIn(Block block)
    {
        int low = 1;
        int high = block.Count;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            ref Branch branch = ref block.BranchAt(middle);
            int order = _prefix.Compare(branch.Prefix, _mask);
            if (order < 0 || (order == 0 && CompareTo(FirstItemOf(branch.Child)) < 0))
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low - 1;
    }

    /// <summary>The index of the first item of a leaf that isn't before it.</summary>
    public int IndexIn(Block leaf, out bool found)
    {
        int low = 0;
        int high = leaf.Count;
        found = false;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            ReadOnlySpan<byte> item = leaf[middle];
            int order = _prefix.Compare(ItemPrefix.Of(item), _mask);
            order = order == 0 ? CompareTo(item) : order;
            if (order > 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
                found |= order == 0;
            }
        }

        return low;
    }

    private static ReadOnlySpan<byte> FirstItemOf(Block block)
    {
        while (!block.IsLeaf)
        {
            block = block.BranchAt(0).Child;
        }

        return block[0];
    }

    private int CompareTo(ReadOnlySpan<byte> item) =>
        _sought.SequenceCompareTo(isBeginning && item.Length > _sought.Length ? item[.._sought.Length] : item);
}
