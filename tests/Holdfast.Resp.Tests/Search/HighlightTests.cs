namespace Holdfast.Resp.Tests.Search;

public sealed class HighlightTests : IDisposable
{
    private const string Filler = "one two three four five six seven eight nine ten";

    private readonly Shop _shop = new();

    public HighlightTests() => _shop.Run("FT.CREATE k PREFIX 1 k: SCHEMA title TEXT text AS body TEXT g TAG");

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("run", "The [Runner] runs", "The [Runner] <b>runs</b>")]
    [InlineData("run*", "The [Runner] runs", "The [<b>Runner</b>] <b>runs</b>")]
    [InlineData("%fax%", "a fox, and a Fox.", "a <b>fox</b>, and a <b>Fox</b>.")]
    [InlineData("\"lord of rings\"", "Lord of rings", "<b>Lord</b> of <b>rings</b>")]
    [InlineData("red ~fox -hen", "red fox", "<b>red</b> <b>fox</b>")]
    [InlineData("red | (fox hen)", "red fox", "<b>red</b> fox")]
    [InlineData("@title:story", "a story", "a story")]
    [InlineData(@"e\-mail", @"an e\-mail", @"an <b>e\-mail</b>")]
    [InlineData("*", "", "")]
    public void The_words_that_make_the_match_get_tags(string query, string text, string expected) =>
        Assert.Equal(expected, Body(text, query, "HIGHLIGHT"));

    [Theory]
    [InlineData("HIGHLIGHT", "*6 title <b>fox</b> text <b>fox</b> g fox")]
    [InlineData("HIGHLIGHT FIELDS 1 body TAGS [ ]", "*6 title fox text [fox] g fox")]
    [InlineData("HIGHLIGHT FIELDS 1 title TAGS [ ] HIGHLIGHT TAGS ( )", "*6 title [fox] text (fox) g fox")]
    [InlineData("HIGHLIGHT SUMMARIZE FIELDS 1 title SEPARATOR /", "*6 title <b>fox</b>/ text <b>fox</b> g fox")]
    [InlineData("HIGHLIGHT RETURN 4 text body AS b", "*4 text <b>fox</b> b <b>fox</b>")]
    public void Only_the_chosen_text_fields_change(string options, string expected)
    {
        _shop.Run("HSET k:1 title fox text fox g fox");
        Assert.Equal($"*3 :1 k:1 {expected}", _shop.Run($"FT.SEARCH k fox {options}"));
    }

    [Theory]
    [InlineData("fox", "SUMMARIZE LEN 4", "nine ten fox one two... ten red fox jumps... ")]
    [InlineData("fox", "SUMMARIZE LEN 0 SEPARATOR |", "fox|fox|")]
    [InlineData("fox", "SUMMARIZE LEN 2 FRAGS 1 HIGHLIGHT", "ten <b>fox</b> one... ")]
    [InlineData("red fox", "SUMMARIZE FRAGS 1 LEN 2 HIGHLIGHT", "ten <b>red</b> <b>fox</b> jumps... ")]
    [InlineData("story", "SUMMARIZE FRAGS 1 LEN 2", "one two three four")]
    public void A_summary_has_the_best_passages_in_their_order(string query, string options, string expected) =>
        Assert.Equal(expected, Body($"{Filler}\n\n fox {Filler} red fox jumps", query, options));

    [Fact]
    public void Passages_do_not_overlap()
    {
        string summary = Body($"fox {Filler} fox", "fox", "SUMMARIZE LEN 1000 SEPARATOR |");
        Assert.Equal($"fox {Filler}|fox|", summary);
    }

    [Fact]
    public void In_a_document_only_single_strings_change()
    {
        _shop.Run("FT.CREATE j ON JSON SCHEMA $.many[*] AS many TEXT $.one AS one TEXT");
        _shop.Run("JSON.SET j:1 $", """{"many":["fox","hen"],"one":"a \"fox\""}""");
        Assert.Equal("*3 :1 j:1 *4 one a \"<b>fox</b>\" many fox", _shop.Run("FT.SEARCH j fox HIGHLIGHT RETURN 2 one many"));
        Assert.Contains("requires RETURN", _shop.Run("FT.SEARCH j fox HIGHLIGHT"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HIGHLIGHT FIELDS 1 none", "-No such property `none`")]
    [InlineData("HIGHLIGHT TAGS <", "-Bad arguments for TAGS")]
    [InlineData("SUMMARIZE LEN -1", "-Bad arguments for LEN")]
    public void An_invalid_option_is_named(string options, string error) =>
        Assert.StartsWith(error, _shop.Run($"FT.SEARCH k fox {options}"), StringComparison.Ordinal);

    [Fact]
    public void Long_tags_cannot_exceed_the_limit_of_a_result()
    {
        _shop.Run("HSET k:1 text", string.Join(' ', Enumerable.Repeat("fox", 10_000)));
        string reply = _shop.Run("FT.SEARCH k fox HIGHLIGHT TAGS", new string('<', 500_000), ">");
        Assert.Contains("the result of one partition exceeds the limit", reply, StringComparison.Ordinal);
    }

    private string Body(string text, string query, string options)
    {
        _shop.Run("HSET k:1 title story text", text);
        return _shop.Client.Call(["FT.SEARCH", "k", query, .. options.Split(' '), "RETURN", "1", "body", "DIALECT", "2"]).Split("\r\n")[^2];
    }
}
