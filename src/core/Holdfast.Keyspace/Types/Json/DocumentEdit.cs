using Holdfast.Api;
using Holdfast.Json;

namespace Holdfast.Keyspace;

/// <summary>
/// The items of a JSON document. A command can fail after it has changed some, so nothing reaches the key before <see cref="Commit"/>.
/// Changes are queued until then. If the command reads on, or makes many, they go to a draft that shares its blocks with the key.
/// </summary>
internal sealed class DocumentEdit : CollectionEdit, IDocumentItems
{
    private const int MaxQueued = 64;
    private const int KeptQueueBytes = 16 << 10;

    // Enough to free the few branches that a short draft has copied. A stream of commands could otherwise outpace the background work.
    private const long ReclaimBudget = 1 << 20;

    // A removal has a prefix in place of an item, and no key length.
    private readonly List<(Range Item, int? KeyLength)> _queued = [];
    private readonly ResultBuffer _queuedBytes = new();
    private Block? _rootBeforeDraft;

    long IItemReader.Count => Current.Count;

    private BlockTree Current
    {
        get
        {
            ApplyToDraft();
            return Items;
        }
    }

    public ReadOnlySpan<byte> this[long index]
    {
        get
        {
            Meter.Add(WorkMeter.TreeSteps / 2);
            return Current[index];
        }
    }

    public long IndexOf(scoped ReadOnlySpan<byte> prefix, out bool found)
    {
        Meter.Add(WorkMeter.TreeSteps);
        long index = Current.Find(prefix, isBeginning: false, out _);
        found = index < Count && Items[index].StartsWith(prefix);
        return index;
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> rest = default) =>
        Queue(key, value, rest, key.Length);

    public void Remove(ReadOnlySpan<byte> prefix) => Queue(prefix, value: default, rest: default, keyLength: null);

    /// <summary>Makes the changes final; false if there are none.</summary>
    public bool Commit()
    {
        if (_queued.Count == 0 && _rootBeforeDraft is null)
        {
            return false;
        }

        Touch();
        Items.Own();
        if (_rootBeforeDraft is { } replaced)
        {
            _rootBeforeDraft = null;
            Blocks.Release(replaced);
            long budget = ReclaimBudget;
            Blocks.Reclaim(ref budget);
        }

        ApplyQueued();
        if (Count > 0)
        {
            Grow();
        }

        return true;
    }

    public override bool IsItem(ReadOnlySpan<byte> item) => ItemLayout.KeyLengthOf(item) > 0;

    public override void Load(ReadOnlySpan<byte> item)
    {
        base.Load(item);
        Sum += Hasher.SumOf(item);
    }

    public override void End(bool isStored)
    {
        if (_rootBeforeDraft is not null)
        {
            Items.Clear();
        }

        _rootBeforeDraft = null;
        _queued.Clear();
        _queuedBytes.ResetWrittenCount();
        _queuedBytes.ReleaseIfLarger(KeptQueueBytes);
        base.End(isStored);
    }

    protected override void Spread()
    {
        (Sum, Bytes) = (0, 0);
        for (ItemCursor items = Items.From(0); items.MoveNext();)
        {
            Weigh(items.Current, isAdded: true);
        }
    }

    private void Queue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> rest, int? keyLength)
    {
        (int start, int length) = (_queuedBytes.WrittenCount, key.Length + value.Length + rest.Length);
        _queuedBytes.MakeRoom(length, Meter);
        Span<byte> item = _queuedBytes.GetSpan(length);
        key.CopyTo(item);
        value.CopyTo(item[key.Length..]);
        rest.CopyTo(item[(key.Length + value.Length)..]);
        _queuedBytes.Advance(length);
        _queued.Add((start..(start + length), keyLength));
        if (_queued.Count > MaxQueued)
        {
            ApplyToDraft();
        }
    }

    private void ApplyToDraft()
    {
        if (_queued.Count == 0)
        {
            return;
        }

        if (_rootBeforeDraft is null)
        {
            // The block of a small document is a part of its record, and is always copied.
            _rootBeforeDraft = IsLarge ? Items.Root : Block.None;
            BlockHeap.Share(_rootBeforeDraft.Value);
            Items.Own();
        }

        ApplyQueued();
    }

    private void ApplyQueued()
    {
        foreach ((Range place, int? keyLength) in _queued)
        {
            ReadOnlySpan<byte> item = _queuedBytes.WrittenSpan[place];
            Meter.Add(2 * WorkMeter.TreeSteps);
            if (keyLength is { } length)
            {
                Store(item, length);
            }
            else
            {
                RemoveAll(item);
            }
        }

        _queued.Clear();
        _queuedBytes.ResetWrittenCount();
    }

    private void Store(ReadOnlySpan<byte> item, int keyLength)
    {
        Tell(new EditItem { Step = EditStep.Put, Name = item[..keyLength], Value = item[keyLength..] });
        long index = Items.Find(item[..keyLength], isBeginning: true, out bool found);
        if (found)
        {
            Weigh(Items[index], isAdded: false);
            Items.Replace(index, item);
        }
        else
        {
            Items.Insert(index, item);
        }

        Weigh(item, isAdded: true);
    }

    private void RemoveAll(ReadOnlySpan<byte> prefix)
    {
        Tell(new EditItem { Step = EditStep.Take, Name = prefix });
        if (prefix.IsEmpty)
        {
            Items.Clear();
            (Sum, Bytes) = (0, 0);
            return;
        }

        long first = Items.Find(prefix, isBeginning: false, out _);
        ItemCursor items = Items.From(first);
        while (items.MoveNext() && items.Current.StartsWith(prefix))
        {
            Weigh(items.Current, isAdded: false);
        }

        RemoveItems(first, items.Index - first);
    }
}
