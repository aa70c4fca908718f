namespace Holdfast.Json;

/// <summary>Enumerates the elements of an array or the members of an object, in a text or in a container.</summary>
internal ref struct Children
{
    private const int ScannedBytesPerStep = 8;
    private const int BlockBytes = 512;

    private readonly Budget _budget;
    private readonly IItemReader? _items;
    private readonly long _first;
    private readonly int _count;
    private readonly bool _hasNames;
    private ReadOnlySpan<byte> _rest;

    public Children(ReadOnlySpan<byte> text, Budget budget)
    {
        _rest = JsonText.HasChildren(text) ? text[1..^1] : default;
        (_budget, _hasNames) = (budget, text[0] == '{');
    }

    public Children(IItemReader items, ReadOnlySpan<byte> container, Budget budget)
    {
        (_budget, _items, _first) = (budget, items, items.IndexOf(container, out _));
        _count = (int)(items.IndexOf(ItemLayout.EndOf(container), out _) - _first);
    }

    public int Index { get; private set; } = -1;

    /// <summary>A member's name, with its quotes; empty for an element.</summary>
    public ReadOnlySpan<byte> Name { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    /// <summary>In a container, the position in the child's key.</summary>
    public long Position { get; private set; }

    public readonly int Count()
    {
        if (_items is not null)
        {
            return _count;
        }

        Children rest = this;
        _ = rest.MoveTo(int.MaxValue);
        return rest.Index + 1;
    }

    /// <summary>Where the child is, with its name, in the text that is being enumerated.</summary>
    public readonly Range PlaceIn(ReadOnlySpan<byte> text) => text.Overlaps(Value, out int offset)
        ? (Name.IsEmpty ? offset : offset - Name.Length - 1)..(offset + Value.Length)
        : throw DocumentException.Damaged();

    public bool MoveNext() => MoveTo(Index + 1);

    /// <summary>Moves to a child; false if there is none. In a text, it can only move forward.</summary>
    public bool MoveTo(int index)
    {
        if (_items is not null && index < _count)
        {
            ReadOnlySpan<byte> item = _items[_first + index];
            Value = ItemLayout.ReadChild(item, out ReadOnlySpan<byte> name);
            Name = name;
            (Index, Position) = (index, ItemLayout.PositionOf(item));
            _budget.CountCopy(name.Length);
        }

        if (index > Index + 1)
        {
            SkipBlocksBefore(index);
        }

        for (; Index < index && !_rest.IsEmpty; Index++)
        {
            Name = _hasNames ? TakeToken() : default;
            Value = TakeToken();
            _budget.Meter(1 + ((Name.Length + Value.Length) / ScannedBytesPerStep));
        }

        return Index == index;
    }

    /// <summary>Moves to a member of the object for which it was just created; false if there is none.</summary>
    public bool MoveToMember(scoped ReadOnlySpan<byte> owner, scoped ReadOnlySpan<byte> quotedName)
    {
        if (_items is null)
        {
            bool isFound = false;
            while (!isFound && MoveNext())
            {
                isFound = Name.SequenceEqual(quotedName);
            }

            return isFound;
        }

        long named = _items.IndexOf(ItemLayout.NameKey(owner, quotedName), out bool found);
        if (!found)
        {
            return false;
        }

        long index = _items.IndexOf([.. owner, .. _items[named][^sizeof(long)..]], out found) - _first;
        return found ? MoveTo((int)index) : throw DocumentException.Damaged();
    }

    // Only arrays of numbers are long texts. Without strings and nesting, each comma ends an element.
    private void SkipBlocksBefore(int index)
    {
        while (_rest.Length > BlockBytes && _rest[..BlockBytes] is var block && !block.ContainsAny("\"[{"u8)
            && block.Count((byte)',') is > 0 and var elements && Index + elements < index)
        {
            _rest = _rest[(block.LastIndexOf((byte)',') + 1)..];
            Index += elements;
            _budget.Meter(1);
        }
    }

    // Also skips the colon or comma after it.
    private ReadOnlySpan<byte> TakeToken()
    {
        ReadOnlySpan<byte> token = _rest[..JsonText.LengthOf(_rest)];
        _rest = _rest[Math.Min(token.Length + 1, _rest.Length)..];
        return token;
    }
}
