using Holdfast.Primitives;

namespace Holdfast.Search.Aggregation;

/// <summary>The types of cells, in sort order.</summary>
public enum CellKind : byte
{
    /// <summary>The key lacks the field. Replies omit it.</summary>
    Missing,
    Null,
    Number,
    Text,
    List,
}

/// <summary>A value in a row of an aggregation. Immutable.</summary>
public readonly record struct Cell
{
    internal const int OverheadBytes = 32;

    private readonly object? _data;
    private readonly int _offset;
    private readonly int _bytes;
    private readonly double _number;

    private Cell(CellKind kind, double number, object? data = null, int offset = 0, int bytes = 0) =>
        (Kind, _number, _data, _offset, _bytes) = (kind, number, data, offset, bytes);

    public CellKind Kind { get; }

    /// <summary>The text of a string or a number; otherwise empty.</summary>
    public ArraySegment<byte> Text => _data is byte[] text ? new ArraySegment<byte>(text, _offset, _bytes)
        : Kind == CellKind.Number ? Numbers.Format(_number)
        : ArraySegment<byte>.Empty;

    /// <summary>The items of a list; otherwise empty.</summary>
    public Cell[] Items => _data as Cell[] ?? [];

    internal static Cell Null => new(CellKind.Null, 0);

    internal bool HasValue => Kind > CellKind.Null;

    internal bool IsTrue => Kind == CellKind.Number ? _number != 0 : _bytes > 0;

    /// <summary>Its approximate memory, with all items.</summary>
    internal long Size => (long)OverheadBytes + _bytes + Label.Length;

    internal double? Number => Kind == CellKind.Number ? _number : Numbers.TryParse(StoredText, out double number) ? number : null;

    private ReadOnlySpan<byte> StoredText => _data is byte[] text ? text.AsSpan(_offset, _bytes) : default;

    private bool HasLabel { get; init; }

    // It follows the text in the same array.
    private ReadOnlySpan<byte> Label => HasLabel ? ((byte[])_data!).AsSpan(_bytes) : default;

    /// <summary>Decodes a row of an <see cref="AggregateResult"/>: names and values in turn.</summary>
    public static Cell[] ReadRow(byte[] row)
    {
        var reader = new ByteReader(row);
        return Read(row, ref reader).Items;
    }

    public bool Equals(Cell other) => Kind == other.Kind && _number.Equals(other._number) && StoredText.SequenceEqual(other.StoredText)
        && Label.SequenceEqual(other.Label) && Items.AsSpan().SequenceEqual(other.Items);

    public override int GetHashCode()
    {
        HashCode hash = default;
        long bits = _number is 0 or double.NaN ? 0 : BitConverter.DoubleToInt64Bits(_number);
        hash.Add((int)bits);
        hash.Add((int)(bits >> 32));
        hash.AddBytes(StoredText);
        hash.AddBytes(Label);
        foreach (Cell item in Items)
        {
            hash.Add(item);
        }

        return hash.ToHashCode();
    }

    internal static Cell Of(double? number) => number is null ? Null : new(CellKind.Number, number.Value);

    internal static Cell Of(bool isTrue) => Of(isTrue ? 1 : 0);

    /// <summary>A number that replies show as it is stored.</summary>
    internal static Cell Of(double number, ArraySegment<byte> text) => new(CellKind.Number, number, text.Array, text.Offset, text.Count);

    internal static Cell OfText(ArraySegment<byte> text) => new(CellKind.Text, 0, text.Array, text.Offset, text.Count);

    internal static Cell OfList(Cell[] items)
    {
        const int MaxBytes = 512 << 20;
        long bytes = SizeOf(items);
        return bytes <= MaxBytes
            ? new(CellKind.List, 0, items, 0, (int)bytes)
            : throw SearchException.OverLimit("a row", MaxBytes, "bytes");
    }

    internal static long SizeOf(ReadOnlySpan<Cell> cells)
    {
        long bytes = 0;
        foreach (Cell cell in cells)
        {
            bytes += cell.Size;
        }

        return bytes;
    }

    /// <summary>A total order, with absent values last in both directions. Lists are ordered by their first items.</summary>
    internal static int Compare(Cell x, Cell y, bool isDescending = false)
    {
        if (!x.HasValue || !y.HasValue)
        {
            return y.HasValue.CompareTo(x.HasValue);
        }

        int order = x.Kind != y.Kind ? (int)x.Kind - (int)y.Kind
            : x.Kind == CellKind.Number ? x._number.CompareTo(y._number)
            : x.Kind == CellKind.Text ? x.StoredText.SequenceCompareTo(y.StoredText)
            : Compare(x.Items.FirstOrDefault(), y.Items.FirstOrDefault());
        return isDescending ? -order : order;
    }

    /// <summary>The same value for expressions and sorting, with another text for replies and groups.</summary>
    internal Cell WithLabel(ReadOnlySpan<byte> label)
    {
        ReadOnlySpan<byte> text = Text;
        return new(Kind, _number, (byte[])[.. text, .. label], 0, text.Length) { HasLabel = true };
    }

    internal void Write(ByteBuffer output)
    {
        output.Add((byte)(HasLabel ? CellKind.Text : Kind));
        if (Kind != CellKind.List)
        {
            output.AddCounted(HasLabel ? Label : Text);
            return;
        }

        output.AddVarint(Items.Length);
        foreach (Cell item in Items)
        {
            item.Write(output);
        }
    }

    private static Cell Read(byte[] row, ref ByteReader reader)
    {
        var kind = (CellKind)reader.Byte();
        if (kind != CellKind.List)
        {
            int length = ByteBuffer.ReadCounted(ref reader).Length;
            return kind > CellKind.Null ? OfText(new(row, row.Length - reader.Remaining - length, length)) : Null;
        }

        var items = new Cell[reader.Varint()];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = Read(row, ref reader);
        }

        return new(CellKind.List, 0, items);
    }
}
