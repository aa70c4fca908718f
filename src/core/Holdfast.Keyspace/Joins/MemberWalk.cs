using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>Goes through the members of a <see cref="JoinSource"/>.</summary>
internal sealed unsafe class MemberWalk(BlockTree tree, MemberWalk.Layout layout, bool isAscending)
{
    private ItemCursor _cursor = tree.From(0);

    // The current item. It lies in native memory, and is looked at several times.
    private byte* _item;
    private int _length;

    /// <summary>What the items of the tree hold.</summary>
    public enum Layout : byte
    {
        Name,
        NameAndScore,
        ScoreAndMember,
    }

    /// <summary>Whether the members come in the order of their names.</summary>
    public bool IsAscending => isAscending;

    /// <summary>The hash, length and member. Only sets and ascending walks have it.</summary>
    public ReadOnlySpan<byte> Name => layout == Layout.Name ? Item : Item[..^sizeof(double)];

    public ReadOnlySpan<byte> Member => layout == Layout.ScoreAndMember ? Item[sizeof(double)..] : MapEdit.FieldOf(Item);

    public double Score
    {
        get
        {
            double score = 1;
            if (layout != Layout.Name)
            {
                SortedSetEdit.Split(layout == Layout.ScoreAndMember ? Item : Item[^sizeof(double)..], out score);
            }

            return score;
        }
    }

    private ReadOnlySpan<byte> Item => new(_item, _length);

    public bool MoveNext()
    {
        if (!_cursor.MoveNext())
        {
            return false;
        }

        ReadOnlySpan<byte> item = _cursor.Current;
        _item = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(item));
        _length = item.Length;
        return true;
    }
}
