using Holdfast.Api;
using Holdfast.Json;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The state of one query in one partition. Clauses are tested against its current row.</summary>
internal sealed record QueryContext(IndexDefinition Definition, IItemTree Tree, IIndexHost Host, TermStatistics Statistics, long MaxBytes)
{
    public TermStatistics Statistics { get; set; } = Statistics;

    public IndexRow Row { get; } = new();

    /// <summary>The phrases that were tested on this row. Nested ones would otherwise take exponential time.</summary>
    public Dictionary<Clause, bool>? Phrases { get; set; }

    /// <summary>The distances that a KNN search has computed, by the IDs of their keys.</summary>
    public (VectorClause? Vector, Dictionary<long, double> Distances) Neighbors { get; set; }

    /// <summary>The memory of its plan, and of the IDs that it has seen.</summary>
    public long PlanBytes { get; set; }

    /// <summary>Reads the values of the current row, if it is a document.</summary>
    public DocumentReader? Document { get; set; }

    /// <summary>About how much memory it holds. A row's terms and positions take twice its size again.</summary>
    public long Bytes => PlanBytes + (3L * Row.Item.Length) + (Document?.Bytes ?? 0);

    public void Load(ReadOnlySpan<byte> row)
    {
        Host.Meter(4 + (row.Length / 16));
        Row.Load(row);
        Phrases?.Clear();
        Document = null;
    }

    public void Load(long id)
    {
        Host.Meter(IndexLayout.LookupSteps);
        Load(Tree.Find(Section.Row, 0, id));
    }

    /// <summary>Opens the key of the current row.</summary>
    public FieldReader Open()
    {
        Host.Meter(IndexLayout.LookupSteps);
        FieldReader reader = Host.Open(Row.Slot, Row.Key) is { } stored
            ? new FieldReader(stored, Host, MaxBytes)
            : throw SearchException.TooManyChanges();
        Document = Definition.KeyType == KeyType.Json ? reader.Document : null;
        return reader;
    }

    /// <summary>The occurrences of one of the row's words in some fields, weighted by those; null if there are none.</summary>
    public double? FrequencyAt(int term, IndexField[]? fields, List<int>? positions)
    {
        double? frequency = null;
        for (ByteReader reader = Row.OccurrencesAt(term); !reader.IsAtEnd; Host.Meter(1))
        {
            (IndexField field, int position) = (Definition.Fields[reader.Byte()], (int)reader.Varint());
            if (fields is null || Array.IndexOf(fields, field) >= 0)
            {
                frequency = (frequency ?? 0) + field.Weight;
                positions?.Add(position);
            }
        }

        return frequency;
    }

    public void RequirePositions(long count)
    {
        const int MaxPositions = 1_000_000;
        if (count > MaxPositions)
        {
            throw SearchException.OverLimit("a phrase", MaxPositions, "occurrences of its words in one key");
        }
    }

    public long PositionOf(ReadOnlySpan<byte> start)
    {
        Host.Meter(IndexLayout.LookupSteps);
        return Tree.PositionOf(start);
    }
}

/// <summary>A part of a query. It doesn't change after parsing.</summary>
internal abstract class Clause
{
    /// <summary>The factor for its score.</summary>
    public double Weight { get; set; } = 1;

    /// <summary>Postings that include all matching keys; null if any key may match.</summary>
    public virtual List<PostingRange>? Plan(QueryContext query) => null;

    /// <summary>Adds terms of which every matching row has one. If it knows none, it returns false, and may leave some added.</summary>
    public virtual bool TryAddKeyTerms(List<byte[]> terms) => false;

    public abstract bool Matches(QueryContext query);

    /// <summary>Whether a row matches that lacks the terms of a field; null if that may depend on them.</summary>
    public virtual bool? MatchesWithout(QueryContext query, IndexField field) => Matches(query);

    /// <summary>The score of a row that matches.</summary>
    public virtual double Score(QueryContext query, Scorer scorer) => 0;

    /// <summary>Its direct parts that match, given that it matches itself.</summary>
    public virtual List<Clause> MatchingParts(QueryContext query) => [];

    /// <summary>Visits the words that count for the score of a row that matches.</summary>
    public void VisitWords(QueryContext query, Action<WordClause> visit)
    {
        query.Host.Meter(1);
        if (this is WordClause word)
        {
            visit(word);
            return;
        }

        foreach (Clause part in MatchingParts(query))
        {
            part.VisitWords(query, visit);
        }
    }

    /// <summary>Adds the positions of the words that match.</summary>
    public virtual void AddPositions(QueryContext query, List<int> positions)
    {
    }
}

internal sealed class AllClause : Clause
{
    public override bool Matches(QueryContext query) => true;
}

internal sealed class NotClause(Clause inner) : Clause
{
    public override bool Matches(QueryContext query) => !inner.Matches(query);

    public override bool? MatchesWithout(QueryContext query, IndexField field) => !inner.MatchesWithout(query, field);
}

/// <summary>Matches every key, and only adds to the score.</summary>
internal sealed class OptionalClause(Clause inner) : Clause
{
    public override bool Matches(QueryContext query) => true;

    public override double Score(QueryContext query, Scorer scorer) => inner.Matches(query) ? Weight * inner.Score(query, scorer) : 0;

    public override List<Clause> MatchingParts(QueryContext query) => inner.Matches(query) ? [inner] : [];
}

/// <summary><c>INKEYS</c>.</summary>
internal sealed class KeysClause(HashSet<byte[]> keys) : Clause
{
    public override bool Matches(QueryContext query) => keys.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(query.Row.Key);
}
