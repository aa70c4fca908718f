using System.Text;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Json;

/// <summary>JSON as people save and write it.</summary>
public sealed class JsonEncodingTests : HostedTest
{
    private const string Batch = """{"ops":[{"op":"put","key":"ключ","value":"värde 🙂"}]}""";

    public static TheoryData<string, bool> Encodings => new()
    {
        { "utf-8", true }, { "utf-8", false }, { "utf-16", true }, { "utf-16", false }, { "utf-16BE", true }, { "utf-16BE", false },
    };

    [Theory]
    [MemberData(nameof(Encodings))]
    public async Task A_body_is_read_in_each_encoding_of_Unicode_with_and_without_a_mark(string name, bool hasMark)
    {
        var encoding = Encoding.GetEncoding(name);
        Answer answer = await Host.SendAsync("POST", "/v1/batch", [.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes(Batch)]);

        Assert.Equal(200, answer.Status);
        Assert.Equal("värde 🙂", (await Host.SendAsync("GET", $"/v1/kv/{Uri.EscapeDataString("ключ")}")).Text);
    }

    [Fact]
    public async Task Half_a_character_is_400()
    {
        Answer answer = await Host.SendAsync("POST", "/v1/batch", Encoding.Unicode.GetBytes(Batch)[..^1]);

        Assert.Equal(400, answer.Status);
        Assert.Contains("UTF-16", answer.Text, StringComparison.Ordinal);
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
