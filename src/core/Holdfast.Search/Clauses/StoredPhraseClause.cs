using Holdfast.Json;

namespace Holdfast.Search;

/// <summary>A phrase with stop words. The index has none, so it reads the text of each key that has the other words.</summary>
/// <param name="phrase">The words in their normal form, each between zero bytes.</param>
/// <param name="indexed">The phrase without its stop words; null if nothing is left.</param>
/// <param name="fields">Null for all text fields.</param>
internal sealed class StoredPhraseClause(byte[] phrase, Clause? indexed, IndexField[]? fields) : Clause
{
    private const int WordSteps = 6;

    public override List<PostingRange>? Plan(QueryContext query) => indexed?.Plan(query);

    public override bool Matches(QueryContext query) => indexed?.Matches(query) != false
        && ((query.Phrases ??= []).TryGetValue(this, out bool isStored) ? isStored : query.Phrases[this] = IsStored(query));

    public override bool? MatchesWithout(QueryContext query, IndexField field) =>
        indexed?.MatchesWithout(query, field) == false ? false : null;

    public override double Score(QueryContext query, Scorer scorer) => Weight * (indexed?.Score(query, scorer) ?? 0);

    public override List<Clause> MatchingParts(QueryContext query) => indexed is null ? [] : [indexed];

    public override void AddPositions(QueryContext query, List<int> positions) => indexed?.AddPositions(query, positions);

    private bool IsStored(QueryContext query)
    {
        FieldReader reader = query.Open();
        foreach (IndexField field in fields ?? query.Definition.Fields)
        {
            query.Host.Meter(1);
            if (field.Type == FieldType.Text && !field.Has(FieldOptions.NoIndex) && IsInField(query, field.Source, ref reader))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsInField(QueryContext query, FieldSource source, ref FieldReader reader)
    {
        if (source.Path is null)
        {
            return reader.TryReadFirst(source, out ReadOnlySpan<byte> text) && IsIn(query, text);
        }

        DocumentReader document = reader.Document;
        return document.Select(source.Path)
            .SelectMany(match => match[0] == '[' ? document.ElementsOf(match) : [match])
            .Any(value => value[0] == '"' && IsIn(query, document.Unquote(value)));
    }

    // Keeps only as many of the last words as the phrase can cover.
    private bool IsIn(QueryContext query, ReadOnlySpan<byte> text)
    {
        var words = new ByteBuffer();
        for (words.Add(0); Tokenizer.TryTakeWord(ref text, words);)
        {
            query.Host.Meter(WordSteps + (words.Length / IndexLayout.BytesPerStep));
            words.Add(0);
            if (words.Written.EndsWith(phrase))
            {
                return true;
            }

            if (words.Length > 2 * phrase.Length)
            {
                words.Written[^phrase.Length..].CopyTo(words.Written);
                words.Length = phrase.Length;
            }
        }

        return false;
    }
}
