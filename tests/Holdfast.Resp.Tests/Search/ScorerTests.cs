using System.Globalization;

namespace Holdfast.Resp.Tests.Search;

/// <summary>The keys are in several partitions, and the expected scores are those of one index.</summary>
public sealed class ScorerTests : IDisposable
{
    private readonly Shop _shop = new();

    public ScorerTests()
    {
        _shop.Run("FT.CREATE k PREFIX 1 k: SCORE_FIELD own SCHEMA t TEXT n NUMERIC");
        _shop.Run("HSET k:1 n 1 own 0.5 t", "The quick brown fox jumps over the lazy dog");
        _shop.Run("HSET k:2 n 2 t", "Quick one two three four five six seven quick eight nine ten red fox");
    }

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("TFIDF", "quick", 0.5, 1)]
    [InlineData("TFIDF", "fox", 0.5, 0.5)]
    [InlineData("TFIDF", "fox | dog", 0.5 * 3 / 4, 0.5)]
    [InlineData("TFIDF", "quick fox", 0.5 * 2 / 2, 3.0 / 2 / 5)]
    [InlineData("tfidf.docnorm", "quick", 0.5 / 7, 2.0 / 14)]
    [InlineData("BM25", "quick", 0.0632911369, 0.2247190942)]
    [InlineData("DISMAX", "quick fox", 2, 3)]
    [InlineData("DISMAX", "quick | fox", 1, 2)]
    [InlineData("DOCSCORE", "quick", 0.5, 1)]
    [InlineData("BM25STD", "quick", 0.1055545855, 0.2292042428)]
    [InlineData("BM25STD.TANH", "quick", 0.0263825228, 0.0572384287)]
    [InlineData("BM25STD.TANH BM25STD_TANH_FACTOR 1", "quick", 0.1051643046, 0.2252731137)]
    [InlineData("BM25STD.NORM", "quick", 0.4605263158, 1)]
    [InlineData("TFIDF", "@n:[1 2]", 0.5, 1)]
    public void Each_scorer_has_its_formula(string scorer, string query, double first, double second)
    {
        string[] options = ["SCORER", .. scorer.Split(' '), "DIALECT", "2"];
        string[] hits = _shop.Run("FT.SEARCH k", [query, .. options, "WITHSCORES", "NOCONTENT", "SORTBY", "n"]).Split(' ');
        string[] rows = _shop.Run("FT.AGGREGATE k", [query, .. options, "ADDSCORES", "SORTBY", "1", "@n"]).Split(' ');
        foreach (string[] scores in (string[][])[[hits[3], hits[5]], [rows[6], rows[11]]])
        {
            Assert.Equal(first, double.Parse(scores[0], CultureInfo.InvariantCulture), tolerance: 1e-8);
            Assert.Equal(second, double.Parse(scores[1], CultureInfo.InvariantCulture), tolerance: 1e-8);
        }
    }

    [Fact]
    public void A_normalized_score_is_relative_to_the_best_match_on_any_page() =>
        Assert.StartsWith("*3 :2 k:1 0.4605", _shop.Run("FT.SEARCH k quick SCORER BM25STD.NORM WITHSCORES NOCONTENT LIMIT 1 1"));

    [Fact]
    public void The_scorer_decides_the_order()
    {
        Assert.Equal("*3 :2 k:2 k:1", _shop.Run("FT.SEARCH k fox NOCONTENT SCORER DOCSCORE"));
        Assert.Equal("*3 :2 k:1 k:2", _shop.Run("FT.SEARCH k fox NOCONTENT SCORER DISMAX"));
    }
}
