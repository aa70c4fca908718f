namespace Holdfast.Search;

/// <summary>Parses words, phrases, tags and their patterns. A stop word gives null, unless it is quoted or a parameter.</summary>
internal sealed class TermParser(QueryScanner scanner, IndexDefinition definition, QueryOptions options)
{
    private const int MaxTerms = 32_768;
    private const int MaxEdits = 3;
    private const int MinAffixBytes = 2;

    private (IndexField[]? Of, IndexField[]? Fields) _stemmed;
    private Stemmer? _stemmer;

    public int Count { get; private set; }

    /// <summary>The clauses that count for scores.</summary>
    public List<WordClause> Words { get; } = [];

    /// <summary>Whether a word without a pattern is next.</summary>
    public bool IsAtPlainWord => scanner.PeekToken() != QueryScanner.End && Tokenizer.WordLength(scanner.Rest) is > 0 and var length
        && scanner.Rest[length..] is not [(byte)'*', ..];

    private static byte[] AnyWord { get; } = IndexLayout.Term(Section.Word, 0, default);

    public void CountTerm() => Count = Count < MaxTerms ? Count + 1 : throw SearchException.OverLimit("the query", MaxTerms, "terms");

    public Clause? ParseText(IndexField[]? fields)
    {
        if ((scanner.Current == '%' ? ParseFuzzy() : ParseWildcard(AnyWord, keepsCase: false, countsBytes: false)) is { } pattern)
        {
            return pattern.IsExact ? Empty(fields) : Word(pattern, fields);
        }

        bool hasAnyStart = scanner.TryTakeAdjacent("*"u8);
        (bool isQuoted, bool isParameter) = (scanner.IsAtQuote, scanner.IsAtParameter);
        ReadOnlySpan<byte> number = scanner.TakeNumber();
        ReadOnlySpan<byte> text = isQuoted ? scanner.TakeQuoted() : number.IsEmpty ? scanner.TakeWord() : number;
        byte[] word = Tokenizer.Normalize(isQuoted ? Tokenizer.Unescape(text) : text);
        TermRange terms = Affixed(AnyWord, word, hasAnyStart, hasAnyEnd: scanner.TryTakeAdjacent("*"u8));
        return !terms.IsExact ? Word(terms, fields)
            : word is [] ? Empty(fields)
            : isQuoted ? Phrase(text, fields)
            : number is [not (byte)'-', ..] ? new OrClause([Word(terms, fields), Phrase(number, fields)])
            : !definition.IsStopWord(word) ? Stemmed(word, fields)
            : isParameter || options.KeepsStopWords ? Phrase(word, fields)
            : null;
    }

    /// <summary>Parses the tags up to a closing brace. An unknown field has none of them.</summary>
    public Clause ParseTags(IndexField? field)
    {
        List<Clause> tags = [];
        do
        {
            CountTerm();
            TermRange terms = ParseTag(
                IndexLayout.Term(Section.Value, field?.Number ?? 0, default), field?.Has(FieldOptions.CaseSensitive) == true);
            tags.Add(field is null ? new OrClause([])
                : terms is { IsExact: true, Start.Length: IndexLayout.TermHeadBytes } ? Empty([field])
                : new TermClause(terms));
        }
        while (scanner.TryTake("|"u8));
        scanner.Expect("}"u8);
        return tags is [var only] ? only : new OrClause(tags);
    }

    // As in Redis, a pattern with a single letter matches nothing.
    private static TermRange Affixed(byte[] head, byte[] part, bool hasAnyStart, bool hasAnyEnd) =>
        !hasAnyStart && !hasAnyEnd ? TermRange.Exact([.. head, .. part])
        : part.Length < MinAffixBytes ? new TermRange(head, head)
        : !hasAnyStart ? TermRange.Prefix([.. head, .. part])
        : hasAnyEnd ? TermRange.Prefix(head, term => term.IndexOf(part) >= 0)
        : TermRange.Prefix(head, term => term.EndsWith(part));

    private TermRange ParseTag(byte[] head, bool keepsCase)
    {
        _ = scanner.Peek();
        if (ParseWildcard(head, keepsCase, countsBytes: true) is { } pattern)
        {
            return pattern;
        }

        bool hasAnyStart = scanner.TryTakeAdjacent("*"u8);
        ReadOnlySpan<byte> tag = scanner.Current is '"' or '\'' ? Tokenizer.Unescape(scanner.TakeQuoted()) : TakeBareTag();
        return Affixed(head, Tokenizer.Normalize(tag, keepsCase), hasAnyStart, hasAnyEnd: scanner.TryTakeAdjacent("*"u8));
    }

