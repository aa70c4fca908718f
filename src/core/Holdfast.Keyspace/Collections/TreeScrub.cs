using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Looks at the items of a large collection, as they were when it began, in steps: whether they still add up to what its record says. Who changes the collection meanwhile copies
/// the blocks that this one still has.
/// </summary>
internal sealed unsafe class TreeScrub
{
    // What it costs to add up an item, however short, in bytes of a budget.
    private const int CostOfItem = 64;

    private readonly ElementHasher _hasher;
    private readonly KeyType _type;
    private readonly Block _items;
    private readonly Block _members;
    private readonly long _count;
    private byte[] _item = [];
    private ItemCursor _cursor;
    private bool _isAmongMembers;
    private ulong _sum;
    private ulong _sumOfMembers;

    public TreeScrub(ElementHasher hasher, Record record)
    {
        CollectionHead head = record.Collection;
        (_hasher, _type, _items, _members) = (hasher, record.Type, new Block(head.Items), record.SecondTree);
        (_count, Expected) = (head.Count, head.Sum);
        Bytes = head.Bytes;
        BlockHeap.Share(_items);
        BlockHeap.Share(_members);
        _cursor = new ItemCursor(_items, _count, 0, 1);
    }

    /// <summary>The bytes of the items.</summary>
    public long Bytes { get; }

    /// <summary>What the record says.</summary>
    public ulong Expected { get; }

    /// <summary>What the items add up to, once all were seen. Where a sorted set's members differ from them, that is neither's sum.</summary>
    public ulong Found => _members.IsNone || _type == KeyType.Hash ? _sum : _sum + (3 * (_sumOfMembers - _sum));

    /// <summary>Goes on until the budget is used up; true when all items were seen.</summary>
    public bool GoOn(ref long budget)
    {
        while (budget > 0)
        {
            if (_cursor.MoveNext())
            {
                budget -= CostOfItem + _cursor.Current.Length;
                Add(_cursor.Current);
            }
            else if (_isAmongMembers || _members.IsNone)
            {
                return true;
            }
            else
            {
                _isAmongMembers = true;
                _cursor = _type == KeyType.Hash ? new FieldDeadlines(_members).From(0) : new ItemCursor(_members, _count, 0, 1);
            }
        }

        return false;
    }

    /// <summary>Gives the items back.</summary>
    public void End(BlockHeap blocks)
    {
        blocks.Release(_items);
        blocks.Release(_members);
    }

    private void Add(ReadOnlySpan<byte> item)
    {
        if (_isAmongMembers && _type == KeyType.SortedSet)
        {
            // A member has its score behind it, and is weighed with the score before it.
            MapEdit.Split(item, out ReadOnlySpan<byte> member, out ReadOnlySpan<byte> score);
            int length = score.Length + member.Length;
            _item = _item.Length < length ? new byte[length] : _item;
            score.CopyTo(_item);
            member.CopyTo(_item.AsSpan(score.Length));
            _sumOfMembers += _hasher.SumOf(_item.AsSpan(0, length));
        }
        else if (_type == KeyType.List)
        {
            _sum = _hasher.Join(_sum, _hasher.DigitOf(item), 1);
        }
        else
        {
            _sum += _hasher.SumOf(item);
        }
    }
}
