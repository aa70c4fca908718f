using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Json;

/// <summary>Writes the items of a document. It splits long arrays and objects into containers, and limits the document's size.</summary>
/// <param name="items">Receives the changes.</param>
/// <param name="budget">The limits.</param>
/// <param name="nextId">The ID of the next container.</param>
/// <param name="containerBytes">The length of the text that the containers hold.</param>
internal sealed class DocumentWriter(IItemWriter items, Budget budget, long nextId = 0, long containerBytes = 0)
{
    // Replicas must split a document alike: never change these. Arrays of numbers are mostly embeddings, which are read whole.
    private const int MaxTextBytes = 2 << 10;
    private const int MaxNumbersBytes = 128 << 10;

    private const int ItemOverheadBytes = 20;

    private static readonly SearchValues<byte> NumberListBytes = SearchValues.Create("0123456789.e-,"u8);

    private long _nextId = nextId;
    private long _containerBytes = containerBytes;

    // A split array is counted twice until its parent replaces the text.
    private int _splitBytes;

    public bool HasWritten { get; private set; }

    /// <summary>A value's share of its document's text. A container's children count with a comma or the closing bracket.</summary>
    public static int TextBytesOf(ReadOnlySpan<byte> value) => ItemLayout.IsContainer(value) ? 1 : value.Length;

    /// <summary>Whether a text is stored as it is.</summary>
    public static bool StaysText(ReadOnlySpan<byte> text) => text.Length <= MaxTextBytes || LengthIfShort(text) >= 0;

    /// <summary>Writes the head, after all other changes.</summary>
    public void PutRoot(ReadOnlySpan<byte> value)
    {
        value = Store(value);
        budget.RequireDocument(_containerBytes + TextBytesOf(value));
        ulong bytes = _containerBytes >= 0 ? (ulong)_containerBytes : throw DocumentException.Damaged();
        Span<byte> numbers = stackalloc byte[2 * ByteWriter.MaxVarintSize];
        var writer = new ByteWriter(numbers);
        writer.Varint((ulong)_nextId);
        writer.Varint(bytes);
        Put([ItemLayout.Head], numbers[..writer.Written], value);
    }

    /// <summary>Stores a long array of numbers as a container, and returns its reference. Other stored values stay as they are.</summary>
    public byte[] SplitNumbers(byte[] stored)
    {
        if (stored is not [(byte)'[', ..] || stored.Length <= MaxTextBytes)
        {
            return stored;
        }

        _splitBytes = stored.Length;
        ReadOnlySpan<byte> text = stored;
        return TakeContainer(ref text);
    }

    public void AddChild(ReadOnlySpan<byte> container, long position, ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> value) =>
        AddStored(container, position, quotedName, Store(value));

    /// <summary>Replaces a child's value, or removes the child for null. The containers of its old value stay.</summary>
    public void SetChild(ReadOnlySpan<byte> container, StoredChild child, byte[]? value)
    {
        byte[] key = ItemLayout.ChildKey(container, child.Position);
        Uncount(child.Name, child.Value);
        if (value is not null)
        {
            PutChild(key, child.Name, Store(value));
            return;
        }

        items.Remove(key);
        if (child.Name.Length > 0)
        {
            items.Remove(ItemLayout.NameKey(container, child.Name));
        }
    }

    /// <summary>Removes the items of a container, and adds the references in them to a stack.</summary>
    public void RemoveContainer(ReadOnlySpan<byte> container, Children children, Stack<byte[]> nested)
    {
        while (children.MoveNext())
        {
            Uncount(children.Name, children.Value);
            if (ItemLayout.IsContainer(children.Value))
            {
                nested.Push(children.Value.ToArray());
            }
        }

        items.Remove(container);
        items.Remove(ItemLayout.NameKey(container, default));
    }

    private static int TextBytesOf(ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> value) =>
        (quotedName.IsEmpty ? 0 : quotedName.Length + 1) + TextBytesOf(value) + 1;

    // The length of the first value in a text if it stays text; otherwise -1.
    private static int LengthIfShort(ReadOnlySpan<byte> text)
    {
        if (text[0] == '[' && 1 + text[1..Math.Min(text.Length, MaxNumbersBytes)].IndexOfAnyExcept(NumberListBytes) is var end
            && text[end] == ']')
        {
            return end + 1;
        }

        return JsonText.LengthOf(JsonText.HasChildren(text) && text.Length > MaxTextBytes ? text[..MaxTextBytes] : text);
    }

    private ReadOnlySpan<byte> Store(ReadOnlySpan<byte> value) => value.Length <= MaxTextBytes ? value : TakeValue(ref value);

    // Takes the first value from a text, and returns it or its container. It looks only a short way ahead, so nesting costs no rescans.
    private ReadOnlySpan<byte> TakeValue(scoped ref ReadOnlySpan<byte> rest)
    {
        if (LengthIfShort(rest) is >= 0 and var length)
        {
            ReadOnlySpan<byte> text = rest[..length];
            rest = rest[length..];
            return text;
        }

        return TakeContainer(ref rest);
    }

    private byte[] TakeContainer(scoped ref ReadOnlySpan<byte> rest)
    {
        bool isObject = rest[0] == '{';
        byte[] container = ItemLayout.Reference(isObject ? ItemLayout.Members : ItemLayout.Elements, _nextId++);
        budget.CountCopy(MaxTextBytes);
        for (long position = ItemLayout.FirstPosition; rest[0] is not ((byte)']' or (byte)'}'); position += ItemLayout.PositionGap)
        {
            ReadOnlySpan<byte> name = isObject ? rest.Slice(1, JsonText.LengthOf(rest[1..])) : default;
            rest = rest[(isObject ? name.Length + 2 : 1)..];
            AddStored(container, position, name, TakeValue(ref rest));
        }

        rest = rest[1..];
        return container;
    }

    private void AddStored(ReadOnlySpan<byte> container, long position, ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> value)
    {
        byte[] key = ItemLayout.ChildKey(container, position);
        PutChild(key, quotedName, value);
        if (!quotedName.IsEmpty)
        {
            items.Put(ItemLayout.NameKey(container, quotedName), key.AsSpan(ItemLayout.ReferenceBytes));
        }
    }

    private void PutChild(byte[] key, ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> value)
    {
        _containerBytes += TextBytesOf(quotedName, value);
        budget.RequireDocument(_containerBytes - _splitBytes);
        Put(key, quotedName, value);
    }

    private void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> value)
    {
        HasWritten = true;
        budget.Keep(ItemOverheadBytes + prefix.Length + value.Length);
        budget.CountCopy(prefix.Length + value.Length);
        items.Put(key, prefix, value);
    }

    private void Uncount(ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> value)
    {
        HasWritten = true;
        _containerBytes -= TextBytesOf(quotedName, value);
    }
}

/// <summary>A copy of a container's child, which stays valid while the items change.</summary>
internal readonly record struct StoredChild(long Position, byte[] Name, byte[] Value)
{
    public static StoredChild Of(in Children child) => new(child.Position, child.Name.ToArray(), child.Value.ToArray());
}
