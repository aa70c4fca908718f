using Holdfast.Api;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.KeyValue;

public sealed class RangeTests : HostedTest
{
    [Theory]
    [InlineData("bytes=0-3", "0123", "bytes 0-3/10")]
    [InlineData("bytes=4-4", "4", "bytes 4-4/10")]
    [InlineData("bytes=7-", "789", "bytes 7-9/10")]
    [InlineData("bytes=7-1000", "789", "bytes 7-9/10")]
    [InlineData("bytes=-2", "89", "bytes 8-9/10")]
    [InlineData("bytes=-1000", "0123456789", "bytes 0-9/10")]
    [InlineData("Bytes=0-0", "0", "bytes 0-0/10")]
    public async Task A_range_is_answered_with_that_part_and_says_of_what(string range, string part, string contentRange)
    {
        Gate.Seed(Bytes("a"), Bytes("0123456789"), timeToLiveMs: 1234);
        Answer answer = await Host.SendAsync("GET", "/v1/kv/a", "Range: " + range);

        Assert.Equal((206, part), (answer.Status, answer.Text));
        Assert.Equal(contentRange, answer.ContentHeaders.ContentRange!.ToString());
        Assert.Equal(part.Length, answer.ContentHeaders.ContentLength);
        Assert.Equal("application/octet-stream", answer.ContentType);
        Assert.Equal(("\"1\"", "1", "1234", "bytes"), (answer.Header("ETag"), answer.Header("Holdfast-Revision"), answer.Header("Holdfast-Ttl"), answer.Header("Accept-Ranges")));
        Assert.Equal(Operation.Query, Assert.Single(Gate.Seen).Operation);
    }

    [Theory]
    [InlineData("0123456789", "bytes=10-")]
    [InlineData("0123456789", "bytes=-0")]
    [InlineData("", "bytes=0-")]
    public async Task A_range_behind_the_end_is_416_and_says_where_that_is(string value, string range)
    {
        Gate.Seed(Bytes("a"), Bytes(value));
        Answer answer = await Host.SendAsync("GET", "/v1/kv/a", "Range: " + range);

        Assert.Equal((416, $"bytes */{value.Length}"), (answer.Status, answer.ContentHeaders.ContentRange!.ToString()));
        Assert.Contains("\"code\":\"range-not-satisfiable\"", answer.Text);
    }

    [Theory]
    [InlineData("GET", "bytes=0-1,4-5")]
    [InlineData("GET", "bytes=3-2")]
    [InlineData("GET", "bytes=x")]
    [InlineData("GET", "lines=0-1")]
    [InlineData("HEAD", "bytes=0-1")]
    public async Task What_is_no_single_range_of_bytes_gets_the_whole_value(string method, string range)
    {
        Gate.Seed(Bytes("a"), Bytes("0123456789"));
        Answer answer = await Host.SendAsync(method, "/v1/kv/a", "Range: " + range);

        Assert.Equal((200, 10L, "bytes"), (answer.Status, answer.ContentHeaders.ContentLength, answer.Header("Accept-Ranges")));
        Assert.Null(answer.ContentHeaders.ContentRange);
    }

    [Fact]
    public async Task The_end_of_an_empty_value_is_all_of_it()
    {
        Gate.Seed(Bytes("a"), []);

        Assert.Equal((200, ""), await AskAsync("Range: bytes=-5"));
    }

    [Fact]
    public async Task The_document_has_no_ranges()
    {
        Gate.Seed(Bytes("a"), Bytes("0123456789"));
        Answer answer = await Host.SendAsync("GET", "/v1/kv/a", "Range: bytes=0-1", "Accept: application/json");

        Assert.Equal(200, answer.Status);
        Assert.Contains("0123456789", answer.Text);
        Assert.Null(answer.Header("Accept-Ranges"));
    }

    [Theory]
    [InlineData("\"1\"", 206, "01")]
    [InlineData("\"2\"", 200, "0123456789")]
    [InlineData("W/\"1\"", 200, "0123456789")]
    [InlineData("\"1-json\"", 200, "0123456789")]
    [InlineData("Wed, 04 Mar 2026 05:06:07 GMT", 200, "0123456789")]
    public async Task Who_has_parts_of_another_value_gets_the_whole_one(string ifRange, int status, string text)
    {
        Gate.Seed(Bytes("a"), Bytes("0123456789"));

        Assert.Equal((status, text), await AskAsync("Range: bytes=0-1", "If-Range: " + ifRange));
    }

    [Fact]
    public async Task Conditions_come_before_ranges()
    {
        Gate.Seed(Bytes("a"), Bytes("0123456789"));

        Assert.Equal((304, ""), await AskAsync("Range: bytes=0-1", "If-None-Match: \"1\""));
        Assert.Equal(412, (await AskAsync("Range: bytes=0-1", "If-Match: \"2\"")).Status);
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/absent", "Range: bytes=0-1")).Status);
    }

    [Fact]
    public async Task Who_may_read_values_but_no_parts_gets_the_whole_value()
    {
        Gate.Seed(Bytes("a"), Bytes("0123456789"));
        Users.Set("ada", "on ~* +get");

        Assert.Equal((200, "0123456789"), await AskAsync("Range: bytes=0-1", FakeUsers.As("ada")));
    }

    private async Task<(int Status, string Text)> AskAsync(params string[] headers)
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv/a", headers);
        return (answer.Status, answer.Text);
    }
}
