using Google.Protobuf;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Translates the results of a space to etcd's responses, which share their memory.</summary>
internal static class Responses
{
    public static ByteString Bytes(ReadOnlyMemory<byte> bytes) => bytes.IsEmpty ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(bytes);

    public static KeyValue Of(SpaceKeyValue item) => new()
    {
        Key = Bytes(item.Key),
        Value = Bytes(item.Value),
        CreateRevision = item.CreateRevision,
        ModRevision = item.ModRevision,
        Version = item.Version,
        Lease = item.Lease,
    };

    /// <summary>A <see cref="RangeResponse"/> with the keys of all pages.</summary>
    public static IMessage Of(RangeResponse head, params IReadOnlyList<SpaceRangeResult> pages) => LazyMessage.WithList(
        head,
        pages.SelectMany(static page => page.Items),
        pages.Sum(static page => page.Items.Count),
        static (response, item) => response.Kvs.Add(Of(item)));

    public static PutResponse Of(SpacePutResult result, ResponseHeader header) =>
        new() { Header = header, PrevKv = result.Previous is { } previous ? Of(previous) : null };

    public static IMessage Of(SpaceDeleteResult result, ResponseHeader header) => LazyMessage.WithList(
        new DeleteRangeResponse { Header = header, Deleted = result.Deleted },
        result.Previous,
        result.Previous.Count,
        static (response, item) => response.PrevKvs.Add(Of(item)));

    public static IMessage Of(SpaceTxnResult result, ResponseHeader header) => LazyMessage.WithField(
        new TxnResponse { Header = header, Succeeded = result.Succeeded },
        TxnResponse.ResponsesFieldNumber,
        result.Results.Select(OperationOf));

    private static IMessage OperationOf(SpaceResult result)
    {
        var header = new ResponseHeader { Revision = result.Revision };
        (int field, IMessage response) = result switch
        {
            SpaceRangeResult range => (
                ResponseOp.ResponseRangeFieldNumber,
                Of(new RangeResponse { Header = header, More = range.More, Count = range.Count }, range)),
            SpacePutResult put => (ResponseOp.ResponsePutFieldNumber, Of(put, header)),
            SpaceDeleteResult delete => (ResponseOp.ResponseDeleteRangeFieldNumber, Of(delete, header)),
            _ => (ResponseOp.ResponseTxnFieldNumber, Of((SpaceTxnResult)result, header)),
        };
        return LazyMessage.WithField(new ResponseOp(), field, response);
    }
}
