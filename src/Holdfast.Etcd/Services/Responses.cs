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

    public static RangeResponse Of(SpaceRangeResult result, ResponseHeader header)
    {
        var response = new RangeResponse { Header = header, More = result.More, Count = result.Count };
        AddTo(response.Kvs, result.Items);
        return response;
    }

    public static PutResponse Of(SpacePutResult result, ResponseHeader header) =>
        new() { Header = header, PrevKv = result.Previous is { } previous ? Of(previous) : null };

    public static DeleteRangeResponse Of(SpaceDeleteResult result, ResponseHeader header)
    {
        var response = new DeleteRangeResponse { Header = header, Deleted = result.Deleted };
        AddTo(response.PrevKvs, result.Previous);
        return response;
    }

    public static TxnResponse Of(SpaceTxnResult result, ResponseHeader header)
    {
        var response = new TxnResponse { Header = header, Succeeded = result.Succeeded };
        foreach (SpaceResult inner in result.Results)
        {
            var innerHeader = new ResponseHeader { Revision = inner.Revision };
            response.Responses.Add(inner switch
            {
                SpaceRangeResult range => new ResponseOp { ResponseRange = Of(range, innerHeader) },
                SpacePutResult put => new ResponseOp { ResponsePut = Of(put, innerHeader) },
                SpaceDeleteResult delete => new ResponseOp { ResponseDeleteRange = Of(delete, innerHeader) },
                _ => new ResponseOp { ResponseTxn = Of((SpaceTxnResult)inner, innerHeader) },
            });
        }

        return response;
    }

    public static void AddTo(IList<KeyValue> list, IReadOnlyList<SpaceKeyValue> items)
    {
        for (int i = 0; i < items.Count; i++)
        {
            list.Add(Of(items[i]));
        }
    }
}
