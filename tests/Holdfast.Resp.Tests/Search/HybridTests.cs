using System.Text.RegularExpressions;

namespace Holdfast.Resp.Tests.Search;

public sealed class HybridTests : IDisposable
{
    private const string Origin = "\0\0\0\0";

    private readonly Shop _shop = new();

    // By DISMAX, red finds 3 and then 1. The squared distances are 0, 1, 4 and 9.
    public HybridTests()
    {
        _shop.Run("FT.CREATE j ON JSON SCHEMA $.t AS t TEXT $.g AS g TAG $.v AS my-v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
        _shop.Run("""JSON.MSET j:0 $ {"t":"blue","g":"a","v":[0]} j:1 $ {"t":"red","g":"b","v":[1]}""");
        _shop.Run("""JSON.MSET j:2 $ {"t":"gray","g":"a","v":[2]} j:3 $ {"t":"red,red","g":"a","v":[3]}""");
    }

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("LIMIT 0 2", ":4 *2 *4 __key j:1 __score 0.0322580645161 *4 __key j:3 __score 0.032018442623")]
    [InlineData("KNN 2 K 1 LOAD 1 @__key", ":3 *3 *2 __key j:0 *2 __key j:3 *2 __key j:1")]
    [InlineData("COMBINE RRF 4 WINDOW 1 CONSTANT 1", ":2 *2 *4 __key j:0 __score 0.5 *4 __key j:3 __score 0.5")]
    [InlineData("COMBINE LINEAR 6 ALPHA 1 BETA 10 YIELD_SCORE_AS s LIMIT 1 2", ":4 *2 *4 __key j:1 s 6 *4 __key j:3 s 3")]
    [InlineData("COMBINE LINEAR 0 YIELD_SCORE_AS s LOAD 1 @t LIMIT 0 1", ":4 *1 *4 t blue s 0.7")]
    [InlineData("RANGE 2 RADIUS 1 YIELD_SCORE_AS v LOAD 1 @g", ":3 *3 *4 g b v 0.5 *4 g a v 1 *2 g a")]
    [InlineData("KNN 4 K 9 EF_RUNTIME 50 FILTER @g:{b} LOAD 1 @__key", ":2 *2 *2 __key j:1 *2 __key j:3")]
    [InlineData("FILTER 3 @g:{$g} POLICY ADHOC LOAD 1 @__key PARAMS 2 g b", ":2 *2 *2 __key j:1 *2 __key j:3")]
    [InlineData("LOAD 1 @g GROUPBY 1 @g REDUCE COUNT 0 AS n SORTBY 2 @n DESC", ":2 *2 *4 g a n 3 *4 g b n 1")]
    [InlineData("LOAD 3 @__score AS s APPLY floor(@s*100) AS p FILTER @p<2 GROUPBY 1 @p", ":1 *1 *2 p 1")]
    [InlineData("LOAD * LIMIT 3 1", """:4 *1 *2 $ {"t":"gray","g":"a","v":[2]}""")]
    public void Both_rankings_are_fused_and_then_pass_the_steps(string options, string expected) =>
        Assert.Equal(expected, Run($"SEARCH red SCORER DISMAX VSIM @my-v $p {options}"));

    [Fact]
    public void A_key_has_only_the_scores_of_the_searches_that_found_it() => Assert.Equal(
        ":3 *3 *4 __key j:0 v 1 *4 __key j:3 w 2 *4 __key j:1 w 1",
        Run("SEARCH red SCORER DISMAX YIELD_SCORE_AS w VSIM @my-v $p KNN 2 K 1 YIELD_SCORE_AS v LOAD 1 @__key"));

    [Fact]
    public void A_search_without_words_adds_no_score() => Assert.Equal(
        ":2 *2 *4 __key j:0 __score 1 *4 __key j:1 __score 0",
        Run("SEARCH @g:{b} VSIM @my-v $p KNN 2 K 1 COMBINE LINEAR 4 ALPHA 1 BETA 1"));

    [Fact]
    public void It_runs_in_a_transaction()
    {
        _shop.Run("MULTI");
        Assert.Equal("+QUEUED", Run("SEARCH red SCORER BM25STD.NORM VSIM @my-v $p COMBINE LINEAR 4 ALPHA 1 BETA 0 LIMIT 0 1"));
        Assert.Equal("*1 *8 +total_results :4 +results *1 *4 __key j:3 __score 1 +warnings *0 +execution_time 0", _shop.Run("EXEC"));
    }

    [Fact]
    public void Without_a_limit_it_returns_ten_rows()
    {
        foreach (int number in Enumerable.Range(4, 30))
        {
            _shop.Run($$"""JSON.SET j:{{number}} $ {"t":"red"}""");
        }

        Assert.StartsWith(":22 *10 ", Run($"SEARCH red SCORER DISMAX VSIM @my-v {Origin}"), StringComparison.Ordinal);
    }

    [Fact]
    public void In_RESP3_the_reply_and_its_rows_are_maps()
    {
        _shop.Run("HELLO 3");
        Assert.Matches(
            @"^%4 \+total_results :4 \+results \*1 %1 t blue \+warnings \*0 \+execution_time ,[\d.]+$",
            _shop.Run($"FT.HYBRID j SEARCH blue VSIM @my-v {Origin} LOAD 1 @t LIMIT 0 1"));
    }

    [Theory]
    [InlineData("SEARCH red KNN 2 K 1", "Unknown argument `KNN` in SEARCH")]
    [InlineData("SEARCH red VSIM @t $p", "Expected a VECTOR field `t`")]
    [InlineData("SEARCH red VSIM @my-v $none", "No such parameter `none`")]
    [InlineData("SEARCH red VSIM @my-v abc", "blob size (3)")]
    [InlineData("SEARCH red VSIM @my-v $p RANGE 2 EPSILON 1", "Missing required argument RADIUS")]
    [InlineData("SEARCH red VSIM @my-v $p FILTER red)|(blue", "Syntax error")]
    [InlineData("SEARCH red VSIM @my-v $p COMBINE LINEAR 2 ALPHA 1", "Missing value for BETA")]
    [InlineData("SEARCH red VSIM @my-v $p COMBINE RRF 2 WINDOW 0", "Bad arguments for WINDOW")]
    [InlineData("SEARCH red YIELD_SCORE_AS s VSIM @my-v $p YIELD_SCORE_AS s", "`s` specified more than once")]
    [InlineData("SEARCH red VSIM @my-v $p SORTBY 1 @none", "`none` not loaded nor in schema")]
    [InlineData("SEARCH red VSIM @my-v $p WITHCURSOR", "does not support WITHCURSOR")]
    [InlineData(@"SEARCH @my\-v:[VECTOR_RANGE,1,$p] VSIM @my-v $p", "Vector expressions are not allowed in FT.HYBRID SEARCH")]
    public void An_invalid_command_names_its_fault(string command, string error) =>
        Assert.Contains(error, Run(command), StringComparison.Ordinal);

    // Leaves the total and the rows.
    private string Run(string command) => Regex.Replace(
        _shop.Run($"FT.HYBRID j {command} PARAMS 2 p", Origin), @"^\*8 \+total_results |\+results | \+warnings .*", "",
        RegexOptions.NonBacktracking);
}
