namespace Holdfast.Search;

internal enum ScorerKind : byte
{
    Bm25Standard,
    Bm25Normalized,
    Bm25Tanh,

    /// <summary>Redis's older variant, which ignores the key's length.</summary>
    Bm25,
    TfIdf,
    TfIdfByLength,
    DisMax,
    KeyScore,
}

/// <summary>The formula of a query's scores (docs/reference/text-search.md).</summary>
internal sealed record Scorer(ScorerKind Kind = ScorerKind.Bm25Standard, int TanhFactor = 4)
{
    private const double Saturation = 1.2;
    private const double LengthInfluence = 0.75;

    // Redis has this constant in single precision, and clients' tests compare all digits.
    private const double OlderSaturation = 1.2f;

    public bool NeedsStatistics => Kind is not (ScorerKind.DisMax or ScorerKind.KeyScore);

    public static ScorerKind KindOf(string name) => name switch
    {
        "BM25STD" => ScorerKind.Bm25Standard,
        "BM25STD.NORM" => ScorerKind.Bm25Normalized,
        "BM25STD.TANH" => ScorerKind.Bm25Tanh,
        "BM25" => ScorerKind.Bm25,
        "TFIDF" => ScorerKind.TfIdf,
        "TFIDF.DOCNORM" => ScorerKind.TfIdfByLength,
        "DISMAX" => ScorerKind.DisMax,
        "DOCSCORE" => ScorerKind.KeyScore,
        _ => throw SearchException.Unsupported($"SCORER {name}"),
    };

    /// <summary>The score of the current row. That of <c>BM25STD.NORM</c> must still be divided by the best one.</summary>
    /// <param name="query">Its row matches.</param>
    /// <param name="text">The query; null if it has no words, which alone count.</param>
    public double ScoreRow(QueryContext query, Clause? text)
    {
        double own = query.Row.Score;
        double score = text is null || Kind == ScorerKind.KeyScore ? own
            : Kind == ScorerKind.DisMax ? text.Score(query, this)
            : own * text.Score(query, this);
        return Kind switch
        {
            ScorerKind.Bm25Tanh => Math.Tanh(score / TanhFactor),
            _ when text is null || score == 0 => score,
            ScorerKind.Bm25 => score / WordDistance.Of(query, text),
            ScorerKind.TfIdf => score / HighestFrequency(query) / WordDistance.Of(query, text),
            ScorerKind.TfIdfByLength => score / query.Row.TextLength / WordDistance.Of(query, text),
            _ => score,
        };
    }

    /// <summary>The score of a word, given its position in the statistics and its weighted occurrences in the current row.</summary>
    public double ScoreWord(QueryContext query, int word, double frequency)
    {
        TermStatistics counts = query.Statistics;
        (double keys, double matching) = (counts.Keys, counts.KeysWith(word));
        return Kind switch
        {
            ScorerKind.DisMax => frequency,
            ScorerKind.TfIdf or ScorerKind.TfIdfByLength => CoarseRarity() * frequency,
            ScorerKind.Bm25 => CoarseRarity() * frequency / (frequency + (OlderSaturation * (1 + counts.AverageLength) / 2)),
            _ => Rarity() * frequency * (Saturation + 1) / (frequency + (Saturation * LengthPenalty())),
        };

        double Rarity() => Math.Log(1 + ((keys - matching + 0.5) / (matching + 0.5)));

        double CoarseRarity() => Math.ILogB(1 + ((keys + 1) / Math.Max(1, matching)));

        double LengthPenalty() => 1 - LengthInfluence + (LengthInfluence * (query.Row.TextLength * keys / Math.Max(1, counts.TextLength)));
    }

    /// <summary>Joins the scores of two parts of an OR.</summary>
    public double JoinAlternatives(double first, double second) => Kind == ScorerKind.DisMax ? Math.Max(first, second) : first + second;

    private static double HighestFrequency(QueryContext query)
    {
        double highest = 0;
        for (int at = 0, end = query.Row.Seek([(byte)Section.Value]); at < end; at++)
        {
            highest = Math.Max(highest, query.FrequencyAt(at, fields: null, positions: null) ?? 0);
        }

        return highest;
    }
}
