using System.Text;
using Holdfast.Primitives;
using Holdfast.RedisClient;

namespace Holdfast.Redis.Tests;

public sealed class RedisReaderTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Replies_of_each_kind_are_read_one_after_the_other_in_whatever_pieces_they_come(ulong seed)
    {
        RedisReader input = Replies("+OK\r\n:12\r\n$5\r\na\r\nbc\r\n$-1\r\n-ERR no\r\n*2\r\n:1\r\n$0\r\n\r\n+next\r\n", new SeededRandom(seed));
        Assert.Equal("OK", (await ReadAsync(input)).Text);
        Assert.Equal(12, (await ReadAsync(input)).Number);
        Assert.Equal("a\r\nbc", (await ReadAsync(input)).Text);
        Assert.True((await ReadAsync(input)).IsNull);
        Assert.Equal("ERR", Assert.Throws<RedisErrorException>((await ReadAsync(input)).OrThrow).Code);
        Assert.Equal(["1", ""], (await ReadAsync(input)).Items.Select(item => item.Text));
        Assert.Equal("next", (await ReadAsync(input)).Text);
    }

    [Theory]
    [InlineData("")]
    [InlineData("$5\r\nab")]
    [InlineData("$2\r\nabc\r\n")]
    [InlineData("*2\r\n:1\r\n")]
    [InlineData("HTTP/1.1 400 Bad Request\r\n")]
    public async Task What_is_cut_off_or_no_reply_is_a_lost_connection(string text) =>
        await Assert.ThrowsAnyAsync<IOException>(() => ReadAsync(Replies(text)));

    private static RedisReader Replies(string text, SeededRandom? pieces = null) =>
        new(new PiecewiseStream(Encoding.Latin1.GetBytes(text), pieces), TimeSpan.FromSeconds(30));

    private static Task<RedisReply> ReadAsync(RedisReader input) => input.ReadAsync(CancellationToken.None).AsTask();
}
