using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Parses the protobuf of a request, within the limits of the API.</summary>
internal static class RequestParser
{
    /// <exception cref="RpcException">The request is malformed or too large.</exception>
    public static T Parse<T>(ReadOnlySpan<byte> bytes)
        where T : class, IMessage<T>, new()
    {
        if (bytes.Length > SpaceLimits.MaxRequestBytes)
        {
            throw EtcdErrors.RequestTooLarge;
        }

        if (typeof(T) == typeof(TxnRequest))
        {
            // Before parsing, since each two bytes of a request could become several objects.
            CountOperations(bytes, counted: 0, depth: 1);
        }
        else
        {
            // The library skips a field of an invalid type when it discards unknown fields.
            var fields = new FieldReader(bytes);
            while (MoveNext(ref fields))
            {
            }
        }

        try
        {
            return ParserOf<T>.Instance.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException malformed)
        {
            throw Malformed(malformed.Message);
        }
    }

    private static RpcException Malformed(string cause) =>
        new(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {cause}"));

    // The library truncates a length to 32 bits, so it would parse fields that were not counted.
    private static bool MoveNext(ref FieldReader fields)
    {
        bool hasField = fields.MoveNext();
        return fields.IsMalformed ? throw Malformed("a field has an invalid type or length") : hasField;
    }

    private static int CountOperations(ReadOnlySpan<byte> txn, int counted, int depth)
    {
        if (depth > SpaceLimits.MaxDepth)
        {
            throw EtcdErrors.TooManyOperations;
        }

        for (var fields = new FieldReader(txn); MoveNext(ref fields);)
        {
            if (++counted > SpaceLimits.MaxOperations)
            {
                throw EtcdErrors.TooManyOperations;
            }

            bool isOperation = fields.Number is TxnRequest.SuccessFieldNumber or TxnRequest.FailureFieldNumber;
            for (var operation = new FieldReader(fields.Content); isOperation && MoveNext(ref operation);)
            {
                if (operation.Number == RequestOp.RequestTxnFieldNumber)
                {
                    counted = CountOperations(operation.Content, counted, depth + 1);
                }
            }
        }

        return counted;
    }

    private static class ParserOf<T>
        where T : class, IMessage<T>, new()
    {
        /// <summary>Keeping unknown fields would cost an object for every few bytes of a request.</summary>
        public static readonly MessageParser<T> Instance = new MessageParser<T>(static () => new T()).WithDiscardUnknownFields(true);
    }
}
