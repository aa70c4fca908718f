using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Tests.Search;

public sealed class LanguageTests : IDisposable
{
    private readonly Shop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("english", "running", "runs")]
    [InlineData("GERMAN", "Häuser", "hauses")]
    [InlineData("french", "chevaux", "cheval")]
    [InlineData("spanish", "cantaba", "cantando")]
    [InlineData("russian", "Берёзы", "березой")]
    [InlineData("hungarian", "adófizetőktől", "adófizető")]
    [InlineData("turkish", "kitapları", "kitap")]
    public void A_word_finds_its_other_forms_in_the_language_of_the_index(string language, string stored, string sought)
    {
        Assert.Equal("+OK", _shop.Run($"FT.CREATE k PREFIX 1 k: LANGUAGE {language} SCHEMA t TEXT"));
        _shop.Run("HSET k:1 t", AsUtf8(stored));
        Assert.Equal("*2 :1 k:1", _shop.Run("FT.SEARCH k", AsUtf8(sought), "NOCONTENT"));
        Assert.Equal("*1 :0", _shop.Run("FT.SEARCH k", AsUtf8(sought), "NOCONTENT", "VERBATIM"));
    }

    [Fact]
    public void A_query_can_name_another_language()
    {
        _shop.Run("HSET d:5 name kind");
        Assert.Equal("*1 :0", _shop.Run("FT.SEARCH i kindern NOCONTENT"));
        Assert.Equal("*2 :1 d:5", _shop.Run("FT.SEARCH i kindern NOCONTENT LANGUAGE german"));
    }

    [Fact]
    public void Numbers_and_invalid_text_have_no_stems()
    {
        _shop.Run("FT.CREATE k PREFIX 1 k: LANGUAGE danish SCHEMA t TEXT");
        _shop.Run("HSET k:1 t", "0x0e00 \u00FFhuset");
        Assert.Equal("*1 :0", _shop.Run("FT.SEARCH k 0x0e0|\u00FEhuset NOCONTENT"));
        Assert.Contains("default_language danish", _shop.Run("FT.INFO k"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("FT.CREATE k LANGUAGE finnish SCHEMA t TEXT", "FINNISH")]
    [InlineData("FT.SEARCH i x LANGUAGE chinese", "CHINESE")]
    public void A_language_without_a_stemmer_is_refused(string command, string name) =>
        Assert.Equal($"-ERR Holdfast does not support LANGUAGE {name}", _shop.Run(command));

    [Theory]
    [InlineData("FT.CREATE k LANGUAGE german SCHEMA t TEXT", "LANGUAGE german")]
    [InlineData("FT.TAGVALS i kind", "FT.TAGVALS")]
    [InlineData("FT.SEARCH i gift SCORER BM25STD.NORM WITHSCORES", "SCORER BM25STD.NORM")]
    [InlineData("FT.CREATE v SCHEMA v VECTOR FLAT 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2", "TYPE INT8")]
    public void What_older_nodes_cannot_read_waits_for_the_upgrade(string command, string feature)
    {
        const uint Level = FeatureLevels.SearchOptions - 1;
        _shop.Cluster.Current = _shop.Cluster.Current with { FeatureLevel = new FeatureLevelView(Level, Level, []) };
        Assert.Equal($"-ERR {feature} is available only when all nodes have been upgraded", _shop.Run(command));
    }

    // The fake client sends one byte for each character.
    private static string AsUtf8(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));
}
