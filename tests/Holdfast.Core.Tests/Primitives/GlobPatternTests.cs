using System.Text;

namespace Holdfast.Primitives.Tests;

public sealed class GlobPatternTests
{
    [Theory]
    [InlineData("*", "")]
    [InlineData("*", "abc")]
    [InlineData("a*c", "abbbc")]
    [InlineData("a*b*c", "a-b-b-c")]
    [InlineData("h?llo", "hallo")]
    [InlineData("h[ae]llo", "hello")]
    [InlineData("h[^e]llo", "hallo")]
    [InlineData("h[a-c]llo", "hbllo")]
    [InlineData("h[c-a]llo", "hbllo")]
    [InlineData("h\\?llo", "h?llo")]
    [InlineData("[\\]]", "]")]
    [InlineData("a[", "a[", false)]
    [InlineData("[a", "a")]
    [InlineData("abc***", "abc")]
    [InlineData("", "")]
    [InlineData("", "a", false)]
    [InlineData("h[^e]llo", "hello", false)]
    [InlineData("h?llo", "hllo", false)]
    [InlineData("a*b", "abc", false)]
    [InlineData("abc", "abcd", false)]
    [InlineData("abcd", "abc", false)]
    public void Patterns_match_as_in_redis(string pattern, string text, bool matches = true) =>
        Assert.Equal(matches, GlobPattern.Matches(Encoding.ASCII.GetBytes(pattern), Encoding.ASCII.GetBytes(text)));

    [Fact]
    public void A_pattern_of_many_stars_takes_no_more_than_the_product_of_lengths()
    {
        byte[] pattern = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("a*", 1000)) + "b");
        byte[] text = Encoding.ASCII.GetBytes(new string('a', 4096));
        Assert.False(GlobPattern.Matches(pattern, text));
    }

    [Fact]
    public void A_compiled_pattern_matches_what_backtracking_matches()
    {
        var random = new SeededRandom(1);
        string[] odd = ["*", "*", "?", "a", "a", "b", "[", "]", "^", "-", "\\"];
        string[] plain = ["a", "a", "a", "a", "a", "a", "a", "a", "b", "?", "[ab]", "*"];
        int matches = 0;
        for (int i = 0; i < 100_000; i++)
        {
            string[] elements = i % 2 == 0 ? odd : plain;
            string middle = Draw(elements, i % 2 == 0 ? 7 : 16);
            byte[] pattern = Encoding.ASCII.GetBytes($"{(i % 3 == 0 ? "" : "*")}{middle}{(i % 5 == 0 ? "" : "*")}");
            byte[] text = Encoding.ASCII.GetBytes(i % 2 == 0 ? Draw(odd, 6) : Draw(plain[4..9], 50));
            bool expected = GlobPattern.Matches(pattern, text);
            matches += expected ? 1 : 0;
            Assert.Equal(expected, new GlobMatcher(pattern).Matches(text));
        }

        Assert.InRange(matches, 10_000, 90_000);

        string Draw(string[] from, int below) =>
            string.Concat(Enumerable.Range(0, random.Next(below)).Select(_ => from[random.Next(from.Length)]));
    }

    [Theory]
    [InlineData("a", "")]
    [InlineData("a", "*")]
    [InlineData("a?", "*")]
    [InlineData("[a-c]", "*")]
    public void A_long_part_that_nearly_matches_everywhere_is_not_tried_at_each_place(string element, string end)
    {
        // With the literal parts, backtracking would take 10^11 steps.
        byte[] pattern = Encoding.ASCII.GetBytes($"*{string.Concat(Enumerable.Repeat(element, element == "a" ? 200_000 : 300))}d{end}");
        byte[] text = Encoding.ASCII.GetBytes(new string('a', 1_000_000));
        Assert.False(GlobPattern.Matches(pattern, text));
        Assert.True(GlobPattern.Matches(pattern, [.. text, (byte)'d']));
    }

    [Theory]
    [InlineData("user:*", "user:")]
    [InlineData("a\\*", "a")]
    [InlineData("plain", "plain")]
    [InlineData("[ab]c", "")]
    public void The_literal_prefix_ends_at_the_first_special_character(string pattern, string prefix) =>
        Assert.Equal(prefix, Encoding.ASCII.GetString(GlobPattern.LiteralPrefix(Encoding.ASCII.GetBytes(pattern))));
}
