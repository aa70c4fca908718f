using Holdfast.Json;

namespace Holdfast.Search;

/// <summary>Reads the fields of one hash or document.</summary>
internal struct FieldReader(IStoredValue stored, IIndexHost host, long maxBytes)
{
    // Paths such as $..* copy each value once for every level.
    private const int MaxCopiedBytes = 256 << 20;

    private DocumentReader? _document;

    public readonly IStoredValue Stored => stored;

    /// <summary>Whether the last <see cref="TryReadFirst"/> has found a null.</summary>
    public bool WasNull { get; private set; }

    public DocumentReader Document =>
        _document ??= new DocumentReader(stored, new Budget(MaxCopiedBytes, Math.Min(MaxCopiedBytes, maxBytes), host.Meter));

    /// <summary>A hash's field, or the first match of a path as plain text. False if it is absent or null.</summary>
    public bool TryReadFirst(FieldSource source, out ReadOnlySpan<byte> value)
    {
        host.Meter(IndexLayout.LookupSteps);
        if (source.Path is null)
        {
            return stored.TryGetField(source.Identifier, out value);
        }

        ReadOnlySpan<byte> text = Document.Select(source.Path) is [var first, ..] ? first : default;
        value = text.IsEmpty ? default : text[0] == 't' ? "1"u8 : text[0] == 'f' ? "0"u8 : Document.Unquote(text);
        WasNull = text is [(byte)'n', ..];
        return !text.IsEmpty && !WasNull;
    }

    /// <summary>As <see cref="TryReadFirst"/>, but a path must match just one value, which is a string.</summary>
    public bool TryReadOnlyText(FieldSource source, out ReadOnlySpan<byte> value)
    {
        if (source.Path is null)
        {
            return TryReadFirst(source, out value);
        }

        byte[]? quoted = Document.Select(source.Path) is [[(byte)'"', ..] only] ? only : null;
        value = quoted is null ? default : Document.Unquote(quoted);
        return quoted is not null;
    }

    /// <summary>As <see cref="TryReadFirst"/>, but a path gives a JSON array of all matches.</summary>
    public bool TryReadAll(FieldSource source, out ReadOnlySpan<byte> value)
    {
        if (source.Path is null)
        {
            return TryReadFirst(source, out value);
        }

        var array = new ByteBuffer();
        foreach (byte[] text in Document.Select(source.Path))
        {
            array.Add(array.Length == 0 ? "["u8 : ","u8);
            array.Add(text);
        }

        array.Add("]"u8);
        value = array.Written;
        return array.Length > 1;
    }
}
