using System.Text.Json.Nodes;
using Holdfast.Rest.Tests.Hosting;
using Holdfast.Rest.Tests.Metrics;

namespace Holdfast.Rest.Tests.Spaces;

public sealed class KeyspaceTests : HostedTest
{
    private const string Import = "/v1/etcd/default/import";
    private const string Whole = """{"keys":[{"key":"YQ==","value":"","create_revision":2,"mod_revision":3,"version":2}],"revision":5}""";

    [Fact]
    public async Task The_list_the_metrics_and_the_memory_report_show_keyspaces_only_if_there_are_any()
    {
        Assert.Equal("""{"keyspaces":[]}""", (await Host.SendAsync("GET", "/v1/etcd")).Text.Trim());
        Assert.DoesNotContain("etcd", (await Host.SendAsync("GET", "/metrics")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("etcd", (await Host.SendAsync("GET", "/v1/memory")).Text, StringComparison.Ordinal);

        Host.Cluster.Current = SampleViews.WithEverything;
        Assert.Contains(
            """[{"name":"default","partition":1,"leader":0,"revision":40,"compacted":30,"keys":3,"versions":12,"leases":2,"bytes":500}]""",
            (await Host.SendAsync("GET", "/v1/etcd")).Text,
            StringComparison.Ordinal);
        Assert.Equal(
            ["revision 40", "compacted_revision 30", "keys 3", "versions 12", "leases 2", "bytes 500"],
            (await Host.SendAsync("GET", "/metrics")).Text.Split('\n')
                .Where(static line => line.StartsWith("holdfast_etcd_", StringComparison.Ordinal))
                .Select(static line => line["holdfast_etcd_".Length..].Replace("{keyspace=\"default\"}", "", StringComparison.Ordinal)));
        Assert.Contains(
            """{"type":"etcd","usage":{"keys":3,"bytes":500,""",
            (await Host.SendAsync("GET", "/v1/memory")).Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_import_a_bump_and_a_removal_are_audited_and_only_raise_the_revision()
    {
        Assert.Equal(404, (await Host.SendAsync("DELETE", "/v1/etcd/default")).Status);
        Assert.Equal(6, RevisionOf(await Host.SendAsync("POST", Import, Bytes(Whole))));
        Assert.Equal(409, (await Host.SendAsync("POST", Import, Bytes(Whole))).Status);
        Assert.Equal(1_000_000_006, RevisionOf(await Host.SendAsync("POST", "/v1/etcd/default/bump")));
        Assert.Equal(2_000_000_006, RevisionOf(await Host.SendAsync("DELETE", "/v1/etcd/default")));
        Assert.Equal(404, (await Host.SendAsync("DELETE", "/v1/etcd/default")).Status);
        Assert.Equal(3_000_000_006, RevisionOf(await Host.SendAsync("POST", Import, Bytes(Whole))));
        Assert.Equal(
            ["import default", "bump default", "remove default", "import default"],
            Users.Told.Where(static told => told.Event is "etcd").Select(static told => told.What));
    }

    [Fact]
    public async Task Of_two_concurrent_imports_only_the_first_to_finish_counts()
    {
        string? id = (string?)JsonNode.Parse((await Host.SendAsync("POST", Import, Bytes("{}"))).Text)!["id"];
        Assert.Equal(200, (await Host.SendAsync("POST", Import, Bytes(Whole))).Status);
        Assert.Equal(409, (await Host.SendAsync("POST", Import, Bytes($$"""{"id":"{{id}}","revision":9}"""))).Status);
    }

    [Theory]
    [InlineData("/v1/etcd/No/import", "{}", "lowercase letters")]
    [InlineData(Import, """{"id":"x"}""", "first part")]
    [InlineData(Import, """{"id":"1"}""", "start it again")]
    [InlineData(Import, """{"revision":0}""", "positive")]
    [InlineData(Import, """{"leases":[null]}""", "A lease needs")]
    [InlineData(Import, """{"keys":[null]}""", "1 to 4096 bytes")]
    [InlineData(Import, """{"keys":[{"key":"YQ=="}]}""", "create_revision")]
    [InlineData(Import, """{"keys":[{"key":"YQ==","create_revision":1,"mod_revision":1,"version":1,"lease":7}]}""", "lease not found")]
    [InlineData("/v1/restore", """{"keyspace":"default","prefix":"a"}""", "be combined")]
    public async Task A_bad_request_is_refused_with_its_cause(string target, string body, string cause)
    {
        Answer answer = await Host.SendAsync("POST", target, Bytes(body));
        Assert.Equal(400, answer.Status);
        Assert.Contains(cause, answer.Text, StringComparison.Ordinal);
    }

    private static long RevisionOf(Answer answer) => (long)JsonNode.Parse(answer.Text)!["revision"]!;
}