    // Any of its words may be a parameter.
    private ReadOnlySpan<byte> TakeBareTag()
    {
        ReadOnlySpan<byte> ends = "|{}* \t\r\n\v\f"u8;
        scanner.Require(scanner.Current != QueryScanner.End && !ends.Contains((byte)scanner.Current));
        var tag = new ByteBuffer();
        for (bool isParameter = scanner.IsAtParameter; ; isParameter = scanner.IsAtGivenParameter)
        {
            tag.Add(isParameter ? Tokenizer.UnescapeParameter(scanner.TakeParameter()) : Tokenizer.Unescape(scanner.TakeUntil(ends)));
            ReadOnlySpan<byte> spaces = scanner.Rest[..^scanner.Rest.TrimStart(Tokenizer.WhiteSpace).Length];
            scanner.Position += spaces.Length;
            if (spaces.IsEmpty || scanner.Current == QueryScanner.End || ends.Contains((byte)scanner.Current))
            {
                return tag.Written;
            }

            // RediSearch reads these as a space too, so it finds another tag than the one that clients such as RedisVL mean.
            tag.Add(spaces.ContainsAnyExcept((byte)' ')
                ? throw SearchException.Unsupported("a tab or line break between the words of a tag; escape it with a backslash")
                : " "u8);
        }
    }

    private TermRange? ParseWildcard(byte[] head, bool keepsCase, bool countsBytes)
    {
        if (options.Dialect == 1 || !scanner.TryTakeAdjacent("w'"u8))
        {
            return null;
        }

        byte[] text = Tokenizer.Normalize(scanner.IsAtParameter ? scanner.TakeParameter() : scanner.TakeUntil("'"u8), keepsCase);
        scanner.Expect("'"u8);
        var pattern = new WildcardPattern(text, countsBytes);
        return text is []
            ? TermRange.Exact(head)
            : TermRange.Prefix([.. head, .. pattern.Prefix], pattern.Matches) with { TestSteps = 2 + (text.Length / 4) };
    }

    private TermRange ParseFuzzy()
    {
        int edits = 0;
        while (edits < MaxEdits && scanner.TryTakeAdjacent("%"u8))
        {
            edits++;
        }

        byte[] word = Tokenizer.Normalize(scanner.TakeWord());
        scanner.Expect("%%%"u8[..edits]);
        return TermRange.Prefix(AnyWord, term => EditDistance.IsWithin(term, word, edits)) with { TestSteps = 3 * edits * edits };
    }

    // Without any word, it matches nothing.
    private Clause Phrase(ReadOnlySpan<byte> text, IndexField[]? fields)
    {
        (List<Clause> words, ByteBuffer all, bool hasStopWords) = ([], new(), false);
        all.Add(0);
        for (int start = all.Length; Tokenizer.TryTakeWord(ref text, all); all.Add(0), start = all.Length)
        {
            if (definition.IsStopWord(all.Written[start..]))
            {
                hasStopWords = true;
            }
            else
            {
                words.Add(Word(Section.Word, all.Written[start..], fields));
            }
        }

        Clause? indexed = words.Count < 2 ? words.FirstOrDefault() : new AndClause(words) { Slop = 0, IsInOrder = true };
        return hasStopWords ? new StoredPhraseClause([.. all.Written], indexed, fields) : indexed ?? new OrClause([]);
    }

    // The index has a stem only for words that differ from it.
    private Clause Stemmed(byte[] word, IndexField[]? fields)
    {
        List<Clause> forms = [Word(Section.Word, word, fields)];
        IndexField[] stemmed = StemmedAmong(fields ?? definition.Fields);
        if (options.IsVerbatim || stemmed is [])
        {
            return forms[0];
        }

        ReadOnlySpan<byte> stem = (_stemmer ??= new(options.Language ?? definition.Language)).StemOf(word);
        forms.Add(Word(Section.Stem, stem, fields));
        if (!stem.SequenceEqual(word))
        {
            forms.Add(Word(Section.Word, stem, stemmed));
        }

        return new OrClause(forms);
    }

    // Consecutive words share the array.
    private IndexField[] StemmedAmong(IndexField[] fields)
    {
        if (_stemmed.Of != fields)
        {
            _stemmed = (fields, Array.FindAll(fields, static field => field.Type == FieldType.Text && !field.Has(FieldOptions.NoStem)));
        }

        return _stemmed.Fields!;
    }

    private OrClause Empty(IndexField[]? fields)
    {
        List<Clause> parts = [];
        foreach (IndexField field in fields ?? definition.Fields)
        {
            if (field.Has(FieldOptions.IndexEmpty) && (fields is not null || field.Type == FieldType.Text))
            {
                CountTerm();
                parts.Add(new TermClause(TermRange.Exact(IndexLayout.Term(Section.Value, field.Number, default))));
            }
        }

        return parts.Count > 0 || fields is null
            ? new OrClause(parts)
            : throw new SearchException("Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
    }

    private WordClause Word(Section section, ReadOnlySpan<byte> word, IndexField[]? fields) =>
        Word(TermRange.Exact(IndexLayout.Term(section, 0, word)), fields);

    private WordClause Word(TermRange terms, IndexField[]? fields)
    {
        CountTerm();
        Words.Add(new WordClause(terms, fields, Words.Count));
        return Words[^1];
    }
}
