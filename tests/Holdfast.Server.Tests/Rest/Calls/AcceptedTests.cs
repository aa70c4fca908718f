using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Calls;

public sealed class AcceptedTests : HostedTest
{
    [Theory]
    [InlineData(true, "application/json")]
    [InlineData(true, "APPLICATION/JSON; charset=utf-8")]
    [InlineData(true, "application/json, text/plain, */*")]
    [InlineData(true, "application/json, application/octet-stream")]
    [InlineData(true, "text/html;q=0.9, application/json;q=0.5")]
    [InlineData(true, "application/octet-stream;q=0, */*")]
    [InlineData(true, "application/*;q=0.2, application/json;q=0.3")]
    [InlineData(false, "*/*")]
    [InlineData(false, "application/*")]
    [InlineData(false, "text/html, application/xhtml+xml, application/xml;q=0.9, */*;q=0.8")]
    [InlineData(false, "application/json;q=0")]
    [InlineData(false, "application/json;q=0, */*")]
    [InlineData(false, "application/json;q=0.5, */*")]
    [InlineData(false, "application/json;q=0.5, application/octet-stream")]
    [InlineData(false, "application/*, application/json;q=0.1")]
    [InlineData(false, "text/html")]
    [InlineData(false, "nonsense")]
    public async Task A_value_comes_as_json_to_those_who_would_rather_have_it(bool asJson, string accept)
    {
        Gate.Seed(Bytes("a"), Bytes("1"));
        Answer answer = await Host.SendAsync("GET", "/v1/kv/a", $"Accept: {accept}");

        Assert.Equal((200, asJson ? "application/json" : "application/octet-stream"), (answer.Status, answer.ContentType));
        Assert.Equal("Accept", answer.Header("Vary"));
    }

    [Theory]
    [InlineData("application/x-ndjson", "application/x-ndjson")]
    [InlineData("application/x-ndjson;q=0.5, application/json", "application/json")]
    [InlineData("application/x-ndjson;q=0, */*", "application/json")]
    [InlineData("*/*", "application/json")]
    public async Task A_listing_comes_in_lines_to_those_who_would_rather_have_them(string accept, string type) =>
        Assert.Equal(type, (await Host.SendAsync("GET", "/v1/kv", $"Accept: {accept}")).ContentType);
}
