namespace Holdfast.Json;

internal enum JsonKind : byte
{
    Null,
    Boolean,
    Number,
    String,
    Array,
    Object,
}

/// <summary>Reads canonical text, which is what <see cref="JsonParser"/> returns. It has no white space, and needs no checks.</summary>
internal static class JsonText
{
    public const int MaxDepth = 128;

    /// <summary>The kind of a text, or of a reference to a container.</summary>
    public static JsonKind KindOf(ReadOnlySpan<byte> value) => value[0] switch
    {
        (byte)'n' => JsonKind.Null,
        (byte)'t' or (byte)'f' => JsonKind.Boolean,
        (byte)'"' => JsonKind.String,
        (byte)'[' or ItemLayout.Elements => JsonKind.Array,
        (byte)'{' or ItemLayout.Members => JsonKind.Object,
        _ => JsonKind.Number,
    };

    public static bool HasChildren(ReadOnlySpan<byte> value) => KindOf(value) is JsonKind.Array or JsonKind.Object;

    /// <summary>The brackets of an array or object.</summary>
    public static ReadOnlySpan<byte> BracketsOf(ReadOnlySpan<byte> value) => KindOf(value) == JsonKind.Array ? "[]"u8 : "{}"u8;

    /// <summary>The length of the value with which a text starts; -1 if a string, array or object doesn't end in it.</summary>
    public static int LengthOf(ReadOnlySpan<byte> text)
    {
        if (text[0] is not ((byte)'[' or (byte)'{'))
        {
            return text[0] == '"' ? StringLengthOf(text) : text.IndexOfAny(",]}"u8) is >= 0 and var end ? end : text.Length;
        }

        for (int at = 0, depth = 0; at < text.Length;)
        {
            byte next = text[at];
            int length = next == '"' ? StringLengthOf(text[at..]) : 1;
            at += length;
            depth += next is (byte)'[' or (byte)'{' ? 1 : next is (byte)']' or (byte)'}' ? -1 : 0;
            if (length < 0 || depth == 0)
            {
                return length < 0 ? -1 : at;
            }
        }

        return -1;
    }

    /// <summary>Copies a text with the white space of <c>JSON.GET</c>.</summary>
    public static void Format(ReadOnlySpan<byte> text, in Spacing spacing, TextBuffer output, Budget budget)
    {
        for (int depth = 0, length; !text.IsEmpty; text = text[length..])
        {
            int before = output.Length;
            bool isEmpty = text.StartsWith("[]"u8) || text.StartsWith("{}"u8);
            length = isEmpty ? 2 : "[]{},:"u8.Contains(text[0]) ? 1 : LengthOf(text);
            if (text[0] is (byte)']' or (byte)'}')
            {
                spacing.BreakLine(--depth, output);
            }

            output.Add(text[..length]);
            output.Add(text[0] == ':' ? spacing.Space : default);
            if (!isEmpty && text[0] is (byte)'[' or (byte)'{' or (byte)',')
            {
                spacing.BreakLine(text[0] == ',' ? depth : ++depth, output);
            }

            budget.CountCopy(output.Length - before);
        }
    }

    private static int StringLengthOf(ReadOnlySpan<byte> text)
    {
        for (int at = 1; at < text.Length && text[at..].IndexOfAny((byte)'"', (byte)'\\') is >= 0 and var plain; at += plain + 2)
        {
            if (text[at + plain] == '"')
            {
                return at + plain + 1;
            }
        }

        return -1;
    }
}

/// <summary>The options of <c>JSON.GET</c>.</summary>
internal ref struct Spacing
{
    public ReadOnlySpan<byte> Indent { get; set; }

    public ReadOnlySpan<byte> Newline { get; set; }

    public ReadOnlySpan<byte> Space { get; set; }

    public readonly bool IsNone => Indent.IsEmpty && Newline.IsEmpty && Space.IsEmpty;

    public readonly void BreakLine(int depth, TextBuffer output)
    {
        output.Add(Newline);
        for (int i = 0; i < depth && !Indent.IsEmpty; i++)
        {
            output.Add(Indent);
        }
    }
}
