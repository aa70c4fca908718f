using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Documents;

public sealed class PatternTests : IDisposable
{
    private const string Unsupported = "- the pattern in the JSON path has a backreference or a lookaround, or is too complex";

    private static readonly string[] Characters = ["a", "a", "b", "b", "A", "k", "1", " ", "\n", "-", "]", "{", "é", "É", "\u212A", "🙂"];

    private static readonly string[] Tokens =
    [
        .. Characters, .. Characters,
        .. @". . | | * * + ? *? {2} {0} {1,2} {2,} {2,1} {,2} } ^ $ \b \B \A \z \Z \w \W \d \s \S \n \x61 \u00e9 \141 \0 \cJ \.".Split(' '),
        .. @"\p{Lu} \P{L} \p{X} \q \ \< [ab] [^a] []a] [^]] [a-z-[b]] [\]\d] [b-a] [[:alpha:]] [ ( ) # (?#c) (?)".Split(' '),
        .. "(?i) (?i) (?-i) (?m) (?s) (?x) (?I+m-s) (?z)".Split(' '),
    ];

    private static readonly string[] Groups = ["(", "(", "(?:", "(?i:", "(?xm:", "(?<n>", "(?'n'"];

    private readonly DocumentKeyspace _keyspace = new();

    public void Dispose() => _keyspace.Dispose();

    [Fact]
    public void Random_patterns_match_what_they_match_in_dotnet()
    {
        var random = new SeededRandom(1);
        string Join(int most, Func<string> next) => string.Concat(Enumerable.Range(0, random.Next(most + 1)).Select(_ => next()));
        string Pick(string[] choices) => choices[random.Next(choices.Length)];
        string Pattern(int depth) => Join(4, () => depth > 0 && random.Chance(0.2) ? $"{Pick(Groups)}{Pattern(depth - 1)})" : Pick(Tokens));

        for (int left = LongRun.Count(2_000, 40_000); left > 0; left--)
        {
            // Conditionals are refused even if they are invalid.
            string pattern = Pattern(depth: 2).Replace("(?(", "((", StringComparison.Ordinal);
            AssertAsInDotnet(pattern, [.. Enumerable.Range(0, 30).Select(_ => Join(5, () => Pick(Characters)))]);
        }
    }

    [Theory]
    [InlineData(@"(a)\1")]
    [InlineData(@"(a)\2")]
    [InlineData(@"(?<n>a)\k<n>")]
    [InlineData(@"(?<n>a)\<n>")]
    [InlineData(@"\k<n>")]
    [InlineData(@"\Ga")]
    [InlineData("(?=a)b")]
    [InlineData("(?<!a)b")]
    [InlineData("(?=a")]
    [InlineData("(?>a+)b")]
    [InlineData("(a)(?(1)a|b)")]
    [InlineData("a{9999}")]
    [InlineData("a{10000}")]
    [InlineData("^a{1999}")]
    [InlineData("^a{2000}")]
    [InlineData("^(a|b|c){1,1500}$")]
    [InlineData("((a{99}b){99}c){99}")]
    [InlineData("a{99999999999}")]
    [InlineData("((){9999}){9999}a")]
    public void The_same_patterns_as_in_dotnet_are_refused(string pattern) => AssertAsInDotnet(pattern, ["a", "ab", "b"]);

    [Theory]
    [InlineData("(((((a*b*){3}){3}){3}){3}){9}c", 1_500)]
    [InlineData("((a?b?){30}){30}c", 100)]
    [InlineData("(.{0,40}a){20}c", 1_000)]
    [InlineData("a[ab]{20}c", 30_000)]
    public void A_pattern_with_many_states_finds_its_match(string pattern, int length) =>
        Assert.Equal("[1]", Match(pattern, [RandomText(length, seed: 1), RandomText(length, seed: 1) + new string('a', 21) + "c"]));

    [Fact]
    public void The_work_of_patterns_is_limited_for_the_whole_command()
    {
        string[] texts = [.. Enumerable.Range(0, 60).Select(static seed => RandomText(1_500, (ulong)seed))];
        Assert.Equal("- the pattern in the JSON path is too complex for these strings", Match("(.{0,80}a){60}c|a.{1400}c", texts));
    }

    private static string RandomText(int length, ulong seed)
    {
        var random = new SeededRandom(seed);
        return string.Concat(Enumerable.Range(0, length).Select(_ => random.Chance(0.5) ? 'a' : 'b'));
    }

    private static string Quote(string text) => $"\"{string.Concat(text.Select(static unit => $"\\u{(int)unit:x4}"))}\"";

    private void AssertAsInDotnet(string pattern, string[] texts)
    {
        string expected;
        try
        {
            var regex = new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout);
            expected = $"[{string.Join(',', Enumerable.Range(0, texts.Length).Where(at => regex.IsMatch(texts[at])))}]";
        }
        catch (Exception refusal) when (refusal is RegexParseException or NotSupportedException)
        {
            expected = refusal is RegexParseException ? "[]" : Unsupported;
        }

        string actual = Match(pattern, texts);
        Assert.True(expected == actual, $"/{pattern}/ on '{string.Join("' '", texts)}': {actual} instead of {expected}");
    }

    // The numbers of the texts that match.
    private string Match(string pattern, string[] texts)
    {
        IEnumerable<string> items = texts.Select(static (text, at) => $$"""{"s":{{Quote(text)}},"i":{{at}}}""");
        Assert.Equal("Ok", _keyspace.Run(Function.JsonSet, "$", $$"""{"p":{{Quote(pattern)}},"t":[{{string.Join(',', items)}}]}"""), true);
        return _keyspace.Run(Function.JsonGet, "$.t[?(@.s=~$.p)].i");
    }
}
