using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>Decides which names a <see cref="ListingQuery"/> shows, and counts the work of matching them.</summary>
public sealed class ListingFilter
{
    // One step of about 20 ns compares this many bytes.
    private const int BytesPerStep = 16;

    private readonly ListingQuery _query;
    private readonly Pattern _pattern;
    private readonly Pattern[] _readable;

    /// <summary>Compiles the patterns of a query.</summary>
    public ListingFilter(ListingQuery query)
    {
        _query = query;
        _pattern = Compile(query.Pattern);
        _readable = [.. query.Readable.Select(Compile)];
    }

    /// <summary>An upper bound of the work so far, in steps of about 20 ns.</summary>
    public long Steps { get; private set; }

    /// <summary>Whether a name matches the pattern, and the user may read it.</summary>
    public bool Matches(ReadOnlySpan<byte> name)
    {
        if (!Matches(_pattern, name))
        {
            return false;
        }

        foreach (Pattern readable in _readable)
        {
            if (Matches(readable, name))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a stored key is in the query's database, and its name <see cref="Matches(ReadOnlySpan{byte})"/>.</summary>
    public bool MatchesKey(ReadOnlySpan<byte> key) => KeyDatabase.Of(key) == _query.Database && Matches(KeyDatabase.NameOf(key));

    /// <summary>Whether the query accepts keys of a type.</summary>
    public bool Accepts(KeyType type) => _query.Type is null || _query.Type == type;

    private Pattern Compile(byte[] pattern)
    {
        // Only a part between two stars is searched for. With classes, the search takes one pass for each 64 elements, and a table.
        bool isSearched = pattern.AsSpan().Count((byte)'*') > 1;
        int passes = !isSearched ? 0 : pattern.AsSpan().ContainsAny("?["u8) ? 1 + (Math.Min(pattern.Length, Limits.MaxKeyBytes) / 64) : 1;
        Steps += pattern.Length * (isSearched ? 16L : 1);
        return new Pattern(new GlobMatcher(pattern, Limits.MaxKeyBytes), pattern.Length, passes);
    }

    private bool Matches(Pattern pattern, ReadOnlySpan<byte> name)
    {
        Steps += 1 + ((Math.Min(pattern.Length, name.Length) + ((long)name.Length * pattern.Passes)) / BytesPerStep);
        return pattern.Matcher.Matches(name);
    }

    private readonly record struct Pattern(GlobMatcher Matcher, int Length, int Passes);
}
