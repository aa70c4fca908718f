using Google.Protobuf;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Validates etcd's requests, in the order in which etcd does, and translates them to operations on a space.</summary>
internal static class Operations
{
    public static SpaceKeys Keys(ByteString key, ByteString end)
    {
        var keys = new SpaceKeys(key.Memory, end.Memory);
        return key.IsEmpty ? throw EtcdErrors.Invalid("key is not provided") : keys.IsWithinLimits ? keys : throw EtcdErrors.KeyTooLong;
    }

    public static SpaceRange Of(RangeRequest request) => new(Keys(request.Key, request.RangeEnd))
    {
        Revision = request.Revision,
        Limit = request.Limit,
        SortBy = (uint)request.SortTarget <= (uint)SpaceSortField.Value
            && (uint)request.SortOrder <= (uint)RangeRequest.Types.SortOrder.Descend
            ? (SpaceSortField)request.SortTarget
            : throw EtcdErrors.Invalid("invalid sort option"),
        IsDescending = request.SortOrder == RangeRequest.Types.SortOrder.Descend,
        KeysOnly = request.KeysOnly,
        CountOnly = request.CountOnly,
        Modified = new RevisionBounds(request.MinModRevision, request.MaxModRevision),
        Created = new RevisionBounds(request.MinCreateRevision, request.MaxCreateRevision),
    };

    public static SpacePut Of(PutRequest request) => request switch
    {
        { Key.IsEmpty: true } => throw EtcdErrors.Invalid("key is not provided"),
        { IgnoreValue: true, Value.IsEmpty: false } => throw EtcdErrors.Invalid("value is provided"),
        { IgnoreLease: true, Lease: not 0 } => throw EtcdErrors.Invalid("lease is provided"),
        { Key.Length: > SpaceLimits.MaxKeyBytes } => throw EtcdErrors.KeyTooLong,
        { Value.Length: > SpaceLimits.MaxValueBytes } => throw EtcdErrors.RequestTooLarge,
        _ => new SpacePut(request.Key.Memory, request.Value.Memory)
        {
            Lease = request.Lease,
            ReturnsPrevious = request.PrevKv,
            KeepsValue = request.IgnoreValue,
            KeepsLease = request.IgnoreLease,
        },
    };

    public static SpaceDelete Of(DeleteRangeRequest request) =>
        new(Keys(request.Key, request.RangeEnd)) { ReturnsPrevious = request.PrevKv };

    /// <summary>The parser has already limited the number of operations and their nesting.</summary>
    public static SpaceTxn Of(TxnRequest request)
    {
        SpaceTxn txn = Translate(request);
        WriteConflicts.Check(txn.Success);
        WriteConflicts.Check(txn.Failure);
        return txn;
    }

    private static SpaceTxn Translate(TxnRequest request) =>
        new([.. request.Compare.Select(Of)], [.. request.Success.Select(Of)], [.. request.Failure.Select(Of)]);

    private static SpaceOperation Of(RequestOp operation) => operation.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestRange => Of(operation.RequestRange),
        RequestOp.RequestOneofCase.RequestPut => Of(operation.RequestPut),
        RequestOp.RequestOneofCase.RequestDeleteRange => Of(operation.RequestDeleteRange),
        RequestOp.RequestOneofCase.RequestTxn => Translate(operation.RequestTxn),
        _ => throw EtcdErrors.Of(SpaceError.KeyNotFound),
    };

    private static SpaceCompare Of(Compare compare)
    {
        SpaceKeys keys = Keys(compare.Key, compare.RangeEnd);
        if ((uint)compare.Target > (uint)SpaceCompareField.Lease || (uint)compare.Result > (uint)SpaceRelation.NotEqual)
        {
            throw EtcdErrors.Invalid("invalid compare option");
        }

        var field = (SpaceCompareField)compare.Target;
        return new SpaceCompare(keys, field, (SpaceRelation)compare.Result)
        {
            Value = field == SpaceCompareField.Value ? compare.Value.Memory : default,
            Number = field switch
            {
                SpaceCompareField.Version => compare.Version,
                SpaceCompareField.CreateRevision => compare.CreateRevision,
                SpaceCompareField.ModRevision => compare.ModRevision,
                SpaceCompareField.Lease => compare.Lease,
                _ => 0,
            },
        };
    }
}
