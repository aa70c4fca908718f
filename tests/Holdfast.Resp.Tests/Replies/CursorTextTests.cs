using System.Globalization;
using System.Text;
using Holdfast.Primitives;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Replies;

public sealed class CursorTextTests
{
    private const string ThroughLua = "return tostring(tonumber(ARGV[1]))";

    [Theory]
    [InlineData(FeatureLevels.Newest, 1, "1")]
    [InlineData(FeatureLevels.Newest, 7, "1")]
    [InlineData(FeatureLevels.Newest, 1024, "10")]
    [InlineData(0, 1, "1")]
    [InlineData(0, 7, "1")]
    [InlineData(0, 1024, "10")]
    public void A_scan_whose_cursor_passes_through_lua_returns_every_key_once(uint foundingLevel, int partitions, string count)
    {
        using FakeConnection client = new FakeNode(partitions) { FoundingLevel = foundingLevel }.Connect();
        string[] keys = [.. Enumerable.Range(0, 300).Select(i => i % 2 == 0 ? $"key{i}" : $"{{tag}}{i}").Order(StringComparer.Ordinal)];
        Array.ForEach(keys, key => client.Call("SET", key, "v"));

        List<string> seen = [];
        string cursor = "0";
        int calls = 0;
        do
        {
            string[] page = Bulks(client.Call("SCAN", cursor, "COUNT", count));
            cursor = Bulks(client.Call("EVAL", ThroughLua, "0", page[0]))[0];
            Assert.True(foundingLevel == 0 || cursor == page[0], $"{page[0]} became {cursor}");

            // A partition reads 64 keys at a time.
            Assert.InRange(page.Length - 1, 0, int.Parse(count, CultureInfo.InvariantCulture) + 63);
            Assert.InRange(++calls, 1, 2_000);
            seen.AddRange(page[1..]);
        }
        while (cursor != "0");
        Assert.Equal(keys, seen.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("HSET", "HSCAN", 2)]
    [InlineData("SADD", "SSCAN", 1)]
    [InlineData("ZADD", "ZSCAN", 2)]
    public void The_cursor_of_a_collection_passes_through_lua_unchanged(string add, string scan, int words)
    {
        using FakeConnection client = new FakeNode().Connect();
        client.Call([add, "k", .. Enumerable.Range(0, 1_000).SelectMany(i => Enumerable.Repeat($"{i}.5", words))]);
        string cursor = "0";
        int pages = 0;
        do
        {
            cursor = Bulks(client.Call(scan, "k", cursor, "COUNT", "50"))[0];
            Assert.Equal([cursor], Bulks(client.Call("EVAL", ThroughLua, "0", cursor)));
            pages++;
        }
        while (cursor != "0");
        Assert.InRange(pages, 10, 21);
    }

    [Theory]
    [InlineData(55_125_030_803_565)]
    [InlineData(9_007_199_254_740_991)]
    public void In_an_older_cluster_a_cursor_is_the_position_as_on_older_nodes(long position)
    {
        var cursors = new CursorText(foundingLevel: 0);
        Assert.True(cursors.TryParse(Encoding.ASCII.GetBytes($"{position}"), out long parsed));
        Assert.Equal(position, parsed);
        Assert.Equal($"{position / 100}00", cursors.Format(position));
    }

    [Theory]
    [InlineData(0, "1e3")]
    [InlineData(0, "1.5")]
    [InlineData(0, "1e16")]
    [InlineData(0, "-1e15")]
    [InlineData(0, "NaN")]
    [InlineData(FeatureLevels.Newest, "1e15")]
    [InlineData(FeatureLevels.Newest, "70368744177664")]
    public void Other_numbers_are_not_cursors(uint foundingLevel, string text) =>
        Assert.False(new CursorText(foundingLevel).TryParse(Encoding.ASCII.GetBytes(text), out _));

    private static string[] Bulks(string reply) =>
        [.. reply.Split("\r\n", StringSplitOptions.RemoveEmptyEntries).Where(static line => line[0] is not ('*' or '$'))];
}
