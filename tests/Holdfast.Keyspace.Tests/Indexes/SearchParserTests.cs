using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Mutates valid input. It must either work, or be refused with a <see cref="SearchException"/>.</summary>
public sealed class SearchParserTests
{
    private static readonly string[] Tokens =
    [
        .. "()[]{}|-~*%@$:;,.\"'\\=<>! \0\u0080\u00C3\u00FF".Select(static symbol => $"{symbol}"),
        .. "=> =>{$weight:2} =>{$yield_distance_as:d} w' $l2 @n @text| ismissing( the inf nan 1e999 -1 0 1 2147483647".Split(' '),
        "", "\u00FF\u00FF\u00FF\u00FF\u000F",
    ];

    private static readonly string[] Options = (
        "DIALECT 1,DIALECT 1,DIALECT 3,NOCONTENT,WITHSCORES,WITHSORTKEYS,VERBATIM,SLOP 0,INORDER,INFIELDS 2 text n,INKEYS 1 a:001,"
        + "FILTER n (1 inf,GEOFILTER geo 0 0 9 mi,SORTBY l2,SORTBY tag,SORTBY d,RETURN 3 $..tag[0] AS x,LIMIT 1000000 1000000,"
        + "STOPWORDS 1 x,SCORE 0.5,SCORE_FIELD n,PREFIX 0,WEIGHT 2,SEPARATOR ;,NOINDEX,SCHEMA,AS").Split(',');

    private readonly SeededRandom _random = new(1);

    [Theory]
    [InlineData(KeyType.Hash)]
    [InlineData(KeyType.Json)]
    public void Mutated_queries_and_requests_run_or_are_refused(KeyType type)
    {
        using var world = new IndexWorld((ulong)type, type, keys: 6, partitions: 1, KeyspaceOptions.DefaultSliceSteps);
        IndexedPartitions keyspace = world.Partitions;
        world.Fill();
        string[] NextQuery() => world.Queries.Next().Arguments;
        string[] MutateText(string[] query) => [Mutate(query[0]), .. query[1..], .. Pick(Options).Split(' ')];

        Fuzz(() => MutateText(NextQuery()), query => keyspace.Search(query));
        Fuzz(() => Mutate(NextQuery()), query => keyspace.Search(query));
        Fuzz(
            () => [Mutate(Text((keyspace.Request("fox") with { Result = (IndexResult)_random.Next(1, 5), Take = 3 }).Encode()))],
            encoded => keyspace.Read(0, IndexRequest.Read(Bytes(encoded[0]))));
    }

    [Theory]
    [InlineData(KeyType.Hash)]
    [InlineData(KeyType.Json)]
    public void Mutated_schemas_and_catalogs_are_read_or_refused(KeyType type)
    {
        using var world = new IndexWorld(seed: 1, type, keys: 1, partitions: 1, KeyspaceOptions.DefaultSliceSteps);
        IndexCatalog catalog = world.Partitions.Catalog;
        string[] schema = [.. catalog.Entries[0].Arguments.Select(static word => Text(word))];

        Fuzz(() => Mutate(schema), static words => new IndexDefinition(Bytes(words)));
        Fuzz(
            () => [Mutate(Text(catalog.Encoded))],
            static encoded => IndexCatalog.Read(Bytes(encoded[0]))?.Entries.Select(static entry => entry.Definition).ToArray());
    }

    [Theory]
    [InlineData("", "(")]
    [InlineData("", "-")]
    [InlineData("", "~")]
    [InlineData("", "@text:")]
    [InlineData("", "x ")]
    [InlineData("", "x|")]
    [InlineData("@tag:{", "x|")]
    public void A_deep_or_huge_query_is_refused_at_a_limit(string start, string repeated)
    {
        var definition = new IndexDefinition(Bytes("SCHEMA text TEXT tag TAG".Split(' ')));
        string text = start + string.Concat(Enumerable.Repeat(repeated, 100_000));
        foreach (string dialect in (string[])["1", "2"])
        {
            SearchException refusal = Assert.Throws<SearchException>(() => new SearchQuery(definition, Bytes([text, "DIALECT", dialect])));
            Assert.Contains("exceeds the limit", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Deep_or_huge_schemas_catalogs_and_requests_are_refused()
    {
        string[] fields = [.. Enumerable.Range(0, 257).SelectMany(static i => new[] { $"f{i}", "TAG" })];
        byte[] hugeCount = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F];

        Assert.Throws<SearchException>(() => new IndexDefinition(Bytes(["SCHEMA", .. fields])));
        Assert.Throws<SearchException>(() => new IndexDefinition(Bytes(["ON", "JSON", "SCHEMA", "$[?" + new string('(', 50_000), "TAG"])));
        Assert.Throws<SearchException>(() => IndexRequest.Read([3, 0, 0, 0, 0, 0, .. hugeCount]));
        Assert.Null(IndexCatalog.Read([0, .. hugeCount]));
        Assert.Null(IndexCatalog.Read(new byte[3 * (IndexCatalog.MaxIndexes + 1)]));
    }

    private static void Fuzz(Func<string[]> next, Func<string[], object?> run)
    {
        (int tries, int refused) = (LongRun.Count(500, 10_000), 0);
        for (int i = 0; i < tries; i++)
        {
            string[] input = next();
            Exception? failure = Xunit.Record.Exception(() => run(input));
            if (failure is not (null or SearchException))
            {
                Assert.Fail($"{string.Join(' ', input)}: {failure}");
            }

            refused += failure is null ? 0 : 1;
        }

        Assert.InRange(refused, 1, tries - 1);
    }

    private string Pick(string[] choices) => choices[_random.Next(choices.Length)];

    private string Mutate(string text)
    {
        int start = _random.Next(text.Length + 1);
        int end = _random.Chance(0.1) ? text.Length : Math.Min(text.Length, start + _random.Next(3));
        string mutated = text[..start] + Pick(Tokens) + text[end..];
        return _random.Chance(0.3) ? Mutate(mutated) : mutated;
    }

    private string[] Mutate(string[] words)
    {
        int at = _random.Next(words.Length);
        return _random.Next(5) switch
        {
            0 => words[..at],
            1 => [.. words[..at], Pick(Tokens), .. words[(at + 1)..]],
            2 => [.. words[..at], Mutate(words[at]), .. words[(at + 1)..]],
            3 => [.. words[..at], .. Pick(Options).Split(' '), .. words[at..]],
            _ => [.. words, .. Mutate(Pick(Options)).Split(' ')],
        };
    }
}
