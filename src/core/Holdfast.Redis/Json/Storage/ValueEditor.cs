using Holdfast.Primitives;

namespace Holdfast.Json;

/// <summary>Changes one value. A container changes in place and keeps its reference; a text is replaced by the returned one.</summary>
internal sealed class ValueEditor(Document document, DocumentWriter writer)
{
    public Document Document => document;

    public StoredChild ChildAt(byte[] value, int index)
    {
        Children child = document.ChildrenOf(value);
        return child.MoveTo(index) ? StoredChild.Of(child) : throw DocumentException.Damaged();
    }

    /// <summary>Removes the containers of a value, and returns its replacement.</summary>
    public T Replace<T>(byte[] value, T replacement)
    {
        if (ItemLayout.IsContainer(value))
        {
            for (Stack<byte[]> left = new([value]); left.TryPop(out byte[]? container);)
            {
                writer.RemoveContainer(container, document.ChildrenOf(container), left);
            }
        }

        return replacement;
    }

    /// <summary>Adds a member that the object doesn't have yet.</summary>
    public byte[] AddMember(byte[] owner, ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> text)
    {
        if (ItemLayout.IsContainer(owner))
        {
            writer.AddChild(owner, MakeRoom(owner, document.CountOf(owner), added: 1).First, quotedName, text);
            return owner;
        }

        TextBuffer longer = document.Budget.NewText(owner.Length + quotedName.Length + text.Length + 2);
        longer.Add(owner.AsSpan(..^1));
        longer.AddChild(quotedName, text);
        longer.Add((byte)'}');
        return longer.Finish();
    }

    public byte[] Insert(byte[] array, int index, byte[][] texts)
    {
        if (!ItemLayout.IsContainer(array))
        {
            return SpliceText(array, index, removed: 0, texts);
        }

        (long first, long gap) = MakeRoom(array, index, texts.Length);
        for (int i = 0; i < texts.Length; i++)
        {
            writer.AddChild(array, first + (i * gap), default, texts[i]);
        }

        return array;
    }

    public byte[] Remove(byte[] array, int index, int count)
    {
        if (!ItemLayout.IsContainer(array))
        {
            return SpliceText(array, index, count, inserted: []);
        }

        for (int i = 0; i < count; i++)
        {
            StoredChild element = ChildAt(array, index);
            writer.SetChild(array, element, Replace<byte[]?>(element.Value, null));
        }

        return array;
    }

    /// <summary>Applies a patch of RFC 7396.</summary>
    public byte[] Merge(byte[] value, ReadOnlySpan<byte> patch)
    {
        if (JsonText.KindOf(patch) != JsonKind.Object)
        {
            return Replace(value, patch.ToArray());
        }

        if (value[0] != ItemLayout.Members)
        {
            return MergeText(value[0] == '{' ? value : Replace(value, EmptyObject), patch);
        }

        for (Children change = document.ChildrenOf(patch); change.MoveNext();)
        {
            bool removes = JsonText.KindOf(change.Value) == JsonKind.Null;
            if (document.TryFindMember(value, change.Name, out Children found))
            {
                var member = StoredChild.Of(found);
                writer.SetChild(value, member, removes ? Replace<byte[]?>(member.Value, null) : Merge(member.Value, change.Value));
            }
            else if (!removes)
            {
                AddMember(value, change.Name, Merge(EmptyObject, change.Value));
            }
        }

        return value;
    }

    private static byte[] EmptyObject { get; } = [.. "{}"u8];

    // The object is short, but the patch may be long, so only the object's members are indexed.
    private byte[] MergeText(byte[] text, ReadOnlySpan<byte> patch)
    {
        OrderedDictionary<byte[], byte[]> members = new(BytesComparer.Instance);
        for (Children member = document.ChildrenOf(text); member.MoveNext();)
        {
            members[member.Name.ToArray()] = member.Value.ToArray();
        }

        TextBuffer added = document.Budget.NewText(expectedBytes: 64);
        added.Add((byte)'{');
        for (Children change = document.ChildrenOf(patch); change.MoveNext();)
        {
            byte[] name = change.Name.ToArray();
            if (JsonText.KindOf(change.Value) == JsonKind.Null)
            {
                members.Remove(name);
            }
            else if (members.TryGetValue(name, out byte[]? old))
            {
                members[name] = Merge(old, change.Value);
            }
            else
            {
                added.AddChild(name, Merge(EmptyObject, change.Value));
            }
        }

        TextBuffer merged = document.Budget.NewText(text.Length + added.Length);
        merged.Add((byte)'{');
        foreach ((byte[] name, byte[] value) in members)
        {
            merged.AddChild(name, value);
        }

        merged.Add(members.Count > 0 && added.Length > 1 ? ","u8 : default);
        merged.Add(added.Written[1..]);
        merged.Add((byte)'}');
        return merged.Finish();
    }

    private byte[] SpliceText(byte[] array, int index, int removed, byte[][] inserted)
    {
        Children element = document.ChildrenOf(array);
        int end = index > 0 && element.MoveTo(index - 1) ? element.PlaceIn(array).End.Value : 1;
        ReadOnlySpan<byte> rest = element.MoveTo(index + removed) ? array.AsSpan(element.PlaceIn(array).Start..^1) : default;
        int addedBytes = inserted.Sum(static value => value.Length + 1);
        TextBuffer text = document.Budget.NewText(end + addedBytes + rest.Length + (rest.IsEmpty ? 1 : 2));
        document.Budget.CountCopy(end + rest.Length);
        text.Add(array.AsSpan(..end));
        foreach (byte[] value in inserted)
        {
            document.Budget.CountCopy(value.Length);
            text.AddChild(default, value);
        }

        if (!rest.IsEmpty)
        {
            text.AddChild(default, rest);
        }

        text.Add((byte)']');
        return text.Finish();
    }

    /// <summary>
    /// Finds positions for new children before an index. Without room, it spreads out a growing range of neighbors. A longer range must
    /// get wider gaps, so that repeated inserts at one place rarely move many.
    /// </summary>
    private (long First, long Gap) MakeRoom(byte[] container, int index, int added)
    {
        const long Gap = ItemLayout.PositionGap;
        Children children = document.ChildrenOf(container);
        int count = children.Count();
        for (int reach = 0; ; reach = (2 * reach) + 1)
        {
            (int start, int end) = (Math.Max(0, index - reach), Math.Min(count, index + reach));
            long gaps = end - start + added + 1;
            long? low = start > 0 && children.MoveTo(start - 1) ? children.Position : null;
            long? high = children.MoveTo(end) ? children.Position : null;
            long gap = (high - low) / gaps ?? Gap;
            if (gap >= Math.Clamp(end - start, 1, Gap))
            {
                long first = (low ?? (high ?? ItemLayout.FirstPosition) - (gaps * Gap)) + gap;
                Renumber(container, start, end, i => first + (gap * (i - start + (i < index ? 0 : added))));
                return (first + (gap * (index - start)), gap);
            }
        }
    }

    // Those that move down go first, in rising order, and then the others in falling order. So no element passes another.
    private void Renumber(byte[] array, int start, int end, Func<int, long> positionOf)
    {
        for (int step = 0, count = end - start; step < 2 * count; step++)
        {
            int index = step < count ? start + step : end - 1 - (step - count);
            StoredChild element = ChildAt(array, index);
            if (step < count ? positionOf(index) < element.Position : positionOf(index) > element.Position)
            {
                writer.SetChild(array, element, null);
                writer.AddChild(array, positionOf(index), default, element.Value);
            }
        }
    }
}
