using System.IO.Compression;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Calls;

public sealed class ContentCodingTests : HostedTest
{
    private const int Length = 5000;

    [Theory]
    [InlineData("gzip")]
    [InlineData("X-GZip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task What_was_encoded_for_the_way_is_stored_as_it_was(string coding)
    {
        Gate.MaxValueBytes = Length;
        Answer put = await SendAsync("PUT", "/v1/kv/a", Encode(coding, Noise(Length)), coding);

        Assert.Equal(201, put.Status);
        Assert.Null(put.Header("ETag"));
        Assert.Equal(Noise(Length), (await Host.SendAsync("GET", "/v1/kv/a")).Body);
        Assert.Equal(413, (await SendAsync("PUT", "/v1/kv/a", Encode(coding, Noise(Length + 1)), coding)).Status);
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task What_decodes_to_too_much_is_413_and_what_is_cut_off_400(string coding)
    {
        Gate.MaxValueBytes = Length;
        byte[] whole = Encode(coding, Noise(Length));

        Assert.Equal(413, (await SendAsync("PUT", "/v1/kv/a", Encode(coding, new byte[50_000_000]), coding)).Status);
        Assert.Equal(400, (await SendAsync("PUT", "/v1/kv/a", whole[..(whole.Length / 2)], coding)).Status);
        Assert.Equal(400, (await SendAsync("PUT", "/v1/kv/a", whole[..^1], coding)).Status);
        Assert.Equal(400, (await SendAsync("PUT", "/v1/kv/a", Bytes("no coding at all"), coding)).Status);
        Assert.Empty(Gate.Seen);
    }

    [Theory]
    [InlineData("/v1/batch", """{"ops":[{"op":"put","key":"a","value":"1"}]}""")]
    [InlineData("/set", """[{"key":{"encoding":"string","data":"a"},"value":{"encoding":"string","data":"1"}}]""")]
    [InlineData("/fetch", """[{"encoding":"string","data":"a"}]""")]
    [InlineData("/v1/kv/a?op=append", "1")]
    public async Task Every_call_with_a_body_takes_it_encoded(string target, string body) =>
        Assert.Equal(200, (await SendAsync("POST", target, Encode("gzip", Bytes(body)), "gzip")).Status);

    [Theory]
    [InlineData("zstd")]
    [InlineData("gzip, br")]
    public async Task A_coding_that_is_not_known_is_415_and_says_which_are(string coding)
    {
        Answer answer = await SendAsync("PUT", "/v1/kv/a", Bytes("1"), coding);

        Assert.Equal(415, answer.Status);
        Assert.Equal("gzip, deflate, br", answer.Header("Accept-Encoding"));
        Assert.Contains("\"code\":\"unsupported-media-type\",\"outcome\":\"not-applied\"", answer.Text, StringComparison.Ordinal);
        Assert.Empty(Gate.Seen);
    }

    [Fact]
    public async Task A_part_of_a_value_is_400_and_replaces_nothing()
    {
        await Host.PutAsync("/v1/kv/a", "whole");
        string answer = await Host.SendRawAsync(
            "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Range: bytes 0-0/5\r\nContent-Length: 1\r\n\r\nW");

        Assert.StartsWith("HTTP/1.1 400 ", answer, StringComparison.Ordinal);
        Assert.Equal("whole", (await Host.SendAsync("GET", "/v1/kv/a")).Text);
    }

    [Fact]
    public async Task A_form_with_parts_is_415_and_not_a_value()
    {
        string answer = await Host.SendRawAsync(
            "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: multipart/form-data; boundary=x\r\nContent-Length: 5\r\n\r\n--x--");

        Assert.StartsWith("HTTP/1.1 415 ", answer, StringComparison.Ordinal);
        Assert.Contains("--data-binary", answer, StringComparison.Ordinal);
        Assert.Empty(Gate.Seen);
    }

    private static byte[] Noise(int length)
    {
        byte[] bytes = new byte[length];
        new Random(5).NextBytes(bytes);
        return bytes;
    }

    private static byte[] Encode(string coding, byte[] bytes)
    {
        using var output = new MemoryStream();
        using (Stream encoder = coding switch
        {
            "br" => new BrotliStream(output, CompressionLevel.Fastest),
            "deflate" => new ZLibStream(output, CompressionLevel.Fastest),
            _ => new GZipStream(output, CompressionLevel.Fastest),
        })
        {
            encoder.Write(bytes);
        }

        return output.ToArray();
    }

    /// <summary>Content headers have a place of their own in requests, where the client checks them.</summary>
    private async Task<Answer> SendAsync(string method, string target, byte[] body, string coding)
    {
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://127.0.0.1:{Host.Port}{target}") { Content = new ByteArrayContent(body) };
        Assert.True(request.Content.Headers.TryAddWithoutValidation("Content-Encoding", coding));
        using HttpResponseMessage response = await client.SendAsync(request);
        return await Answer.ReadAsync(response);
    }
}
