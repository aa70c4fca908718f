using Holdfast.Primitives;

namespace Holdfast.Resp.Tests.Search;

public sealed class AggregateTests(Shop shop) : IClassFixture<Shop>
{
    [Theory]
    [InlineData("", "*5 :4 *0 *0 *0 *0")]
    [InlineData("SCORER TFIDF", "*5 :4 *0 *0 *0 *0")]
    [InlineData("LIMIT 0 0", "*1 :4")]
    [InlineData("LOAD 5 @__key AS id uses none LIMIT 1 1", "*2 :4 *4 id d:2 uses y")]
    [InlineData("LOAD * FILTER !exists(@uses)&&!@kind", "*2 :1 *2 name gift")]
    [InlineData("ADDSCORES LIMIT 0 1", "*2 :4 *2 __score 1")]
    [InlineData("SORTBY 1 @name MAX 3", "*4 :4 *2 name axe *2 name gift *2 name hose")]
    [InlineData("SORTBY 1 @name MAX 3 LOAD 1 @name", "*4 :4 *2 name Axe *2 name gift *2 name hose")]
    [InlineData("LOAD 1 @name SORTBY 1 @name MAX 3", "*4 :4 *2 name Axe *2 name Rake *2 name gift")]
    [InlineData("FILTER @name=='rake' LOAD 1 @name", "*2 :1 *2 name Rake")]
    [InlineData("LIMIT 0 0 SORTBY 1 @name MAX 1", "*1 :4")]
    [InlineData("FILTER !@kind GROUPBY 0 REDUCE AVG 1 @price AS a REDUCE SUM 1 @price AS s", "*2 :1 *4 a nan s nan")]
    [InlineData("APPLY split('1,3') AS l GROUPBY 0 REDUCE STDDEV 1 l AS s REDUCE QUANTILE 2 l 1 AS q", "*2 :1 *4 s 1.06904496765 q 3")]
    [InlineData("SORTBY 3 @kind DESC @price", "*5 :4 *4 kind b price 4 *4 kind a price 12.5 *4 kind a price 30 *0")]
    [InlineData("LIMIT 0 1 SORTBY 1 @price", "*2 :4 *2 price 4")]
    [InlineData("GROUPBY 1 @kind REDUCE COUNT 0 AS n", "*4 :3 *4 kind a n 2 *4 kind b n 1 *4 kind $-1 n 1")]
    [InlineData("GROUPBY 1 @kind GROUPBY 0 REDUCE COUNT 0", "*2 :1 *2 __generated_aliascount 3")]
    [InlineData("GROUPBY 0 REDUCE QUANTILE 2 @price 0.5", "*2 :1 *2 __generated_aliasquantileprice,0.5 12.5")]
    [InlineData("LOAD 1 uses APPLY split(@uses) AS u GROUPBY 1 @u REDUCE COUNT 0 AS n FILTER @u", "*3 :2 *4 u x n 1 *4 u y n 2")]
    public void Steps_transform_the_rows(string steps, string reply) => Assert.Equal(reply, Run(steps));

    [Theory]
    [InlineData("LIMIT 1 2")]
    [InlineData("SORTBY 2 @price DESC LIMIT 1 9")]
    [InlineData("SORTBY 1 @price MAX 2")]
    [InlineData("GROUPBY 0 REDUCE COUNT 0 AS n APPLY @n+1 AS m")]
    public void A_step_gives_the_same_result_on_the_partitions(string step) =>
        Assert.Equal(Run($"LOAD 1 __key FILTER 1 {step}"), Run($"LOAD 1 __key {step}"));

    [Theory]
    [InlineData("")]
    [InlineData("FILTER 1")]
    public void Keys_of_many_lengths_and_partitions_come_in_order(string firstStep)
    {
        using var large = new Shop();
        string[] keys = [.. Enumerable.Range(0, 200).Select(static i => $"d:0{i:000}{new string('x', i % 37)}")];
        Array.ForEach(keys, key => large.Run($"HSET {key} kind c"));

        string reply = large.Run($"FT.AGGREGATE i @kind:{{c}} LOAD 1 __key {firstStep} LIMIT 0 30");

        Assert.Equal("*31 :200" + string.Concat(keys[..30].Select(static key => $" *2 __key {key}")), reply);
    }

    [Theory]
    [InlineData("SUM 1 @price", "46.5")]
    [InlineData("AVG 1 @price", "15.5")]
    [InlineData("MIN 1 @price", "4")]
    [InlineData("MAX 1 @price", "30")]
    [InlineData("STDDEV 1 price", "13.2570735836")]
    [InlineData("COUNT_DISTINCT 1 @kind", "2")]
    [InlineData("TOLIST 1 @kind", "*2 a b")]
    [InlineData("FIRST_VALUE 1 @name", "rake")]
    [InlineData("FIRST_VALUE 4 @name BY @price ASC", "axe")]
    [InlineData("RANDOM_SAMPLE 2 @kind 9", "*3 a a b")]
    public void Reducers_skip_absent_values(string reducer, string value) =>
        Assert.Equal($"*2 :1 *2 x {value}", Run($"GROUPBY 0 REDUCE {reducer} AS x"));

