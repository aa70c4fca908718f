using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>The errors of the etcd API. Go clients and Patroni recognize an error by its exact text.</summary>
internal static class EtcdErrors
{
    private const string Prefix = "etcdserver: ";

    public static RpcException NoLeader => Of(StatusCode.Unavailable, "no leader");

    public static RpcException Stopped => Of(StatusCode.Unavailable, "server stopped");

    public static RpcException TooManyRequests => Of(StatusCode.ResourceExhausted, "too many requests");

    public static RpcException PermissionDenied => Of(StatusCode.PermissionDenied, "permission denied");

    public static RpcException RequestTooLarge => Invalid("request is too large");

    public static RpcException TooManyOperations => Invalid("too many operations in txn request");

    public static RpcException KeyTooLong => Invalid($"key is longer than {SpaceLimits.MaxKeyBytes} bytes");

    public static RpcException Of(StatusCode code, string text) => new(new Status(code, Prefix + text));

    public static RpcException Invalid(string text) => Of(StatusCode.InvalidArgument, text);

    public static RpcException Of(SpaceError error) => Of(
        error switch
        {
            SpaceError.Compacted or SpaceError.FutureRevision or SpaceError.LeaseTtlTooLarge => StatusCode.OutOfRange,
            SpaceError.LeaseNotFound => StatusCode.NotFound,
            SpaceError.LeaseExists => StatusCode.FailedPrecondition,
            SpaceError.ReplyTooLarge or SpaceError.TooMuchWork or SpaceError.NoSpace => StatusCode.ResourceExhausted,
            _ => StatusCode.InvalidArgument,
        },
        error.Text());

    public static RpcException Of(in Reply reply) =>
        SpaceErrors.Of(reply) is not SpaceError.None and var error ? Of(error)
        : reply.Fault == FaultCode.InvalidArgument && StoredErrors.IsOverBudget(reply.Payload)
            ? Of(StatusCode.ResourceExhausted, reply.ToFault().Detail)
        : Of(reply.ToFault());

    public static RpcException Of(Fault fault) => fault switch
    {
        // Only this text tells a client that its write may have been applied.
        { Outcome: Outcome.Unknown } or { Code: FaultCode.Timeout or FaultCode.SessionExpired } =>
            Of(StatusCode.Unavailable, "request timed out"),
        { Code: FaultCode.NoLeader or FaultCode.Starting or FaultCode.Loading or FaultCode.Moved } => NoLeader,
        { Code: FaultCode.Stopping } => Stopped,
        { Code: FaultCode.Overloaded or FaultCode.TooManyRequests } => TooManyRequests,
        { Code: FaultCode.MemoryFull or FaultCode.DiskFull } => Of(StatusCode.ResourceExhausted, "mvcc: database space exceeded"),
        { Code: FaultCode.ValueTooLarge } => RequestTooLarge,
        { Code: FaultCode.Unsupported or FaultCode.ReadOnly } => Of(StatusCode.FailedPrecondition, fault.Detail),
        _ => Of(StatusCode.Unknown, fault.Detail),
    };

    public static bool Is(this RpcException failure, SpaceError error) =>
        string.Equals(failure.Status.Detail, Prefix + error.Text(), StringComparison.Ordinal);

    /// <summary>The error for a gRPC method or gateway route that Holdfast doesn't have. It names the command to use instead.</summary>
    public static RpcException Unimplemented(string path)
    {
        bool Has(string word) => path.Contains(word, StringComparison.OrdinalIgnoreCase);
        string advice = Has("member") ? "Holdfast has its own nodes; use 'holdfast node', or start one with 'holdfast server --join'"
            : Has("downgrade") ? "to be able to downgrade Holdfast, start its nodes with 'holdfast server --max-feature-level'"
            : "Holdfast has no such method";
        return Of(StatusCode.Unimplemented, advice);
    }
}
