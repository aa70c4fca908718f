using System.Text;
using Holdfast.Transfer.Migrate.Checking;

namespace Holdfast.Transfer.Tests.Migrate;

public sealed class KeyPatternsTests
{
    [Theory]
    [InlineData("session:8f3a11c09b:cart", "session:*:cart")]
    [InlineData("user:17:name", "user:*:name")]
    [InlineData("job-550e8400-e29b-41d4-a716-446655440000", "job-*")]
    [InlineData("item17", "item*")]
    [InlineData("2026-12-24", "*")]
    [InlineData("{user:7}:mail", "{user:*}:mail")]
    [InlineData("rate/10.0.0.17", "rate/*")]
    [InlineData("settings", "settings")]
    [InlineData("", "")]
    public void Numbers_and_ids_become_stars(string key, string pattern) => Assert.Equal([pattern], PatternsOf(key));

    [Fact]
    public void Words_that_have_many_others_in_their_place_become_stars_and_those_of_the_program_stay()
    {
        string[] users = [.. Enumerable.Range(0, 26 * 26).Select(i => $"{(char)('a' + (i / 26))}{(char)('a' + (i % 26))}x")];
        string[] keys = [.. users.Select(user => $"user:{user}:mail"), .. users.Select(user => $"user:{user}:name"), .. users, "user:default:mail", "config"];

        Assert.Equal(["*", "user:*:mail", "user:*:name"], PatternsOf(keys).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_pattern_knows_what_its_keys_have_in_common()
    {
        var patterns = new KeyPatterns();
        patterns.Add(new SampledKey(0, "a:1"u8.ToArray(), "string", 10, 10, -1));
        patterns.Add(new SampledKey(0, "a:2"u8.ToArray(), "hash", 3, 90, 5_000));
        patterns.Add(new SampledKey(1, "a:3"u8.ToArray(), "hash", 4, 80, 7_000));

        KeyPattern found = Assert.Single(patterns.All());
        Assert.Equal(("a:*", 3, 180, 90, 4, 2, 7_000), (found.Pattern, found.Keys, found.Bytes, found.LargestBytes, found.MostElements, found.Expiring, found.LongestMs));
        Assert.Equal(["hash", "string"], found.Types);
    }

    [Fact]
    public void Names_of_any_bytes_and_lengths_are_taken()
    {
        string[] found = PatternsOf(new string(':', 100_000), new string('a', 100_000), "\u0001\n");
        Assert.Equal(3, found.Length);
        Assert.All(found, pattern => Assert.InRange(pattern.Length, 1, 200));
    }

    private static string[] PatternsOf(params string[] keys)
    {
        var patterns = new KeyPatterns();
        foreach (string key in keys)
        {
            patterns.Add(new SampledKey(0, Encoding.UTF8.GetBytes(key), "string", 1, 1, -1));
        }

        return [.. patterns.All().Select(pattern => pattern.Pattern)];
    }
}
