using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Changes a stream (<see cref="StreamView"/>), and maintains its indexes. What it is given must not lie in the stream.</summary>
internal sealed class StreamEdit : CollectionEdit
{
    // What a long entry needed is not kept for the next.
    private const int KeptBytes = 1 << 16;

    private byte[] _item = [];

    /// <summary>The stream as it is now.</summary>
    public StreamView View => new(Items.Root, Count);

    /// <summary>Adds an item, or puts it in the place of the one with its name. Whether it is new.</summary>
    public bool Put(scoped in StreamItem item)
    {
        Touch();
        if (item.Part is StreamPart.Pending or StreamPart.Produced)
        {
            Unindex(item);
            Store(IndexItemOf(item));
        }

        return Store(item);
    }

    /// <summary>Gives a stream that the running function has created the node's settings for idempotent producers.</summary>
    public void InitializeIfNew(in StreamSettings settings)
    {
        if (WasAbsent && settings.Idempotency != StreamIdempotency.Default)
        {
            Put(new StreamItem { Part = StreamPart.Idempotency, Idempotency = settings.Idempotency });
        }
    }

    /// <summary>Notes that a consumer is active, and adds it if it is new.</summary>
    public void See(ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, ulong nowMs)
    {
        if (Put(new StreamItem { Part = StreamPart.Consumer, Group = group, Consumer = consumer, TimeMs = nowMs }))
        {
            Notify(KeyEvent.XGroupCreateConsumer);
        }
    }

    /// <summary>Notes that a consumer tried to get entries, which doesn't make it active. Adds it if it is new.</summary>
    public void SeeAttempt(ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, ulong nowMs)
    {
        var seen = new StreamItem { Part = StreamPart.Consumer, Group = group, Consumer = consumer, TimeMs = nowMs };
        bool exists = View.TryGet(seen, out StreamItem known);
        if ((!exists || known.TimeMs != nowMs) && Put(seen with { ActiveMs = exists ? known.ActiveMs : StreamItem.NeverActive }))
        {
            Notify(KeyEvent.XGroupCreateConsumer);
        }
    }

    /// <summary>Removes the item with the name of another, and what belongs to it: a group's consumers, a consumer's pending entries. Whether it was there.</summary>
    public bool Take(scoped in StreamItem named)
    {
        Meter.Add(WorkMeter.TreeSteps);
        long index = View.IndexOf(named, out bool found);
        if (!found)
        {
            return false;
        }

        Touch();
        Tell(EditStep.Take, named);

        // What belongs to an item comes after it, so its index stays.
        switch (named.Part)
        {
            case StreamPart.Group:
                TakeMembers(named.Group);
                break;
            case StreamPart.Consumer:
                TakePending(named.Group, named.Consumer);
                break;
            case StreamPart.Pending or StreamPart.Produced:
                Unindex(named);
                break;
            default:
                break;
        }

        Remove(new ItemRange(index, index + 1));
        return true;
    }

    /// <summary>Removes so many entries from the beginning.</summary>
    public void Trim(long count)
    {
        if (count > 0)
        {
            Touch();
            Notify(KeyEvent.XTrim);
            Tell(EditStep.Trim, new StreamItem { Part = StreamPart.Entry, Id = View[count - 1].Id });
            Remove(new ItemRange(0, count));
        }
    }

    /// <inheritdoc/>
    public override bool IsItem(ReadOnlySpan<byte> item) => StreamItem.TryRead(item, out StreamItem read, out _) && read.HasWholeFields;

    /// <inheritdoc/>
    public override void Load(ReadOnlySpan<byte> item)
    {
        base.Load(item);
        Sum += Hasher.SumOf(item);
    }

    /// <inheritdoc/>
    public override void End(bool isStored)
    {
        base.End(isStored);
        _item = _item.Length > KeptBytes ? [] : _item;
    }

    /// <inheritdoc/>
    protected override void Spread()
    {
        (Sum, Bytes) = (0, 0);
        for (ItemCursor items = Items.From(0); items.MoveNext();)
        {
            Weigh(items.Current, isAdded: true);
        }
    }

    private bool Store(scoped in StreamItem item)
    {
        ReadOnlySpan<byte> stored = item.Write(BufferFor(item), out int nameLength);
        long index = Items.Find(stored[..nameLength], isBeginning: true, out bool found);
        if (!item.IsDerived)
        {
            Tell(new EditItem { Step = found ? EditStep.Put : EditStep.Add, Name = stored[..nameLength], Value = stored[nameLength..] });
        }

        if (found)
        {
            Weigh(Items[index], isAdded: false);
            Items.Replace(index, stored);
        }
        else
        {
            Items.Insert(index, stored, isOfRun: item.Part == StreamPart.Entry);
        }

        Weigh(stored, isAdded: true);
        Grow();
        return !found;
    }

    private static StreamItem IndexItemOf(StreamItem item) =>
        item with { Part = item.Part == StreamPart.Pending ? StreamPart.Owned : StreamPart.ProducedByAge };

    private void Unindex(scoped in StreamItem named)
    {
        if (View.TryGet(named, out StreamItem former))
        {
            Remove(IndexItemOf(former));
        }
    }

    private void TakeMembers(ReadOnlySpan<byte> group)
    {
        ItemRange pending = View.PendingOf(group);
        long firstOwned = View.IndexOf(new StreamItem { Part = StreamPart.Owned, Group = group }, out _);
        Remove(new ItemRange(firstOwned, firstOwned + pending.Count));
        Remove(pending);
        Remove(View.ConsumersOf(group));
    }

    private void TakePending(ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer)
    {
        ItemRange owned = View.OwnedBy(group, consumer);
        List<StreamId> ids = View.IdsOf(owned, Meter);
        Remove(owned);
        foreach (StreamId id in ids)
        {
            Remove(new StreamItem { Part = StreamPart.Pending, Group = group, Id = id });
        }
    }

    private void Remove(scoped in StreamItem named)
    {
        long index = View.IndexOf(named, out bool found);
        Remove(new ItemRange(index, index + (found ? 1 : 0)));
    }

    private void Remove(ItemRange range)
    {
        ItemCursor items = Items.From(range.Start);
        for (long left = IsLarge ? range.Count : 0; left > 0 && items.MoveNext(); left--)
        {
            Weigh(items.Current, isAdded: false);
        }

        Meter.Add(2 * WorkMeter.TreeSteps);
        RemoveItems(range.Start, range.Count);
    }

    private void Tell(EditStep step, scoped in StreamItem named)
    {
        Span<byte> name = BufferFor(named);
        Tell(new EditItem { Step = step, Name = name[..named.WriteName(name, withLast: true)] });
    }

    private byte[] BufferFor(scoped in StreamItem item) => _item = _item.Length < item.MaxBytes ? GC.AllocateUninitializedArray<byte>(item.MaxBytes) : _item;
}
