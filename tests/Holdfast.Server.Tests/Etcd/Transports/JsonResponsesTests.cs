using System.Text;
using Grpc.Core;
using static Holdfast.Etcd.Tests.Samples;

namespace Holdfast.Etcd.Tests.Transports;

public sealed class JsonResponsesTests
{
    [Fact]
    public void Numbers_are_strings_with_all_64_bits() => AssertLine(
        """{"header":{"cluster_id":"18446744073709551615"},"ID":"9223372036854775807","TTL":"-1"}""",
        JsonResponses.Of(new LeaseTimeToLiveResponse { Header = new() { ClusterId = ulong.MaxValue }, ID = long.MaxValue, TTL = -1 }));

    [Fact]
    public void Zeros_and_empty_lists_are_omitted_but_empty_messages_are_not() =>
        AssertLine("""{"header":{}}""", JsonResponses.Of(new RangeResponse { Header = new() }));

    [Fact]
    public void Lists_are_arrays_and_bytes_are_standard_base64() => AssertLine(
        """{"kvs":[{"key":"+/8=","mod_revision":"2"},{},{"value":"YQ=="}],"more":true,"count":"3"}""",
        JsonResponses.Of(new RangeResponse
        {
            Kvs = { new KeyValue { Key = Bytes("\u00fb\u00ff"), ModRevision = 2 }, new KeyValue(), new KeyValue { Value = Bytes("a") } },
            More = true,
            Count = 3,
        }));

    [Fact]
    public void A_streamed_response_is_one_line_that_names_deletions_but_not_puts() => AssertLine(
        """{"result":{"cancel_reason":"a\n\"b\"","events":[{"kv":{}},{"type":"DELETE"}]}}""",
        JsonResponses.OfStream(new WatchMessage
        {
            CancelReason = "a\n\"b\"",
            Events = { new KeyChange { Kv = new() }, new KeyChange { Type = KeyChange.Types.ChangeType.Delete } },
        }));

    [Fact]
    public void Errors_have_the_fields_of_etcd_3_5_and_3_6()
    {
        var error = new Status(StatusCode.Unavailable, "text");
        AssertLine("""{"error":"text","code":14,"message":"text"}""", JsonResponses.Of(error));
        AssertLine("""{"error":{"code":14,"grpc_code":14,"http_code":503,"message":"text"}}""", JsonResponses.OfStream(error));
    }

    [Theory]
    [InlineData(StatusCode.OutOfRange, 400)]
    [InlineData(StatusCode.FailedPrecondition, 400)]
    [InlineData(StatusCode.NotFound, 404)]
    [InlineData(StatusCode.ResourceExhausted, 429)]
    [InlineData(StatusCode.Unknown, 500)]
    public void A_code_has_the_HTTP_status_that_etcd_gives_it(StatusCode code, int status) =>
        Assert.Equal(status, JsonResponses.HttpStatusOf(new Status(code, "")));

    [Fact]
    public void A_long_list_comes_in_small_pieces_that_form_one_array()
    {
        IEnumerable<int> versions = Enumerable.Range(1, 10_000);
        var pieces = JsonResponses.Of(LazyMessage.WithList(
            new RangeResponse { More = true }, versions, 10_000, static (range, n) => range.Kvs.Add(new KeyValue { Version = n })));

        AssertLine($$"""{"more":true,"kvs":[{{string.Join(',', versions.Select(static n => $$"""{"version":"{{n}}"}"""))}}]}""", pieces);
        Assert.All(pieces, static piece => Assert.InRange(piece.Bytes.Length, 1, 64 * 1024));
        Assert.Single(pieces, static piece => piece.IsLast);
    }

    private static void AssertLine(string expected, IEnumerable<(ReadOnlyMemory<byte> Bytes, bool IsLast)> pieces) =>
        AssertLine(expected, pieces.SelectMany(static piece => piece.Bytes.ToArray()).ToArray());

    private static void AssertLine(string expected, ReadOnlyMemory<byte> json) =>
        Assert.Equal(expected + "\n", Encoding.UTF8.GetString(json.Span));
}
