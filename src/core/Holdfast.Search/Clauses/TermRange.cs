using Holdfast.Api;

namespace Holdfast.Search;

/// <summary>The terms from a start to before an end whose bytes pass a test.</summary>
internal sealed record TermRange(byte[] Start, byte[] End, Predicate<ReadOnlySpan<byte>>? Test = null)
{
    /// <summary>The steps of a test, for each eight bytes of a term.</summary>
    public int TestSteps { get; init; } = 2;

    /// <summary>Whether it is a single term, so that no key has two postings in it.</summary>
    public bool IsExact { get; private init; }

    public static TermRange Exact(byte[] term) => new(term, IndexLayout.After(term)) { IsExact = true };

    public static TermRange Prefix(byte[] prefix, Predicate<ReadOnlySpan<byte>>? test = null) =>
        new(prefix, KeyRange.EndOfPrefix(prefix), test);

    public static TermRange Between(IndexField field, Bound min, Bound max)
    {
        byte[] Edge(double number, bool isAfter)
        {
            byte[] term = IndexLayout.Term(Section.Value, field.Number, Numbers.ToSortable(number, stackalloc byte[sizeof(double)]));
            return isAfter ? IndexLayout.After(term) : term;
        }

        return new(Edge(min.Number, min.IsExclusive), Edge(max.Number, !max.IsExclusive)) { IsExact = min == max && !min.IsExclusive };
    }

    /// <summary>Reads a longitude, a latitude, a radius and its unit.</summary>
    public static TermRange Around(IndexField field, ArgumentCursor arguments)
    {
        const string Option = "the geo filter";
        const double RoundingDegrees = 1e-9;
        var center = new Location(arguments.TakeNumber(Option), arguments.TakeNumber(Option));
        double meters = arguments.TakeNumber(Option) * arguments.TakeKeyword(Option) switch
        {
            "M" => 1,
            "KM" => 1000,
            "MI" => 1609.34,
            "FT" => 0.3048,
            _ => throw new SearchException("Invalid GeoFilter unit"),
        };
        double degrees = !center.IsValid ? throw new SearchException("Invalid GeoFilter lat/lon")
            : meters < 0 ? throw new SearchException("Invalid GeoFilter radius")
            : (meters / Location.MetersPerDegree) + RoundingDegrees;
        return Between(field, new(center.Latitude - degrees), new(center.Latitude + degrees)) with
        {
            Test = term => Location.Read(term).MetersTo(center) <= meters,
        };
    }

    public bool Accepts(QueryContext query, ReadOnlySpan<byte> term)
    {
        query.Host.Meter(Test is null ? 1 : TestSteps * (1L + (term.Length / 8)));
        return Test?.Invoke(term[IndexLayout.TermHeadBytes..]) ?? true;
    }
}

/// <summary>One end of a numeric range.</summary>
internal readonly record struct Bound(double Number, bool IsExclusive = false)
{
    /// <summary>Parses a number, which an opening parenthesis makes exclusive.</summary>
    public static Bound? Parse(ReadOnlySpan<byte> text) =>
        Numbers.TryParse(text.TrimStart((byte)'('), out double number) ? new Bound(number, text[0] == '(') : null;
}

/// <summary>The positions of a range's postings in the tree.</summary>
internal sealed record PostingRange(TermRange Terms, long Start, long End)
{
    public long Count => Math.Max(0, End - Start);

    public static long CountOf(List<PostingRange> ranges) => ranges.Sum(static range => range.Count);

    /// <summary>The parts whose terms pass the test. Each distinct term is tested once.</summary>
    public IEnumerable<(long Start, long End)> Runs(QueryContext query)
    {
        for (long at = Start, end; at < End; at = end)
        {
            ReadOnlySpan<byte> term = TermAt(query, at);
            end = Terms.Test is null ? End
                : at + 1 < End && TermAt(query, at + 1).SequenceEqual(term) ? query.PositionOf(IndexLayout.After(term))
                : at + 1;
            if (Terms.Accepts(query, term))
            {
                yield return (at, end);
            }
        }
    }

    private static ReadOnlySpan<byte> TermAt(QueryContext query, long at) => query.Tree[at][..^IndexLayout.PostingTailBytes];
}
