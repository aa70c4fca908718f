using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Builds a large collection from the items of a snapshot, which come in chunks that are split anywhere.</summary>
internal sealed class CollectionLoader(ElementHasher hasher, BlockHeap blocks)
{
    private const int MaxLengthBits = 35;

    private readonly EditPool _edits = new();
    private CollectionEdit _edit = null!;
    private byte[] _item = [];
    private long _itemsLeft;
    private long _deadlineItems;
    private long _bytesLeft;

    // Of the length before an item, then of the item.
    private int _shift;
    private ulong _length;
    private int _read;

    /// <summary>What the record is to have, once all items were read.</summary>
    public CollectionHead Head => _edit.Head;

    /// <summary>What follows the head, if the collection is a hash with field deadlines.</summary>
    public FieldTimes FieldTimes => _edit.FieldTimes;

    /// <summary>Where so many items end that start at an offset; beyond the bytes if those don't hold them all.</summary>
    public static long FindEnd(ReadOnlySpan<byte> bytes, long offset, long items)
    {
        for (; items > 0; items--)
        {
            long length = 0;
            for (int shift = 0, next = 0x80; next >= 0x80; shift += 7)
            {
                if (offset >= bytes.Length || shift >= MaxLengthBits)
                {
                    return long.MaxValue;
                }

                next = bytes[(int)offset++];
                length |= (long)(next & 0x7F) << shift;
            }

            offset += length;
        }

        return offset;
    }

    /// <summary>Begins with a collection.</summary>
    public void Begin(in SnapshotRecordHead head)
    {
        _edits.Close();
        _edit = StoredTypes.Find(head.Type)?.Take(_edits) ?? throw SnapshotFormatException.Because(
            $"it contains a collection of type {(byte)head.Type}, which this version does not support");
        SnapshotFormatException.Require(head is { Items: > 0, ItemBytes: > 0 }, "it contains an empty collection");
        SnapshotFormatException.Require(
            head.DeadlineItems == 0 || (head is { Type: KeyType.Hash, DeadlineItems: > 0 } && head.DeadlineItems / 2 <= head.Items),
            "it contains an invalid number of field deadlines");
        _edit.BeginLoading(hasher, blocks, head.Type);
        (_itemsLeft, _deadlineItems, _bytesLeft) = (head.Items + head.DeadlineItems, head.DeadlineItems, head.ItemBytes);
        (_shift, _length, _read) = (0, 0, -1);
    }

    /// <summary>Takes bytes of the items and moves past them. True at the end of the last.</summary>
    public bool Feed(ref ReadOnlySpan<byte> chunk)
    {
        ReadOnlySpan<byte> rest = chunk;
        while (!rest.IsEmpty && _itemsLeft > 0)
        {
            if (_read < 0)
            {
                ReadLength(rest[0]);
                rest = rest[1..];
            }
            else
            {
                int part = Math.Min(rest.Length, (int)_length - _read);
                rest[..part].CopyTo(_item.AsSpan(_read));
                _read += part;
                rest = rest[part..];
            }

            if (_read == (int)_length)
            {
                EndItem();
            }
        }

        chunk = rest;
        return _itemsLeft == 0;
    }

    private void ReadLength(byte next)
    {
        _length |= (ulong)(next & 0x7F) << _shift;
        _shift += 7;
        _bytesLeft--;
        if (next < 0x80)
        {
            SnapshotFormatException.Require(_length <= (ulong)Math.Max(_bytesLeft, 0) && _length <= int.MaxValue,
                "it contains an item that exceeds the declared size of its collection");
            _read = 0;
            if (_item.Length < (int)_length)
            {
                _item = GC.AllocateUninitializedArray<byte>((int)_length);
            }
        }
        else
        {
            SnapshotFormatException.Require(_shift < MaxLengthBits, "it contains an item with an invalid length");
        }
    }

    private void EndItem()
    {
        ReadOnlySpan<byte> item = _item.AsSpan(0, (int)_length);
        bool isDeadline = _itemsLeft <= _deadlineItems;
        SnapshotFormatException.Require(
            isDeadline ? item.Length >= FieldDeadlines.DeadlineSize : _edit.IsItem(item), "it contains a malformed item");
        if (isDeadline)
        {
            ((HashEdit)_edit).LoadDeadline(item);
        }
        else
        {
            _edit.Load(item);
        }

        _itemsLeft--;
        _bytesLeft -= item.Length;
        (_shift, _length, _read) = (0, 0, -1);
    }
}
