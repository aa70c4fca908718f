namespace Holdfast.Search;

/// <summary>Rewrites the text fields of the current row for <c>HIGHLIGHT</c> and <c>SUMMARIZE</c>.</summary>
internal sealed class Highlighter(QueryContext query, Clause? clause, HighlightOptions options)
{
    private const int BytesPerStep = 8;

    private readonly MatchedWords _words = new(query, clause);
    private readonly ByteBuffer _output = new();
    private readonly IndexField[] _fields = Array.FindAll(query.Definition.Fields, options.Changes);

    public long Bytes => _output.Length + _words.Bytes;

    /// <summary>The field to rewrite for a column, or for a hash's field of this name; null if there is none.</summary>
    public IndexField? FieldOf(IndexField? known, ReadOnlySpan<byte> identifier)
    {
        query.Host.Meter(1 + _fields.Length);
        foreach (IndexField field in _fields)
        {
            if (known is null ? identifier.SequenceEqual(field.Source.Identifier) : known == field)
            {
                return field;
            }
        }

        return null;
    }

    /// <summary>Valid until the next call.</summary>
    public ReadOnlySpan<byte> Rewrite(IndexField field, ReadOnlySpan<byte> text)
    {
        _output.Clear();
        _words.Load(field);
        query.Host.Meter(text.Length / BytesPerStep);
        if (options.ShapeOf(field) is { } shape)
        {
            AddSummary(text, shape, options.TagsOf(field));
        }
        else
        {
            WordMatch first = default;
            AddMarked(text, start: 0, _words.TryFindNext(text, ref first) ? first : null, options.TagsOf(field));
        }

        return _output.Written;
    }

    private void AddSummary(ReadOnlySpan<byte> text, SummaryShape shape, WordTags? tags)
    {
        Fragment[] fragments = Fragments.Best(query, _words, text, shape.Fragments);
        if (fragments is [] && shape.Fragments > 0)
        {
            Add(text[..Fragments.EndOfOpening(text, shape)]);
            JoinSpaces(0);
        }

        (int Start, int End) passage = default;
        for (int i = 0; i < fragments.Length; i++)
        {
            int start = _output.Length, maxEnd = i + 1 < fragments.Length ? fragments[i + 1].First.Start : text.Length;
            passage = Fragments.WithContext(text, fragments[i], shape.ContextWords, minStart: passage.End, maxEnd);
            AddMarked(text[..passage.End], passage.Start, fragments[i].First, tags);
            JoinSpaces(start);
            Add(shape.Separator);
        }
    }

    // Adds the rest of a text, with tags around the matches from a first one on.
    private void AddMarked(ReadOnlySpan<byte> text, int start, WordMatch? first, WordTags? tags)
    {
        int at = start;
        if (tags is not null && first is { } match)
        {
            do
            {
                Add(text[at..match.Start]);
                Add(tags.Open);
                Add(text[match.Start..match.End]);
                Add(tags.Close);
                at = match.End;
            }
            while (_words.TryFindNext(text, ref match));
        }

        Add(text[at..]);
    }

    private void JoinSpaces(int start)
    {
        Span<byte> bytes = _output.Written;
        int end = start;
        foreach (byte next in bytes[start..])
        {
            bool isSpace = Tokenizer.WhiteSpace.Contains(next);
            if (!isSpace || end == start || bytes[end - 1] != ' ')
            {
                bytes[end++] = isSpace ? (byte)' ' : next;
            }
        }

        _output.Length = end;
    }

    private void Add(ReadOnlySpan<byte> bytes)
    {
        query.Host.Meter(1 + (bytes.Length / BytesPerStep));
        _output.Add(_output.Length + (long)bytes.Length <= query.MaxBytes ? bytes : throw HitWriter.TooLarge(query.MaxBytes));
    }
}
