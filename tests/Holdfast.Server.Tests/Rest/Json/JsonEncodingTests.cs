using System.Text;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Json;

/// <summary>JSON as people save and write it.</summary>
public sealed class JsonEncodingTests : HostedTest
{
    private const string Batch = """{"ops":[{"op":"put","key":"ключ","value":"värde 🙂"}]}""";

    [Theory]
    [InlineData("utf-8", false, "")]
    [InlineData("utf-8", false, "; charset=UTF8")]
    [InlineData("utf-8", true, "")]
    [InlineData("utf-8", true, "; charset=iso-8859-1")]
    [InlineData("utf-16", true, "")]
    [InlineData("utf-16BE", true, "; charset=utf-16")]
    [InlineData("utf-16", false, "; charset=utf-16")]
    [InlineData("utf-16BE", false, ";Charset=\"UTF-16BE\"")]
    public async Task A_body_is_read_by_its_mark_or_else_by_its_charset(string name, bool hasMark, string parameter)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] body = [.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes(Batch)];
        Answer answer = await Host.SendAsync("POST", "/v1/batch", body, $"Content-Type: application/json{parameter}");

        Assert.Equal(200, answer.Status);
        Assert.Equal("värde 🙂", (await Host.SendAsync("GET", $"/v1/kv/{Uri.EscapeDataString("ключ")}")).Text);
    }

    [Theory]
    [InlineData("latin1", "", "The body is not UTF-8 text. Send UTF-8, or name the encoding as the charset")]
    [InlineData("utf-16", "", "The body is not UTF-8 text. Send UTF-8, or name the encoding as the charset")]
    [InlineData("utf-8", "; charset=us-ascii", "The body is not US-ASCII text")]
    [InlineData("utf-8", "; charset=klingon", "The charset 'klingon' in Content-Type is not a known encoding")]
    public async Task A_body_that_does_not_match_its_charset_is_refused(string name, string parameter, string reason)
    {
        byte[] body = Encoding.GetEncoding(name).GetBytes(Batch);
        Answer answer = await Host.SendAsync("POST", "/v1/batch", body, $"Content-Type: application/json{parameter}");

        Assert.Equal(400, answer.Status);
        Assert.Contains(reason, answer.Text, StringComparison.Ordinal);
        Assert.Empty(Gate.Seen);
    }

    [Fact]
    public async Task The_letter_case_of_names_does_not_matter()
    {
        byte[] body = Bytes("""{"Ops":[{"OP":"put","Key":"a","VALUE":"AQ==","Encoding":"base64","TTL":"30s","If_Absent":true}]}""");

        Assert.Equal(200, (await Host.SendAsync("POST", "/v1/batch", body)).Status);
        Assert.Equal((Api.RequestFlags.IfAbsent, Api.Expiry.After(30_000), 1), Gate.SeenInBatches.Select(put => (put.Flags, put.Expiry, put.ValueLength)).Single());
    }

    [Theory]
    [InlineData("""{"ops":[{"op":"get","key":"a"},]}""", "The body is not JSON: The JSON array contains a trailing comma")]
    [InlineData("op=get&key=a", "The body is not JSON: 'o' is an invalid start of a value")]
    [InlineData("", "The body is empty.")]
    [InlineData("""{"ops":[{"op":"get","Op":"get","key":"a"}]}""", "Duplicate field 'op'. See $.ops[0]")]
    [InlineData("""{"ops":[{"op":"get","key":"a","ttll":1}]}""", "Unknown field 'ttll'. See $.ops[0].ttll")]
    [InlineData("""{"ops":[{"op":"get"}]}""", "Missing required field: 'key'. See $.ops[0]")]
    [InlineData("""{"ops":[{}]}""", "Missing required field: 'op', 'key'. See $.ops[0]")]
    [InlineData("""{"ops":["a"]}""", "A value has the wrong type. See $.ops[0]")]
    public async Task What_is_wrong_with_a_body_is_said(string body, string reason)
    {
        Answer answer = await Host.SendAsync("POST", "/v1/batch", Bytes(body));

        Assert.Equal(400, answer.Status);
        Assert.Contains(reason, answer.Text, StringComparison.Ordinal);
        Assert.Empty(Gate.Seen);
    }
}