    [Theory]
    [InlineData("1 + 2*3 - 8/2/2 - -1 + 7%4 + 2^3^2 + 1e-1", "521.1")]
    [InlineData("1 || 0 && 'x'+1", "1")]
    [InlineData("'10' > 9 && '10' < '9' && NULL == NULL && !(NULL < 1)", "1")]
    [InlineData("abs(NULL + 1)", "$-1")]
    [InlineData("floor(sqrt(17)) + ceil(log(exp(1.5))) + log2(8)", "9")]
    [InlineData("format('%s\\'s %s%%', upper(@name), @price)", "RAKE's 30%")]
    [InlineData("substr(lower(@name), -3, -1)", "ak")]
    [InlineData("format('<%s%s>', substr('[250ml]', 1, -3), substr('ab', -3, 9))", "<250>")]
    [InlineData("!1 == 2 && !0", "1")]
    [InlineData("upper(1)", "$-1")]
    [InlineData("contains('banana', 'ana') + startswith(@name, 'r') + strlen(@name)", "7")]
    [InlineData("split('a; b,,c', ',;')", "*3 a b c")]
    [InlineData("timefmt(1700000000, '%c %j %G-%V')", "Tue Nov 14 22:13:20 2023 318 2023-46")]
    [InlineData("timefmt(month(1700000000))", "2023-11-01T00:00:00Z")]
    [InlineData("format('%s %s %s', day(90061), hour(90061), minute(90061))", "86400 90000 90060")]
    [InlineData("format('%s %s %s %s %s', year(0), monthofyear(0), dayofyear(0), dayofmonth(0), dayofweek(0))", "1970 0 0 1 4")]
    [InlineData("parsetime('14 nov 23 11:13:20 PM +01:00', '%d %b %y %r %z')", "1700000000")]
    [InlineData("parsetime('2023-13-01', '%F')", "$-1")]
    [InlineData("year(1e300)", "$-1")]
    [InlineData("geodistance('0,0', 0, 1)", "111226.3")]
    public void Expressions_are_evaluated(string expression, string value) =>
        Assert.EndsWith($" x {value}", Run("LIMIT 0 1 APPLY", expression, "AS", "x"), StringComparison.Ordinal);

    [Theory]
    [InlineData("FILTER @uses", "`uses` not loaded")]
    [InlineData("GROUPBY 1 @kind SORTBY 1 @price", "`price` not loaded")]
    [InlineData("GROUPBY 0 LOAD *", "after GROUPBY")]
    [InlineData("GROUPBY 0 REDUCE HLL 1 @kind", "support the reducer HLL")]
    [InlineData("APPLY matched_terms()", "support the function 'matched_terms'")]
    [InlineData("APPLY @name+1", "'rake' to a number")]
    [InlineData("APPLY (1", "Syntax error at offset 2")]
    [InlineData("SCORER HAMMING ADDSCORES", "support SCORER HAMMING")]
    [InlineData("WITHSCHEMA", "support WITHSCHEMA")]
    public void Errors_name_their_cause(string steps, string error) => Assert.Contains(error, Run(steps), StringComparison.Ordinal);

    [Theory]
    [InlineData("FILTER ", "(", 5000, "64 levels")]
    [InlineData("FILTER ", "2^", 5000, "64 levels")]
    [InlineData("FILTER 1", "+1", 40_000, "65536 bytes")]
    [InlineData("", "FILTER 1 ", 257, "256 steps")]
    [InlineData("", "APPLY format('%s%s',@name,@name) AS name ", 40, "a computed string")]
    [InlineData("", "APPLY format('%s%s',@name,@name) AS name FILTER contains(@name,@name) ", 40, "operations")]
    public void Size_and_work_are_limited(string head, string part, int count, string error) =>
        Assert.Contains(error, Run(head + string.Concat(Enumerable.Repeat(part, count))), StringComparison.Ordinal);

    [Fact]
    public void Multiplying_groups_stop_at_the_memory_budget()
    {
        using var small = new Shop(16 << 20);
        string lists = string.Concat("abcdefgh".Select(name => $"APPLY split('1,2,3,4,5,6,7,8') AS {name} "));
        Assert.Contains("--max-buffer-memory", small.Run($"FT.AGGREGATE i * {lists} GROUPBY 8 a b c d e f g h"), StringComparison.Ordinal);
        Assert.Equal(0, small.Node.Server.Budget.Replies.UsedBytes);
    }

