namespace Holdfast.Json;

/// <summary>Reads the values of a stored document, whether they are text or containers.</summary>
internal sealed class Document
{
    private readonly IItemReader _items;

    public Document(IItemReader items, Budget budget)
    {
        (_items, Budget) = (items, budget);
        budget.AllowVisits(TextBytes);
    }

    public Budget Budget { get; }

    public ReadOnlySpan<byte> Root => ReadHead(out _, out _);

    /// <summary>The length of the document's text.</summary>
    public long TextBytes => DocumentWriter.TextBytesOf(ReadHead(out _, out long containerBytes)) + containerBytes;

    /// <summary>The depth of a value's children. Only a cycle of references can exceed the limit.</summary>
    public static int Below(int depth) => depth < JsonText.MaxDepth ? depth + 1 : throw DocumentException.Damaged();

    /// <inheritdoc cref="ItemLayout.ReadHead"/>
    public ReadOnlySpan<byte> ReadHead(out long nextId, out long containerBytes) =>
        _items.Count > 0 && _items[0] is [ItemLayout.Head, .. var head]
            ? ItemLayout.ReadHead(head, out nextId, out containerBytes)
            : throw DocumentException.Damaged();

    public Children ChildrenOf(ReadOnlySpan<byte> value) => ItemLayout.IsContainer(value) ? new(_items, value, Budget) : new(value, Budget);

    public int CountOf(ReadOnlySpan<byte> value) => ChildrenOf(value).Count();

    public bool TryFindMember(ReadOnlySpan<byte> value, scoped ReadOnlySpan<byte> quotedName, out Children member)
    {
        member = ChildrenOf(value);
        return JsonText.KindOf(value) == JsonKind.Object && member.MoveToMember(value, quotedName);
    }

    public void WriteText(ReadOnlySpan<byte> value, TextBuffer output, int depth = 0)
    {
        if (!ItemLayout.IsContainer(value))
        {
            Budget.CountCopy(value.Length);
            output.Add(value);
            return;
        }

        output.Add(JsonText.BracketsOf(value)[0]);
        for (Children child = ChildrenOf(value); child.MoveNext();)
        {
            output.BeginChild(child.Name);
            WriteText(child.Value, output, Below(depth));
        }

        output.Add(JsonText.BracketsOf(value)[1]);
    }

    public byte[] TextOf(ReadOnlySpan<byte> value)
    {
        TextBuffer text = Budget.NewText(value.Length);
        WriteText(value, text);
        return text.Finish();
    }

    /// <summary>Whether a stored value equals another, with members in any order. An integer differs from a double.</summary>
    public bool AreEqual(ReadOnlySpan<byte> stored, ReadOnlySpan<byte> other, int depth = 0)
    {
        Budget.Visit(Math.Min(stored.Length, other.Length));
        if (!JsonText.HasChildren(stored) || JsonText.KindOf(stored) != JsonText.KindOf(other))
        {
            return stored.SequenceEqual(other);
        }

        // Equal texts have the same length in any order. That spares scanning a long argument for each element.
        if (!ItemLayout.IsContainer(stored) && !ItemLayout.IsContainer(other) && stored.Length != other.Length)
        {
            return false;
        }

        Budget.Visit(other.Length);
        Children mine = ChildrenOf(stored);
        bool areEqual = mine.Count() == CountOf(other);
        for (Children child = ChildrenOf(other); areEqual && child.MoveNext();)
        {
            areEqual = (child.Name.IsEmpty ? mine.MoveNext() : TryFindMember(stored, child.Name, out mine))
                && AreEqual(mine.Value, child.Value, Below(depth));
        }

        return areEqual;
    }
}
