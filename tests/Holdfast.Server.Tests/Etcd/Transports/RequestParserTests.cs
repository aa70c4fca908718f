using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using static Holdfast.Etcd.Tests.Samples;

namespace Holdfast.Etcd.Tests.Transports;

public sealed class RequestParserTests
{
    private const string TooMany = "too many operations in txn request";

    [Fact]
    public void A_request_may_have_the_maximum_size_but_no_more()
    {
        const int TagAndLength = 5;
        byte[] largest = new PutRequest { Value = Zeros(SpaceLimits.MaxRequestBytes - TagAndLength) }.ToByteArray();
        Assert.Equal(SpaceLimits.MaxRequestBytes, RequestParser.Parse<PutRequest>(largest).CalculateSize());
        AssertRefused("request is too large", () => RequestParser.Parse<PutRequest>(new byte[SpaceLimits.MaxRequestBytes + 1]));
    }

    [Fact]
    public void Compares_both_branches_and_nested_transactions_share_one_limit()
    {
        const int Quarter = SpaceLimits.MaxOperations / 4;
        var put = new RequestOp { RequestPut = new() { Key = Bytes("k") } };
        var nested = new TxnRequest { Success = { Enumerable.Repeat(put, Quarter - 1) } };
        var txn = new TxnRequest
        {
            Compare = { Enumerable.Repeat(new Compare { Key = Bytes("k"), Version = 1 }, Quarter) },
            Success = { Enumerable.Repeat(put, Quarter) },
            Failure = { Enumerable.Repeat(put, Quarter), new RequestOp { RequestTxn = nested } },
        };
        Assert.Equal(txn, Parse(txn));
        nested.Failure.Add(put);
        AssertRefused(TooMany, () => Parse(txn));
    }

    [Fact]
    public void Transactions_may_be_nested_to_the_maximum_depth_but_no_deeper()
    {
        static TxnRequest Nest(int depth) => depth == 1 ? new() : new() { Success = { new RequestOp { RequestTxn = Nest(depth - 1) } } };
        Assert.Equal(Nest(SpaceLimits.MaxDepth), Parse(Nest(SpaceLimits.MaxDepth)));
        AssertRefused(TooMany, () => Parse(Nest(SpaceLimits.MaxDepth + 1)));
    }

    [Fact]
    public void Fields_of_newer_clients_are_dropped() => Assert.Equal(
        new CompactionRequest { Revision = 7 }, RequestParser.Parse<CompactionRequest>([0x10, 0x01, 0x08, 0x07, 0x7A, 0x01, 0x00]));

    [Theory]
    [InlineData("12")]
    [InlineData("120512")]
    [InlineData("12FFFFFFFF0F")]
    [InlineData("1280808080101200")]
    [InlineData("0000")]
    [InlineData("17")]
    public void Malformed_bytes_get_the_error_of_a_gRPC_server(string hex)
    {
        Status status = Assert.Throws<RpcException>(() => RequestParser.Parse<TxnRequest>(Convert.FromHexString(hex))).Status;
        Assert.Equal(StatusCode.Internal, status.StatusCode);
        Assert.StartsWith("grpc: error unmarshalling request", status.Detail, StringComparison.Ordinal);
    }

    private static TxnRequest Parse(TxnRequest txn) => RequestParser.Parse<TxnRequest>(txn.ToByteArray());
}
