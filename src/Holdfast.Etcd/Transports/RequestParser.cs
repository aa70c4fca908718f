using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Parses the protobuf of a request, within the limits of the API.</summary>
internal static class RequestParser
{
    /// <exception cref="RpcException">The request is malformed or too large.</exception>
    public static T Parse<T>(ReadOnlySpan<byte> bytes)
        where T : class, IMessage, new()
    {
        if (bytes.Length > SpaceLimits.MaxRequestBytes)
        {
            throw EtcdErrors.RequestTooLarge;
        }

        var request = new T();
        if (request is TxnRequest)
        {
            // Before parsing, since each two bytes of a request could become several objects.
            CountOperations(bytes, counted: 0, depth: 1);
        }

        try
        {
            request.MergeFrom(bytes);
            return request;
        }
        catch (InvalidProtocolBufferException malformed)
        {
            throw new RpcException(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {malformed.Message}"));
        }
    }

    private static int CountOperations(ReadOnlySpan<byte> txn, int counted, int depth)
    {
        if (depth > SpaceLimits.MaxDepth)
        {
            throw EtcdErrors.TooManyOperations;
        }

        for (var fields = new FieldReader(txn); fields.MoveNext();)
        {
            if (++counted > SpaceLimits.MaxOperations)
            {
                throw EtcdErrors.TooManyOperations;
            }

            for (var operation = new FieldReader(fields.Content); fields.Number != TxnRequest.CompareFieldNumber && operation.MoveNext();)
            {
                if (operation.Number == RequestOp.RequestTxnFieldNumber)
                {
                    counted = CountOperations(operation.Content, counted, depth + 1);
                }
            }
        }

        return counted;
    }
}
