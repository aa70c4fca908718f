using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>A list. Its items are its elements.</summary>
internal sealed class ListEdit : CollectionEdit
{
    // The last elements, whose sum an earlier change has computed. Without it, replaying the steps of an LREM would take quadratic time.
    private (long Count, ulong Sum) _tail;

    // The elements that were summed from the front. Once that has cost as much as the longer side, it pays to know the tail.
    private long _summedInFront;

    /// <summary>An element; good until the next change.</summary>
    public ReadOnlySpan<byte> this[long index] => Items[index];

    /// <summary>Adds an element before that of an index, or at the end. It must not lie in this list.</summary>
    public void Insert(long index, ReadOnlySpan<byte> element)
    {
        Touch();
        Meter.Add((WorkMeter.TreeSteps / 2) + (element.Length / 64));
        Tell(new EditItem { Step = EditStep.Insert, Index = index, Value = element });
        if (IsLarge)
        {
            Exchange(index, removed: 0, removedSum: 0, added: 1, Hasher.DigitOf(element));
            Bytes += StoredBytesOf(element);
        }

        Items.Insert(index, element);
        Grow();
    }

    /// <summary>Puts an element in the place of another.</summary>
    public void Set(long index, ReadOnlySpan<byte> element)
    {
        Touch();
        Tell(new EditItem { Step = EditStep.Set, Index = index, Value = element });
        if (IsLarge)
        {
            ReadOnlySpan<byte> old = Items[index];
            Exchange(index, removed: 1, Hasher.DigitOf(old), added: 1, Hasher.DigitOf(element));
            Bytes += StoredBytesOf(element) - StoredBytesOf(old);
        }

        Items.Replace(index, element);
        Grow();
    }

    /// <summary>Removes elements from an index on.</summary>
    public void RemoveRange(long index, long count)
    {
        if (count == 0)
        {
            return;
        }

        Touch();
        Tell(new EditItem { Step = EditStep.Remove, Index = index, Count = count });
        long after = Count - index - count;
        if (IsLarge && count > index + after)
        {
            // Fewer stay than go.
            Sum = Hasher.Join(SumOf(0, index, out long bytesBefore), SumOf(index + count, after, out long bytesAfter), after);
            Bytes = bytesBefore + bytesAfter;
            _tail = default;
        }
        else if (IsLarge)
        {
            ulong sum = SumOf(index, count, out long bytes);
            Exchange(index, count, sum, added: 0, addedSum: 0);
            Bytes -= bytes;
        }

        RemoveItems(index, count);
    }

    /// <summary>Removes the elements of so many indexes, which rise.</summary>
    public void Remove(ReadOnlySpan<long> indexes)
    {
        if (indexes.IsEmpty)
        {
            return;
        }

        Touch();
        if (IsLarge)
        {
            // All between the first and the last is added up once, however many go.
            long first = indexes[0];
            long count = indexes[^1] - first + 1;
            ulong before = 0;
            ulong after = 0;
            int next = 0;
            for (ItemCursor cursor = Items.From(first); cursor.Index < indexes[^1] && cursor.MoveNext();)
            {
                Meter.Add(2 + (cursor.Current.Length / 64));
                ulong digit = Hasher.DigitOf(cursor.Current);
                before = Hasher.Join(before, digit, 1);
                if (indexes[next] == cursor.Index)
                {
                    next++;
                    Bytes -= StoredBytesOf(cursor.Current);
                }
                else
                {
                    after = Hasher.Join(after, digit, 1);
                }
            }

            Exchange(first, count, before, count - indexes.Length, after);
        }

        for (int i = indexes.Length - 1; i >= 0; i--)
        {
            Tell(new EditItem { Step = EditStep.Remove, Index = indexes[i], Count = 1 });
        }

        RemoveItems(indexes);
    }

    /// <inheritdoc/>
    public override bool IsItem(ReadOnlySpan<byte> item) => true;

    /// <inheritdoc/>
    public override void Load(ReadOnlySpan<byte> item)
    {
        base.Load(item);
        _tail = default;
        Sum = Hasher.Join(Sum, Hasher.DigitOf(item), 1);
    }

    /// <inheritdoc/>
    protected override void Spread() => (Sum, Bytes) = (SumOf(0, Count, out long bytes), bytes);

    /// <inheritdoc/>
    protected override void OpenMembers(in CollectionHead head) => (_tail, _summedInFront) = (default, 0);

    // Some elements become others. Where their number changes, those on the shorter side have to be added up, too.
    private void Exchange(long index, long removed, ulong removedSum, long added, ulong addedSum)
    {
        long after = Count - index - removed;
        _tail = _tail.Count <= after ? _tail : default;
        if (added == removed)
        {
            ulong without = ElementHasher.Subtract(Sum, Hasher.Shift(removedSum, after));
            Sum = ElementHasher.Add(without, Hasher.Shift(addedSum, after));
        }
        else if (after - _tail.Count <= index + _summedInFront)
        {
            ulong end = SumOf(Count - after, after - _tail.Count, out _);
            end = _tail.Count == 0 ? end : Hasher.Join(end, _tail.Sum, _tail.Count);
            (_tail, _summedInFront) = ((after, end), 0);
            ulong beginning = Hasher.Shift(ElementHasher.Subtract(Sum, Hasher.Join(removedSum, end, after)), added - removed);
            Sum = ElementHasher.Add(beginning, Hasher.Join(addedSum, end, after));
        }
        else
        {
            _summedInFront += index;
            ulong beginning = SumOf(0, index, out _);
            ulong end = ElementHasher.Subtract(Sum, Hasher.Shift(Hasher.Join(beginning, removedSum, removed), after));
            Sum = ElementHasher.Add(Hasher.Shift(Hasher.Join(beginning, addedSum, added), after), end);
        }
    }

    private ulong SumOf(long index, long count, out long bytes)
    {
        ulong sum = 0;
        bytes = 0;
        ItemCursor cursor = Items.From(index);
        for (; count > 0 && cursor.MoveNext(); count--)
        {
            sum = Hasher.Join(sum, Hasher.DigitOf(cursor.Current), 1);
            bytes += StoredBytesOf(cursor.Current);
            Meter.Add(1 + (cursor.Current.Length / 64));
        }

        return sum;
    }
}
