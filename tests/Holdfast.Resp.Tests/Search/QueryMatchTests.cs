using System.Text;

namespace Holdfast.Resp.Tests.Search;

/// <summary>Which keys the less obvious forms of a query find.</summary>
public sealed class QueryMatchTests : IDisposable
{
    private readonly Shop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("@t:\"IT\" @g:{x}", "0")]
    [InlineData("-@t:\"IT\"", "1 2 3 4 5")]
    [InlineData("@t:(\"Team A\")", "1")]
    [InlineData("\"a team\"", "3")]
    [InlineData("\"team b\" | \"it\"", "0 2")]
    [InlineData("\"to be or not\"", "4")]
    [InlineData("\"be to\"", "")]
    [InlineData("\"lord of the rings\"", "5")]
    [InlineData("\"lord of rings\"", "")]
    [InlineData("@t:\"--\" @g:{x}", "")]
    [InlineData("@t:the @g:{x}", "0 1 2 3 4 5")]
    public void Only_a_bare_stop_word_is_left_out(string query, string expected)
    {
        string[] texts = ["IT", "Team A", "Team B", "a team", "To be, or not to be", "one of all the many: the Lord of the Rings"];
        Fill(texts);
        _shop.Run("FT.CREATE j ON JSON SCHEMA $t AS t TEXT $.g AS g TAG");
        foreach ((int number, string text) in texts.Index())
        {
            _shop.Run($"JSON.SET j:{number} $", $$"""{"t":["of",null,"{{text}}"],"g":"x"}""");
        }

        foreach (string dialect in (string[])["1", "2"])
        {
            Assert.Equal(expected, Find("k", query, "DIALECT", dialect));
            Assert.Equal(expected, Find("j", query, "DIALECT", dialect));
        }
    }

    [Theory]
    [InlineData("@t:$p @g:{x}", "Will", "0")]
    [InlineData("@t:$p", @"kim\@example", "1")]
    [InlineData("@id:{$p}", @"7c\-44", "2")]
    [InlineData("@id:{$p}", "7c-44", "2")]
    [InlineData("@id:{$p*}", @"7c\-", "2")]
    [InlineData("@id:{ $p }", @"dom\émile", "3")]
    [InlineData("@id:{new $p}", "york", "4")]
    [InlineData("@id:{$p $p}", "york", "")]
    public void A_parameter_may_be_escaped_or_a_stop_word(string query, string value, string expected)
    {
        Fill("will", @"kim\@example", "7c-44", @"dom\émile", "New York");
        Assert.Equal(expected, Find("k", query, "PARAMS", "2", "p", value, "DIALECT", "2"));
    }

    [Theory]
    [InlineData("@id:{new  york}", "0")]
    [InlineData("@id:{\tnew york\n}", "0")]
    [InlineData("@id:{new\\ \\ york}", "1")]
    [InlineData("@id:{new\\\tyork}", "2")]
    public void Unescaped_spaces_in_a_tag_count_as_one(string query, string expected)
    {
        Fill("new york", "new  york", "new\tyork");
        Assert.Equal(expected, Find("k", query, "DIALECT", "2"));
    }

    [Theory]
    [InlineData("@id:{new\tyork}")]
    [InlineData("@id:{new \n york}")]
    public void Other_white_space_within_a_tag_must_be_escaped(string query)
    {
        Fill("new york");
        Assert.Contains("a tab or line break", _shop.Run("FT.SEARCH k", query), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("@id:{$p}")]
    [InlineData("@t:$p")]
    public void Dialect_1_refuses_a_parameter(string query)
    {
        Fill("p");
        Assert.Contains("needs DIALECT 2", _shop.Run($"FT.SEARCH k {query} PARAMS 2 p x"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("w'm?ller'", "0 1")]
    [InlineData("w'm??ller'", "2")]
    [InlineData("w'*?ü*'", "0")]
    [InlineData("w'東?都'", "3")]
    [InlineData("w'?都?'", "")]
    [InlineData("\"mil\"*", "1")]
    [InlineData("*\"eller\"", "2")]
    [InlineData("i\u0307zmir", "4")]
    [InlineData("temp", "5")]
    [InlineData(@"c\temp", "5")]
    [InlineData("covid-19", "6")]
    [InlineData("-19", "7")]
    [InlineData("1.5", "8 9")]
    public void Words_and_patterns_find_their_keys(string query, string expected)
    {
        Fill("Müller", "Miller", "Mueller", "東京都", "İzmir", @"C:\temp", "covid-19", @"\-19", "1.5", @"1\.5", "5 to 1");
        Assert.Equal(expected, Find("k", query, "DIALECT", "2"));
    }

    [Fact]
    public void An_empty_wildcard_finds_the_empty_text()
    {
        _shop.Run("FT.CREATE j ON JSON SCHEMA $.t AS t TEXT INDEXEMPTY");
        _shop.Run("""JSON.MSET j:0 $ {"t":""} j:1 $ {"t":"x"}""");
        Assert.Equal("0", Find("j", "w''", "DIALECT", "2"));
    }

    [Fact]
    public void INFIELDS_also_limits_named_fields()
    {
        Fill("fox");
        Assert.Equal(("0", ""), (Find("k", "@t:fox", "INFIELDS", "1", "t"), Find("k", "@t:fox", "INFIELDS", "1", "u")));
    }

    [Fact]
    public void The_values_of_an_array_are_100_positions_apart()
    {
        _shop.Run("FT.CREATE j ON JSON SCHEMA $.t AS t TEXT");
        _shop.Run("""JSON.SET j:0 $ {"t":["red","fox"]}""");
        Assert.Equal(("", "0"), (Find("j", "red fox", "SLOP", "98"), Find("j", "red fox", "SLOP", "99")));
    }

    [Fact]
    public void Stop_words_do_not_empty_a_vector_query()
    {
        _shop.Run("FT.CREATE j ON JSON SCHEMA $.t AS t TEXT $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
        _shop.Run("""JSON.MSET j:0 $ {"v":[1]} j:1 $ {"v":[2]}""");
        Assert.Equal("0", Find("j", "(~@t:(is | it))=>[KNN 1 @v $q]", "PARAMS", "2", "q", "\0\0\0\0", "DIALECT", "2"));
    }

    // The fake client sends one byte for each character.
    private static string AsUtf8(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    private void Fill(params string[] texts)
    {
        Assert.Equal("+OK", _shop.Run("FT.CREATE k PREFIX 1 k: SCHEMA t TEXT u TEXT g TAG t AS id TAG"));
        foreach ((int number, string text) in texts.Index())
        {
            _shop.Run($"HSET k:{number} g x t", AsUtf8(text));
        }
    }

    private string Find(string index, params string[] query)
    {
        string reply = _shop.Run($"FT.SEARCH {index}", [.. query.Select(AsUtf8), "NOCONTENT"]);
        Assert.StartsWith("*", reply, StringComparison.Ordinal);
        return string.Join(' ', reply.Split(' ')[2..].Select(static key => key[2..]).Order(StringComparer.Ordinal));
    }
}
