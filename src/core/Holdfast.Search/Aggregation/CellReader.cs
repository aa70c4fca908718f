using System.Text.Json;

namespace Holdfast.Search.Aggregation;

/// <summary>Where the values of a slot come from.</summary>
internal enum Origin
{
    Text,
    Number,
    UntypedPath,
    Key,
    Score,
    Distance,
}

/// <summary>Turns the text of a hit's field into a cell.</summary>
/// <param name="Origin">Decides whether it is a number.</param>
/// <param name="HasAllMatches">Whether the text is a JSON array of a path's matches. Expressions use the first one.</param>
/// <param name="Sortable">The SORTABLE field that a step has used before any LOAD. Redis takes its value from the index.</param>
/// <param name="IsLoaded">Whether a LOAD names it, so that replies show the stored text.</param>
internal readonly record struct CellReader(Origin Origin, bool HasAllMatches, IndexField? Sortable, bool IsLoaded)
{
    private const int MaxJsonDepth = 256;

    public Cell Read(ArraySegment<byte> text)
    {
        bool isOnlyMatch = true;
        Cell value = HasAllMatches ? ReadFirstMatch(text, out isOnlyMatch) : Parse(text);
        bool isFolded = Sortable is { SortsInLowerCase: true } && value.Kind == CellKind.Text;
        if (isFolded)
        {
            var folded = new ByteBuffer();
            Tokenizer.Fold(value.Text, folded);
            value = Cell.OfText(folded.Written.ToArray());
        }

        bool showsText = HasAllMatches ? IsLoaded || Sortable is null || !isOnlyMatch : IsLoaded && isFolded;
        return showsText && value.Kind != CellKind.Missing ? value.WithLabel(text) : value;
    }

    // A match that is an array counts as its first element. An empty one has no value.
    private Cell ReadFirstMatch(ArraySegment<byte> matches, out bool isOnlyMatch)
    {
        var json = new Utf8JsonReader(matches, new JsonReaderOptions { MaxDepth = MaxJsonDepth });
        _ = json.Read() && json.Read() && json.TokenType == JsonTokenType.StartArray && json.Read();
        (JsonTokenType type, int start) = (json.TokenType, (int)json.TokenStartIndex);
        json.Skip();
        ArraySegment<byte> first = matches[start..(int)json.BytesConsumed];
        isOnlyMatch = first.Count == matches.Count - "[]".Length;
        if (type == JsonTokenType.String)
        {
            byte[] unquoted = new byte[first.Count];
            return Parse(unquoted[..json.CopyString(unquoted)]);
        }

        return type switch
        {
            JsonTokenType.EndArray => default,
            JsonTokenType.Null => Cell.Null,
            JsonTokenType.True or JsonTokenType.False => Cell.Of(type == JsonTokenType.True),
            _ => Parse(first),
        };
    }

    private Cell Parse(ArraySegment<byte> text)
    {
        if (Origin != Origin.Text && Numbers.TryParse(text, out double number))
        {
            return Origin == Origin.UntypedPath ? Cell.Of(number, text) : Cell.Of(number);
        }

        // An array counts as its first number, as in FT.SEARCH.
        return Origin == Origin.Number && text.AsSpan() is [(byte)'[', .. var rest]
            && Numbers.TryParse(rest[..Math.Max(0, rest.IndexOfAny(",]"u8))], out double first)
            ? Cell.Of(first, text)
            : Cell.OfText(text);
    }
}
