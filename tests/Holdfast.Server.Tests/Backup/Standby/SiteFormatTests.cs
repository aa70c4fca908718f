using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;

namespace Holdfast.Server.Tests.Backup.Standby;

/// <summary>Later versions must read these texts: they are stored, or come from a site that has not been upgraded yet.</summary>
public sealed class SiteFormatTests
{
    private const string Digests = """{"users":"u","libraries":"l","settings":"s","indexes":4}""";
    private const string Peer = """{"address":{"endpoints":["a1:8000"],"tls":true,"ca":"pem"},"user":"link","secret":"s"}""";
    private const string Self = """{"endpoints":["b1:8000"],"tls":false}""";

    private const string Fork = $$"""
        {"epoch":2,"start":[7,8],"time":"2027-01-02T03:04:05+00:00","former":"a","positions":[5],"definitions":{{Digests}},
         "data_until":"2027-01-02T03:04:04+00:00","is_final":true,"kept_users":true}
        """;

    [Theory]
    [InlineData("planned")]
    [InlineData("forced")]
    [InlineData("detached")]
    public void The_role_keeps_its_format(string takeover) => AssertRoundTrip(
        $$"""
        {"is_standby":true,"copies_users":true,"epoch":1,"peer":{{Peer}},"peer_id":"a","peer_revision":9,"self":{{Self}},"replaces":true,
         "has_yielded":true,"takeover":{"kind":"{{takeover}}","epoch":2,"accepts_incomplete":true} }
        """,
        StateJson.Default.SiteRecord);

    [Fact]
    public void The_position_keeps_its_format() => AssertRoundTrip(
        $$"""
        {"site_version":3,"term":4,"source":"a","positions":[5,6],"epoch":1,"recoveries":0,"definitions":{{Digests}},
         "data_until":"2027-01-02T03:04:05+00:00","writes":12,"fork":{{Fork}}}
        """,
        StateJson.Default.SitePosition);

    [Fact]
    public void The_messages_keep_their_formats()
    {
        AssertRoundTrip($$"""{"id":"b","epoch":2,"recoveries":1,"revision":9,"primary":"a","fork":{{Fork}}}""", SiteJson.Default.SiteInfo);
        AssertRoundTrip(
            $$"""{"primary":"a","standby":"b","from":[5],"recoveries":1,"known":{{Digests}},"whole_keys":true}""",
            SiteJson.Default.FeedRequest);
        AssertRoundTrip(
            $$"""
            {"parts":[],"digests":{{Digests}},"epoch":2,"recoveries":1,"time":"2027-01-02T03:04:05+00:00","is_final":true,
             "settings":{"name":"value"},"indexes":"AQI="}
            """,
            SiteJson.Default.FeedReply);
        AssertRoundTrip(
            $$"""{"primary":"a","successor":"b","epoch":2,"revision":9,"peer":{{Peer}},"self":{{Self}},"is_planned":true}""",
            SiteJson.Default.YieldRequest);
    }

    [Fact]
    public async Task A_frame_keeps_its_format()
    {
        using var output = new MemoryStream();
        using var writer = new FeedWriter(output, TimeProvider.System);

        await writer.WriteAsync("ab", Encoding.ASCII.GetBytes("xyz"), CancellationToken.None);

        Assert.Equal("01020003000000616278797A", Convert.ToHexString(output.ToArray()));
    }

    private static void AssertRoundTrip<T>(string json, JsonTypeInfo<T> type)
    {
        string written = JsonSerializer.Serialize(JsonSerializer.Deserialize(json, type)!, type);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(json), JsonNode.Parse(written)), written);
    }
}