    [Fact]
    public void Documents_give_paths_and_distances()
    {
        const string Options = "LOAD 3 $.n AS n SORTBY 1 @n PARAMS 2 q \0\0\0\0 DIALECT 3";
        const string Rows = "*3 :2 *4 n [9] far 4 *4 n [10] far 1";
        shop.Run("FT.CREATE j ON JSON SCHEMA $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
        shop.Run("""JSON.MSET a $ {"v":[1],"n":10} b $ {"v":[2],"n":9} c $ {"v":[3]}""");
        Assert.Equal(Rows, shop.Run("FT.AGGREGATE j", ["*=>[KNN 2 @v $q AS far]", .. Options.Split(' ')]));
        Assert.Equal(Rows, shop.Run("FT.AGGREGATE j", ["@v:[VECTOR_RANGE 5 $q]=>{$YIELD_DISTANCE_AS: far}", .. Options.Split(' ')]));
        Assert.Equal("""*2 :3 *2 $ {"v":[3]}""", shop.Run("FT.AGGREGATE j * LOAD * LIMIT 2 1"));
    }

    [Theory]
    [InlineData("LOAD 1 @g", """*5 :4 *2 g ["a\"","b"] *2 g ["b"] *2 g ["a\""] *0""")]
    [InlineData("APPLY strlen(@g) AS size LIMIT 0 1", """*2 :4 *4 g ["a\"","b"] size 2""")]
    [InlineData("GROUPBY 1 @g GROUPBY 0 REDUCE COUNT 0 AS groups", "*2 :1 *2 groups 4")]
    [InlineData("SORTBY 1 @n", "*5 :4 *2 n 2 *2 n [[9,1]] *2 n [[10]] *0")]
    [InlineData("LOAD 3 $.n AS x FILTER @x>9", "*2 :1 *2 x [[10]]")]
    public void Dialect_3_loads_all_matches_and_computes_with_the_first(string steps, string reply)
    {
        using var films = new Shop();
        films.Run("FT.CREATE j ON JSON SCHEMA $.g[*] AS g TAG $.n AS n NUMERIC SORTABLE");
        films.Run("""JSON.MSET a $ {"g":["a\"","b"],"n":[10]} b $ {"g":["b"],"n":[9,1]} c $ {"g":["a\""],"n":2} d $ {"n":[]}""");
        Assert.Equal(reply, films.Run($"FT.AGGREGATE j * {steps} DIALECT 3"));
    }

    [Fact]
    public void A_SORTABLE_field_is_grouped_without_regard_to_case()
    {
        using var cased = new Shop();
        cased.Run("HSET d:2 name MASSE");
        cased.Run("HSET d:3 name Ma\u00C3\u009Fe");
        Assert.Equal("*2 :1 *4 name masse n 2", cased.Run("FT.AGGREGATE i * GROUPBY 1 @name REDUCE COUNT 0 AS n FILTER @n>1"));
    }

    [Fact]
    public void Random_pipelines_get_a_result_or_a_refusal()
    {
        const string Atoms = "@name @price @kind @__key 0 -1 2147483647 -1e300 0/0 inf NULL '' '%' '%s' '%c%V' '%Y%z' '1,2' split('a,b')";
        var random = new SeededRandom(1);
        int results = 0;
        for (int i = 0; i < 3000; i++)
        {
            string steps = $"{Step()} {Step()}";
            steps = random.Chance(0.3) ? steps.Remove(random.Next(steps.Length), 1) : steps;
            string reply = Run(random.Chance(0.1) ? steps[..random.Next(steps.Length)] : steps);
            Assert.True(reply is ['*' or '-', ..] && !reply.Contains("internal", StringComparison.Ordinal), $"{steps}: {reply}");
            results += reply[0] == '*' ? 1 : 0;
        }

        Assert.InRange(results, 500, 2500);

        string Pick(string words) => words.Split(' ')[random.Next(words.Count(letter => letter == ' ') + 1)];

        string Field() => Pick("@name @price @kind");

        string Step() => random.Next(8) switch
        {
            0 => $"GROUPBY 1 {Field()} REDUCE {Pick("AVG STDDEV MIN TOLIST FIRST_VALUE")} 1 {Field()} AS price",
            1 => $"GROUPBY 0 REDUCE {Pick("QUANTILE RANDOM_SAMPLE")} 2 {Field()} {Pick("0 1 2")} AS name",
            2 => $"SORTBY 2 {Field()} DESC LIMIT {Pick("0 1 2147483647")} {Pick("0 2 2147483647")}",
            3 => $"LOAD 3 {Field()} AS {Pick("kind AS __key")} FILTER {Term(2)}",
            _ => $"APPLY {Term(2)} AS {Field()[1..]}",
        };

        string Term(int depth) => random.Next(depth == 0 ? 1 : 5) switch
        {
            0 => Pick(Atoms),
            1 => $"({Term(depth - 1)}{Pick("+ / % ^ < == && ||!")}{Term(depth - 1)})",
            2 => $"{Pick("log upper strlen split timefmt month hour exists to_str to_number format")}({Term(depth - 1)})",
            3 => $"{Pick("contains startswith split format timefmt parsetime geodistance")}({Term(depth - 1)},{Term(0)})",
            _ => $"{Pick("substr split geodistance")}({Term(depth - 1)},{Term(0)},{Term(0)})",
        };
    }

    private string Run(string steps, params string[] more) => shop.Run($"FT.AGGREGATE i * {steps}", more);
}
