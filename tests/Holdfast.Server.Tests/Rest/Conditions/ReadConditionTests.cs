using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Conditions;

/// <summary>The key has revision 2.</summary>
public sealed class ReadConditionTests : HostedTest
{
    private const string AsJson = "Accept: application/json";

    [Theory]
    [InlineData(304, "If-None-Match: \"2\"")]
    [InlineData(304, "If-None-Match: W/\"2\"")]
    [InlineData(304, "If-None-Match: \"1\", \"2\"")]
    [InlineData(304, "If-None-Match: *")]
    [InlineData(304, "If-None-Match: \"2-json\"", AsJson)]
    [InlineData(304, "If-Match: \"2\"", "If-None-Match: \"2\"")]
    [InlineData(200, "If-None-Match: \"1\"")]
    [InlineData(200, "If-None-Match: \"\"")]
    [InlineData(200, "If-None-Match: 2")]
    [InlineData(200, "If-None-Match: \"2-json\"")]
    [InlineData(200, "If-None-Match: \"2\"", AsJson)]
    [InlineData(200, "If-Match: \"2\"")]
    [InlineData(200, "If-Match: \"2-json\"")]
    [InlineData(200, "If-Match: \"1\", \"2\"", AsJson)]
    [InlineData(200, "If-Match: *")]
    [InlineData(412, "If-Match: \"1\"")]
    [InlineData(412, "If-Match: W/\"2\"")]
    [InlineData(412, "If-Match: \"1\"", "If-None-Match: \"2\"")]
    [InlineData(400, "If-Match: 2")]
    public async Task A_read_answers_as_its_conditions_ask(int status, params string[] headers)
    {
        Gate.Seed(Bytes("a"), Bytes("old"));
        Gate.Seed(Bytes("a"), Bytes("new"));
        Answer get = await Host.SendAsync("GET", "/v1/kv/a", headers);
        Answer head = await Host.SendAsync("HEAD", "/v1/kv/a", headers);

        Assert.Equal((status, status), (get.Status, head.Status));
        Assert.Equal(status == 304, get.Body.Length == 0);
        Assert.Equal(get.Header("ETag"), head.Header("ETag"));
        if (status < 400)
        {
            Assert.Equal(headers.Contains(AsJson) ? "\"2-json\"" : "\"2\"", get.Header("ETag"));
            Assert.Equal(("Accept", "2"), (get.Header("Vary"), get.Header("Holdfast-Revision")));
        }
    }

    [Fact]
    public async Task A_condition_that_fails_tells_the_revision()
    {
        Gate.Seed(Bytes("a"), Bytes("1"));
        Answer answer = await Host.SendAsync("GET", "/v1/kv/a", "If-Match: \"7\"");

        Assert.Contains("\"code\":\"condition-failed\"", answer.Text, StringComparison.Ordinal);
        Assert.EndsWith("\"revision\":1}", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("If-None-Match: *")]
    [InlineData("If-Match: *")]
    public async Task An_absent_key_is_absent_on_any_condition(string header) =>
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a", header)).Status);

    [Fact]
    public async Task The_json_of_a_key_that_expires_has_a_tag_that_says_when()
    {
        Gate.Seed(Bytes("a"), Bytes("1"), timeToLiveMs: 1234);

        Assert.Equal("\"1-json-1234\"", (await Host.SendAsync("GET", "/v1/kv/a", AsJson)).Header("ETag"));
        Assert.Equal("\"1\"", (await Host.SendAsync("GET", "/v1/kv/a")).Header("ETag"));
    }
}
