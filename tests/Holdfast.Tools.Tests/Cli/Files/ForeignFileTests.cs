using System.Text;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Files;

/// <summary>Files as other programs write them, taken from these programs.</summary>
public sealed class ForeignFileTests
{
    private const string Etcd = """
        {"header":{"cluster_id":324952591200643719,"member_id":3319814642761637952,"revision":6,"raft_term":2},"kvs":[{"key":"YXBwL211bHRp","create_revision":4,"mod_revision":4,"version":1,"value":"bGluZSAidHdvIiDDqQoB//4="},
        """ + """{"key":"ZW1wdHk=","create_revision":3,"mod_revision":3,"version":1},{"key":"a/8B","create_revision":5,"mod_revision":5,"version":1,"value":"dg==","lease":2324036256597469448}],"count":3}""";

    private const string EtcdFields = """
        "ClusterID" : 324952591200643719
        "MemberID" : 3319814642761637952
        "Revision" : 6
        "RaftTerm" : 2
        "Key" : "app/multi"
        "CreateRevision" : 4
        "ModRevision" : 4
        "Version" : 1
        "Value" : "line \"two\" é\n\x01\xff\xfe"
        "Lease" : 0
        "Key" : "empty"
        "CreateRevision" : 3
        "ModRevision" : 3
        "Version" : 1
        "Value" : ""
        "Lease" : 0
        "Key" : "k\xff\x01"
        "CreateRevision" : 5
        "ModRevision" : 5
        "Version" : 1
        "Value" : "v"
        "Lease" : 2324036256597469448
        "More" : false
        "Count" : 3

        """;

    private const string Consul = """
        [
        	{
        		"key": "app/",
        		"flags": 0,
        		"value": ""
        	},
        	{
        		"key": "app/multi",
        		"flags": 42,
        		"value": "bGluZSAidHdvIiDDqQoB//4="
        	}
        ]
        """;

    private const string ConsulApi = """
        [{"LockIndex":0,"Key":"app/","Flags":0,"Value":null,"CreateIndex":14,"ModifyIndex":14},{"LockIndex":1,"Key":"app/multi","Flags":42,"Value":"bGluZSAidHdvIiDDqQoB//4=","CreateIndex":15,"ModifyIndex":19}]
        """;

    private const string Multi = """app/multi = line "two" é\n\x01\xff\xfe""";

    [Theory]
    [InlineData("etcd", Etcd, "lease", Multi, "empty = ", """k\xff\x01 = v""")]
    [InlineData("etcd", EtcdFields, "lease", Multi, "empty = ", """k\xff\x01 = v""")]
    [InlineData("consul", Consul, "flags", "app/ = ", Multi)]
    [InlineData("consul", ConsulApi, "Flags", "app/ = ", Multi)]
    public async Task Pairs_of_other_programs_are_read_to_the_byte_and_what_is_lost_is_counted(string form, string text, string lost, params string[] pairs)
    {
        foreach (string[] flags in (string[][])[[], ["--format", form]])
        {
            var cli = new CliRun { Input = text };
            int status = await cli.RunAsync(["import", "-", .. flags]);

            // A key without its lease would never expire.
            Assert.True(status == (lost == "lease" ? 1 : 0), cli.Error);
            Assert.Equal(pairs, await cli.Client.PlainAsync());
            Assert.StartsWith($"holdfast: ignored unknown fields or commands: \"{lost}\" (1×)\n", cli.Error, StringComparison.Ordinal);
            Assert.Equal(0, await cli.RunAsync(["import", "-", "--accept-loss", "deadlines", .. flags]));
        }
    }

    [Theory]
    [InlineData("""{"header":{"cluster_id":1,"member_id":3,"revision":6,"raft_term":2}}""")]
    [InlineData("[]")]
    public async Task An_answer_without_pairs_has_none(string text)
    {
        var cli = new CliRun { Input = text };
        Assert.Equal(0, await cli.RunAsync("import", "-"));
        Assert.Empty(cli.Client.Text());
    }

    [Fact]
    public async Task What_only_looks_like_another_program_s_file_is_read_as_it_is_told()
    {
        const string Flagged = """[{"key":"a","flags":1,"value":"plain text"}]""";
        var cli = new CliRun { Input = Flagged };
        Assert.Equal(1, await cli.RunAsync("import", "-"));
        Assert.Contains("line 1: the \"value\" is not base64; the file was read as the output of Consul; if it is plain JSON, add --format json; nothing", cli.Error, StringComparison.Ordinal);

        cli = new CliRun { Input = Flagged };
        Assert.Equal(0, await cli.RunAsync("import", "-", "--format", "json"));
        Assert.Equal([new("a", "plain text")], cli.Client.Text());
    }

    [Theory]
    [InlineData("\"Count\" : 3\n", "", "line 1: the file is truncated: it should end with a \"Count\" line")]
    [InlineData("\"Value\" : \"v\"", "\"Value\" : \"\\q\"", "line 21: expected a quoted string with Go-style escapes")]
    [InlineData("\"Version\" : 1\n\"Value\" : \"\"", "Version\n\"Value\" : \"\"", "line 14: expected a field such as \"Key\" : \"a\"")]
    public async Task Damaged_fields_are_named_with_their_line(string part, string damaged, string message)
    {
        var cli = new CliRun { Input = EtcdFields.Replace(part, damaged, StringComparison.Ordinal) };
        Assert.Equal(1, await cli.RunAsync("import", "-"));
        Assert.Contains(message, cli.Error, StringComparison.Ordinal);
    }
}
