using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using static Holdfast.Etcd.Tests.Samples;

namespace Holdfast.Etcd.Tests.Transports;

public sealed class JsonRequestsTests
{
    [Theory]
    [InlineData("9223372036854775807", long.MaxValue)]
    [InlineData("-9223372036854775808", long.MinValue)]
    [InlineData("9007199254740993", 9007199254740993)]
    public void Numbers_keep_all_64_bits_with_or_without_quotes(string text, long id)
    {
        Assert.Equal(id, Parse<LeaseId>($$"""{"ID":{{text}}}""").ID);
        Assert.Equal(id, Parse<LeaseId>($$"""{"ID":"{{text}}"}""").ID);
    }

    [Theory]
    [InlineData("+/8=", "FBFF")]
    [InlineData("+/8", "FBFF")]
    [InlineData("-_8=", "FBFF")]
    [InlineData("-_8", "FBFF")]
    [InlineData(@"\u002B\/8=", "FBFF")]
    [InlineData("YQ", "61")]
    [InlineData("", "")]
    public void Bytes_may_use_either_base64_alphabet_with_or_without_padding(string text, string hex) =>
        Assert.Equal(hex, Convert.ToHexString(Parse<PutRequest>($$"""{"key":"{{text}}"}""").Key.Span));

    [Fact]
    public void Any_short_text_is_decoded_as_bytes_or_refused()
    {
        var random = new Random(1);
        for (int i = 0; i < 3000; i++)
        {
            string text = random.GetString("AQR/_=% é", random.Next(1, 7));
            Exception? failure = Record.Exception(() => Parse<PutRequest>($$"""{"key":"{{text}}"}"""));
            Assert.True(failure is null or RpcException { StatusCode: StatusCode.InvalidArgument }, $"'{text}': {failure}");
        }
    }

    [Theory]
    [InlineData("""{"range_end":"YQ==","keys_only":true,"sort_order":"DESCEND"}""")]
    [InlineData("""{"rangeEnd":"YQ==","keysOnly":true,"sortOrder":2}""")]
    [InlineData("\uFEFF" + """ {"range_end":"YQ==","keys_only":true,"sort_order":2} """)]
    [InlineData("""{"new":{"key":[1,{}]},"limit":null,"range_end":"YQ==","keys_only":true,"count_only":false,"sort_order":2}""")]
    public void Camel_case_a_byte_order_mark_nulls_and_unknown_fields_are_accepted(string json) => Assert.Equal(
        new RangeRequest { RangeEnd = Bytes("a"), KeysOnly = true, SortOrder = RangeRequest.Types.SortOrder.Descend },
        Parse<RangeRequest>(json));

    [Theory]
    [InlineData("")]
    [InlineData(" \r\n")]
    [InlineData("\uFEFF")]
    public void An_empty_body_is_an_empty_request(string json) => Assert.Equal(new RangeRequest(), Parse<RangeRequest>(json));

    [Fact]
    public void Empty_messages_and_zeros_select_their_alternative()
    {
        Assert.NotNull(Parse<WatchRequest>("""{"progress_request":{}}""").ProgressRequest);
        Assert.Equal(Compare.OperandOneofCase.CreateRevision, Parse<Compare>("""{"create_revision":0}""").OperandCase);
    }

    [Fact]
    public void A_list_of_enum_values_takes_names_and_numbers() => Assert.Equal(
        [WatchCreateRequest.Types.FilterType.Nodelete, WatchCreateRequest.Types.FilterType.Noput],
        Parse<WatchCreateRequest>("""{"filters":["NODELETE",0]}""").Filters);

    [Theory]
    [InlineData("[]", "the request must be an object")]
    [InlineData("""{"compare":{}}""", "'compare' must be an array")]
    [InlineData("""{"compare":[1]}""", "'compare' must be an object")]
    [InlineData("""{"compare":[{"key":"a key!"}]}""", "'key' must be a base64 string")]
    [InlineData("""{"compare":[{"key":1234}]}""", "'key' must be a base64 string")]
    [InlineData("""{"compare":[{"lease":9223372036854775808}]}""", "'lease' must be a 64-bit integer")]
    [InlineData("""{"compare":[{"lease":1.5}]}""", "'lease' must be a 64-bit integer")]
    [InlineData("""{"compare":[{"result":"SAME"}]}""", "'result' must be one of EQUAL, GREATER, LESS, NOT_EQUAL")]
    [InlineData("""{"success":[{"request_put":{"prev_kv":1}}]}""", "'prev_kv' must be true or false")]
    public void A_value_of_the_wrong_type_is_refused_with_the_name_of_its_field(string json, string text) =>
        AssertRefused(text, () => Parse<TxnRequest>(json));

    [Fact]
    public void A_request_that_is_cut_off_anywhere_is_refused()
    {
        const string Json = """{"compare":[{"key":"YQ==","version":12}],"new":[{}],"success":[{"request_put":{"prev_kv":true}}]}""";
        Assert.All(Enumerable.Range(1, Json.Length - 1), length => AssertNotJson(() => Parse<TxnRequest>(Json[..length])));
    }

    [Fact]
    public void Invalid_Unicode_is_refused()
    {
        AssertNotJson(() => Parse<AuthenticateRequest>("""{"name":"\ud800"}"""));
        AssertNotJson(() => JsonRequests.Parse<AuthenticateRequest>(Bytes("{\"name\":\"\u00ff\"}").Span));
    }

    [Fact]
    public void Transactions_have_the_same_limits_as_over_gRPC()
    {
        const string TooMany = "too many operations in txn request";
        static string Wide(int count) => $$"""{"success":[{{string.Join(',', Enumerable.Repeat("""{"request_put":{}}""", count))}}]}""";
        static string Deep(int depth) => depth == 1 ? Wide(1) : $$"""{"success":[{"request_txn":{{Deep(depth - 1)}} }]}""";

        Assert.Equal(SpaceLimits.MaxOperations, Parse<TxnRequest>(Wide(SpaceLimits.MaxOperations)).Success.Count);
        Assert.Single(Parse<TxnRequest>(Deep(SpaceLimits.MaxDepth)).Success);
        AssertRefused(TooMany, () => Parse<TxnRequest>(Wide(SpaceLimits.MaxOperations + 1)));
        AssertRefused(TooMany, () => Parse<TxnRequest>(Deep(SpaceLimits.MaxDepth + 1)));
        AssertNotJson(() => Parse<TxnRequest>(Deep(200)));
    }

    private static T Parse<T>(string json)
        where T : class, IMessage<T>, new() => JsonRequests.Parse<T>(Encoding.UTF8.GetBytes(json));

    private static void AssertNotJson(Action parse) => Assert.StartsWith(
        "etcdserver: the request is not valid JSON", Assert.Throws<RpcException>(parse).Status.Detail, StringComparison.Ordinal);
}
